import type { BalancerPlan, ControlPlanePlan, Loss, Requirement } from "./layout/index.ts";
import { formatOperation } from "./operations/index.ts";
import { count, list, type PlanFormat, planTable } from "../util/index.ts";
import type { Graph } from "../calls/index.ts";
import { differenceLines } from "./cluster-differences.ts";
import type { MemberStep } from "./members/index.ts";
import type { ChangeStep, PlanChange } from "./plan-change.ts";
import { openPorts } from "./firewall.ts";
import { dnsRecords, lostVolumes, type StackOnHosts, volumeNotes } from "./stack-on-hosts.ts";
import { recoveryItems } from "./site.ts";

export type { PlanFormat } from "../util/index.ts";

const unknownSizes =
  "This is without the stack's pods and volumes. To compare those with new servers, set cpus, memoryMiB and diskGiB of each host.";
const onlyIpv4 = "Remove the AAAA records of these names: the ingress does not answer over IPv6.";

/**
 * A readable plan for a terminal or a pull request.
 *
 * @param stack connections of the stack, for the firewall. @default monitoring with all of its components
 * @param health lines that describe the state of the cluster. @default the planned state
 */
export function formatPlan(
  plan: ControlPlanePlan,
  format: PlanFormat,
  stack?: Graph,
  sshPort?: number,
  health?: readonly string[],
  onHosts: StackOnHosts = { ingressPorts: [], hostnames: [], volumes: [] },
): string {
  const table = (head: readonly string[], rows: readonly (readonly string[])[]) => planTable(head, rows, format);
  const heading = (title: string) => (format === "markdown" ? `## ${title}` : title.toUpperCase());
  const { placements, quorum, tolerance } = plan;
  const voters = placements.reduce((sum, { etcd }) => sum + etcd, 0);
  const own = placements.some(({ events }) => events > 0);
  const records = dnsRecords(plan, onHosts);
  const { ingressPorts, volumes } = onHosts;
  const volumesOf = ({ kind, hosts }: Loss) => {
    if (volumes.length === 0) return [];
    return [kind === "two hosts" ? "those of both" : lostVolumes(plan, onHosts, hosts)];
  };
  const sections = [
    [
      heading(`Control plane of ${plan.clusterName}`),
      `Kubernetes ${plan.kubernetesVersion}, API at ${plan.endpoint}.${health ? "" : ` ${count(voters, "etcd member")}, quorum ${quorum}, tolerates the failure of ${tolerance}.`}`,
      ...(health ?? []),
    ],
    [
      heading("Hosts"),
      table(
        ["host", "address", "role", "zone", "pods", "pod addresses"],
        plan.hosts.map((host) => [
          host.name,
          host.address,
          host.role,
          host.zone ?? "-",
          host.schedulable ? "yes" : "no",
          host.podSubnet ?? "set by the CNI plugin",
        ]),
      ),
      ...taintNotes(plan),
    ],
    [
      heading("Components per host"),
      table(
        ["host", "etcd", ...(own ? ["events"] : []), "API server", "scheduler", "controller manager", "pods"],
        placements.map((placement) => [
          placement.host,
          String(placement.etcd),
          ...(own ? [String(placement.events)] : []),
          ...[placement.apiServers, placement.schedulers, placement.controllerManagers].map(String),
          placement.takesPods ? "yes" : "no",
        ]),
      ),
    ],
    ...(plan.balancer === undefined ? [] : [[heading("API endpoint"), balancerText(plan.balancer)]]),
    [
      heading("Impact of failures"),
      table(
        [
          "failed",
          "reads",
          "writes",
          "scheduling",
          "etcd's data",
          ...(own ? ["events", "restart of an API server"] : []),
          ...(volumes.length > 0 ? ["volumes lost"] : []),
        ],
        gathered(plan.losses, volumesOf).map(([what, loss]) => [
          what,
          { all: "work", cached: "only from API servers' caches", none: "fail" }[loss.reads],
          loss.writes ? "work" : "fail",
          loss.scheduling ? "works" : "stops",
          { safe: "safe", partial: "one copy remains; recover", gone: "lost except for backups" }[loss.data],
          ...(own ? [loss.events ? "kept" : "lost", loss.apiRestarts ? "works" : "waits for etcd"] : []),
          ...volumesOf(loss),
        ]),
      ),
      ...volumeNotes(onHosts),
    ],
    [
      heading("Steps"),
      table(
        ["", "host", "step", "description"],
        plan.steps.map((step, index) => [String(index + 1), step.host, step.action, step.summary]),
      ),
    ],
    [
      heading("Machine requirements"),
      table(
        ["host", "cores", "memory MiB", "disk GiB", "reserved", "allocatable"],
        plan.requirements.map((need) => [
          need.host,
          ...(["cpus", "memoryMiB", "diskGiB"] as const).map((key) => `${need[key].least}, usually ${need[key].usual}`),
          sizeOf(need.reserved),
          sizeOf(need.allocatable),
        ]),
      ),
      ...(onHosts.capacity === undefined ? [unknownSizes] : []),
    ],
    ...(onHosts.capacity === undefined ? [] : [[heading("Requests of the stack"), onHosts.capacity]]),
    [
      heading("Firewall rules"),
      table(
        ["port", "", "on", "from", "for"],
        [
          ...(ingressPorts.length > 0 ? [[ingressPorts.join(", "), "TCP", "all nodes", "anywhere", "ingress"]] : []),
          ...[...(onHosts.servicePorts ?? []), ...openPorts(plan, stack, sshPort)].map(
            ({ port, protocol, on, from, what }) => [port, protocol, on, from, what],
          ),
        ],
      ),
      ...(plan.firewall
        ? [
            "Each host closes the cluster's internal ports to other machines. Any other firewall must allow these connections.",
          ]
        : []),
    ],
    ...(records.length === 0
      ? []
      : [
          [
            heading("DNS records"),
            table(["name", "an A record for each of"], records),
            ...(ingressPorts.length > 0 ? [onlyIpv4] : []),
          ],
        ]),
    [
      heading("Hardening"),
      table(
        ["setting", "value"],
        plan.hardening.map(({ what, how }) => [what, how]),
      ),
    ],
    [
      heading("Certificate expiry"),
      table(
        ["certificate", "days", "renewed by"],
        plan.certificates.map(({ name, days, renewed }) => [name, String(days), renewed]),
      ),
    ],
    [
      heading("Data to keep"),
      table(
        ["what", "where"],
        recoveryItems(plan).map(({ what, where }) => [what, where]),
      ),
    ],
    ...(plan.warnings.length === 0 ? [] : [[heading("Warnings"), ...plan.warnings.map((warning) => `- ${warning}`)]]),
  ];
  const gap = format === "markdown" ? "\n\n" : "\n";
  return `${sections.map((section) => section.join(gap)).join("\n\n")}\n`;
}

