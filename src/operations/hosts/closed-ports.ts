import dns from "node:dns/promises";
import { once } from "node:events";
import { connect } from "node:net";
import { type HostAddress, Ssh } from "../../engine/hosts/ssh.ts";
import {
  apiPort,
  type ControlPlanePlan,
  internalEndpoint,
  type PlannedHost,
} from "../../plan/control-plane/layout/index.ts";
import type { HostNeeds } from "../../plan/control-plane/steps/index.ts";
import { lines, list, shellText } from "../../plan/util/index.ts";
import { proxyFor } from "../../system/proxy.ts";
import { addressOf, type OperationSettings } from "./run-operation.ts";

const marker = "quorum-ports";
const connectSeconds = 4;

interface Port {
  readonly host: string;
  readonly port: number;
}

/**
 * Before the first installation, tries the ports of the API and of the ingress controller from this machine. Those of the ingress are only
 * warnings, as they may be open to a proxy alone.
 *
 * @throws if SSH reaches the hosts directly, but a deployment would reach no API server
 */
export async function checkPorts(
  { workspace, controlPlane, log }: OperationSettings,
  plan: ControlPlanePlan,
  needs: HostNeeds,
): Promise<void> {
  using ssh = new Ssh(workspace);
  const results = await Promise.all(
    plan.hosts.map(async (host) => {
      const login = addressOf(controlPlane, host.name);
      const isDirect = login.bastion === undefined && (await tryPort(login)) === "open";
      const api = await apiPortOf(plan, host);
      const web = isDirect && host.schedulable ? needs.ports.map((port) => ({ host: login.host, port })) : [];
      const ports = [...api, ...web].filter((at) => proxyFor(new URL(`https://${at.host}:${at.port}`)) === undefined);
      const closed = await closedAmong(ssh, login, ports);
      // Another address than that of SSH may get its route later, as by a VPN.
      const isSameRoute = isDirect && closed.every((at) => at.host === login.host);
      const fix = isSameRoute
        ? "allow TCP to each in your provider's firewall (its security group) and in the server's own"
        : "the API is not reached through SSH, so allow it in the firewalls, and use a VPN, HTTPS_PROXY or a machine in that network";
      const message = `this machine cannot connect to ${list(closed.map((at) => `${at.host}:${at.port}`))} of ${host.name}; ${fix}`;
      return {
        messages: closed.length > 0 ? [message] : [],
        blocks: api.map((at) => isSameRoute && closed.includes(at)),
      };
    }),
  );
  const [messages, blocks] = [results.flatMap((each) => each.messages), results.flatMap((each) => each.blocks)];
  if (needs.isNewStack !== true && blocks.length > 0 && !blocks.includes(false))
    throw new Error(
      [`up needs port ${apiPort} of the Kubernetes API, so no host was changed:`, ...messages].join("\n  "),
    );
  for (const message of messages) log(`warning: ${message}`);
}

/** Whether a host accepts connections on the port of the API, which shows without a login that it has a cluster. */
export async function hasApiServer({ hosts }: Pick<ControlPlanePlan, "hosts">): Promise<boolean> {
  const ports = hosts.flatMap(({ role, address, sshAddress = address }) =>
    role === "control-plane" ? { host: sshAddress, port: apiPort } : [],
  );
  return (await Promise.all(ports.map(tryPort))).includes("open");
}

/** Where kubectl will connect to this host; nowhere if a load balancer is in front of it. */
async function apiPortOf({ endpoint }: ControlPlanePlan, host: PlannedHost): Promise<Port[]> {
  const { role, address, sshAddress = address } = host;
  const [name = "", port] = endpoint.split(":");
  if (role !== "control-plane" || Number(port) !== apiPort) return [];
  if (endpoint === internalEndpoint) return [{ host: sshAddress, port: apiPort }];
  if (proxyFor(new URL(`https://${endpoint}`)) !== undefined) return [];
  const found = await dns.lookup(name, { all: true, family: 4 }).catch(() => []);
  return found.flatMap((at) => ([address, sshAddress].includes(at.address) ? { host: at.address, port: apiPort } : []));
}

/** A firewall can refuse a connection just as a host without a listener does, so the host listens meanwhile. */
async function closedAmong(ssh: Ssh, login: HostAddress, ports: readonly Port[]): Promise<Port[]> {
  if (ports.length === 0) return [];
  const values = { ports: ports.map(({ port }) => port).join(" "), seconds: connectSeconds + 1 };
  let output = "";
  let tries: Promise<Port[]>[] | undefined;
  const onStdout = (text: string): void => {
    const listening = /^listening.*\n/m
      .exec((output += text))?.[0]
      .split(/\s/)
      .map(Number);
    if (listening === undefined) return;
    tries ??= ports.map(async (at) => {
      const result = await tryPort(at);
      return result === "open" || (result === "refused" && !listening.includes(at.port)) ? [] : [at];
    });
  };
  await ssh.run(login, lines(`echo ${marker}`, shellText("hosts/listen.sh", values)), marker, { onStdout });
  return (await Promise.all(tries ?? [])).flat();
}

async function tryPort({ host, port }: Port): Promise<"open" | "refused" | "unreachable"> {
  const socket = connect({ host, port });
  try {
    await once(socket, "connect", { signal: AbortSignal.timeout(connectSeconds * 1000) });
    return "open";
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    // The listener resets the connections that it has when it ends.
    return code === "ECONNRESET" ? "open" : code === "ECONNREFUSED" ? "refused" : "unreachable";
  } finally {
    socket.destroy();
  }
}