/** A readable change from one plan to another: the changes, the command that makes each, and the failures tolerated at every step. */
export function formatChange(change: PlanChange, format: PlanFormat): string {
  const title = format === "markdown" ? "## Change of the control plane" : "CHANGE OF THE CONTROL PLANE";
  const { members, events, differences, upgrade } = change;
  const gap = format === "markdown" ? "\n\n" : "\n";
  const [blocking, remaining] = [true, false].map((blocks) =>
    differences.filter((difference) => difference.blocks === blocks),
  );
  const parts = [
    factsText(change, format),
    ...differenceLines(blocking ?? []),
    ...(members.length === 0 ? ["No change of etcd members."] : stepsText(members, "step", format)),
    // Its members form their own quorum.
    ...stepsText(events, "step, events", format),
    ...differenceLines(remaining ?? []),
  ];
  const shown = upgrade === undefined ? [] : [formatOperation(upgrade, format)];
  return `${[[title, ...parts].join(gap), ...shown].join("\n\n")}\n`;
}

/** The changes to the layout; in three columns if `up` leaves some of them to `control-plane resize`. */
function factsText({ from, to, added, removed, members, differences }: PlanChange, format: PlanFormat): string {
  const remaining = differences.some(({ blocks }) => !blocks);
  const grown = members.find(({ action }) => action === "remove member")?.before ?? to;
  const facts: [string, string, string, string][] = [
    ["Kubernetes", from.kubernetesVersion, to.kubernetesVersion, to.kubernetesVersion],
    ["API", from.endpoint, to.endpoint, to.endpoint],
    ["quorum", ...([from, grown, to].map(({ quorum }) => String(quorum)) as [string, string, string])],
    [
      "tolerated failures",
      ...([from, grown, to].map(({ tolerance }) => String(tolerance)) as [string, string, string]),
    ],
    ["added hosts", "", added.join(", "), added.join(", ")],
    ["removed hosts", removed.join(", "), remaining ? removed.join(", ") : "", ""],
  ];
  const moved = facts.filter(([, before, ...after]) => after.some((value) => value !== before));
  if (moved.length === 0) return "No change of the layout.";
  return remaining
    ? planTable(["", "before", "after up", "after resize"], moved, format)
    : planTable(
        ["", "before", "after"],
        moved.map(([what, before, , after]) => [what, before, after]),
        format,
      );
}

/**
 * One table if `up` runs every step; otherwise one each for the steps of `control-plane resize` before it, for `up`,
 * and for the steps after it.
 */
function stepsText(steps: readonly ChangeStep[], head: string, format: PlanFormat): string[] {
  const health = ({ alive, voters, quorum, tolerance }: MemberStep["after"]) =>
    `${alive} of ${voters} vote, ${quorum} needed, ${tolerance} can fail`;
  const turns = [
    steps.filter(({ action }) => action === "remove dead member"),
    steps.filter(({ by }) => by === "up"),
    steps.filter(({ action }) => action === "remove member"),
  ].filter((turn) => turn.length > 0);
  return turns.flatMap((turn) => {
    const rows = turn.map((item) => [
      ...[String(steps.indexOf(item) + 1), item.action, item.member],
      ...[health(item.before), health(item.after)],
    ]);
    const heading = turn[0]?.by === "up" ? "By `up`:" : "By `control-plane resize`:";
    const alone = turn[0]?.by === "up" && turns.length === 1;
    return [...(alone ? [] : [heading]), planTable(["", head, "member", "before", "after"], rows, format)];
  });
}

/** Notes for the column of pods, as a plan does not know which hosts have already joined. */
function taintNotes({ hosts }: ControlPlanePlan): string[] {
  const kept = hosts.filter(({ keepsTaints }) => keepsTaints).map(({ name }) => name);
  if (kept.length === 0) return [];
  return [
    `schedulable is not set for ${list(kept)}, and there are workers: hosts that join are tainted, as this plan assumes; existing nodes keep their taints. Set schedulable: true on hosts that must keep accepting pods.`,
  ];
}

function balancerText({ kind, address, port, hosts }: BalancerPlan): string {
  const names = hosts.map(({ name }) => name).join(", ");
  if (kind === "kube-vip")
    return `kube-vip assigns ${address} to one of ${names}, whose API server receives all requests. Failover takes about 5 s.`;
  const order = [...hosts].sort((a, b) => b.priority - a.priority).map(({ name }) => name);
  return `keepalived assigns ${address} to the first healthy host of ${order.join(", ")}; HAProxy at port ${port} there forwards connections to every API server that is ready. Failover takes about a second.`;
}

/** Maximum number of failures that one row lists. */
const namedInRow = 4;

/** Groups failures of the same kind and impact into one row. */
function gathered(losses: readonly Loss[], volumesOf: (loss: Loss) => readonly string[]): [string, Loss][] {
  const rows = Map.groupBy(losses, (loss) => {
    const { kind, reads, writes, scheduling, data, events, apiRestarts } = loss;
    return [kind, reads, writes, scheduling, data, events, apiRestarts, ...volumesOf(loss)].join();
  });
  return [...rows.values()].map((row): [string, Loss] => {
    const named = row.slice(0, namedInRow).map(({ what }) => what);
    const more = row.length - named.length;
    return [`${named.join("; ")}${more > 0 ? `; ${more} more` : ""}`, row[0] as Loss];
  });
}

function sizeOf(size: Requirement["reserved"]): string {
  return size === undefined ? "-" : `${size.cpuMillis}m, ${size.memoryMiB} MiB`;
}
