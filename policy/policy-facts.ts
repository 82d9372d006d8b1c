import { etcdMembers, hasOneHost } from "../src/plan/control-plane/layout/index.ts";
import { imageReference } from "../src/plan/images/index.ts";
import { namespaceRoleOf, outboundOf, service } from "../src/plan/calls/index.ts";
import { outboundEntry } from "../src/plan/mesh/routes/index.ts";
import { ownExceptions } from "../src/plan/security/index.ts";
import { alertSilence, backupSilence } from "../src/plan/monitoring/rules/index.ts";
import type { Service } from "../src/config/complete.ts";
import { defaultsOf } from "../src/config/schema/editions.ts";
import type { Config } from "../src/config/parse.ts";
import { asksOutside } from "../src/plan/connections/index.ts";
import type { OutboundFact, PolicyFacts } from "./rule-types.ts";
import type { GivenFields } from "./user-keys.ts";

/** The facts about a configuration that the rules use. */
export function policyFacts(config: Config, stack: string): PolicyFacts {
  const { controlPlane, images, backup, services, jobs, manifests, charts, patches } = config;
  const etcdJobs = controlPlane.mode === "kubeadm" ? controlPlane.etcd : undefined;
  const local = controlPlane.mode === "kubeadm" && controlPlane.local;
  return {
    stack,
    local,
    own: ownExceptions({
      ...config,
      local,
      nodesKnown: controlPlane.mode === "kubeadm",
      asksOutside: asksOutside(config),
      backupEntries: serviceEntriesOf(backup ? [backup.outbound] : []),
    }),
    trusted: images.trusted,
    trustsNamed: images.trustsNamed,
    pinnedTags: Object.keys(images.catalog).map((name) => imageReference(images.catalog, name, images.mirror)),
    etcd: membersOf(controlPlane),
    hasOneHost: hasOneHost(controlPlane),
    etcdBackup: etcdJobs?.backup && { ...etcdJobs.backup, encrypted: etcdJobs.backup.recipients.length > 0 },
    restoreDrill: etcdJobs?.drill.enabled ?? false,
    volumeBackup: backup,
    unsavedVolumes: unsavedVolumes(config),
    addedEntries: Object.entries({ manifests, charts }).flatMap(([section, all]) =>
      Object.entries<{ readonly backup: boolean }>(all).map(([name, entry]) => {
        const key = `quorum:${section}.${name}`;
        return { key, name, backup: entry.backup || (config.withoutBackup.includes(key) ? false : undefined) };
      }),
    ),
    backupSilence: backupSilence(config),
    alertSilence: alertSilence(config),
    enforcesBackups: defaultsOf(config.edition).enforcesBackups,
    given: Object.entries({ services, jobs, manifests, charts }).flatMap(([section, all]) =>
      givenFields(section, all, config.namespaces),
    ),
    podSecurityFrom: config.podSecurityFrom,
    outbound: outboundFacts(config),
    patches,
    plainSecrets: config.plainSecrets,
  };
}

function unsavedVolumes({ services, jobs, withoutBackup }: Config): PolicyFacts["unsavedVolumes"] {
  return Object.entries({ services, jobs }).flatMap(([section, all]) =>
    Object.entries<Pick<Service, "volumes">>(all).flatMap(([name, item]) => {
      const key = `quorum:${section}.${name}.volumes`;
      const volumes = Object.entries(item.volumes).flatMap(([volume, { backup }]) =>
        backup === false && !withoutBackup.includes(`${key}.${volume}`) ? [volume] : [],
      );
      return volumes.length === 0 ? [] : [{ key, volumes, isJob: section === "jobs" }];
    }),
  );
}

function outboundFacts({ services, jobs, manifests, charts }: Config): OutboundFact[] {
  const kinds = { services: "service", jobs: "job", manifests: "addition", charts: "addition" };
  const all = Object.entries({ services, jobs, manifests, charts }).flatMap(([section, entries]) =>
    Object.entries<Pick<Service, "outbound">>(entries).flatMap(([name, { outbound }]) =>
      outbound.length === 0
        ? []
        : [{ key: `quorum:${section}.${name}`, name, kind: kinds[section as keyof typeof kinds], outbound }],
    ),
  );
  // What is `like` a service has its list, and no key of its own.
  const byList = Map.groupBy(all, ({ outbound }) => JSON.stringify(outbound));
  return [...byList.values()].flatMap((users) =>
    (users[0]?.outbound ?? []).map((entry, index) => {
      const objects = [...users.map(({ kind, name }) => `${kind}-${name}`), ...serviceEntriesOf([entry])];
      return { ...entry, key: `${users[0]?.key ?? ""}.outbound.${index}`, objects };
    }),
  );
}

function givenFields(
  section: string,
  all: Readonly<Record<string, Omit<GivenFields, "key" | "name" | "namespace">>>,
  namespaces: Config["namespaces"],
): GivenFields[] {
  return Object.entries(all).map(([name, { pod, container, mounts, podSecurity }]) => ({
    key: `quorum:${section}.${name}`,
    name,
    namespace: namespaces[namespaceRoleOf({ podSecurity })],
    podSecurity,
    pod,
    container,
    mounts,
  }));
}

function membersOf(controlPlane: Config["controlPlane"]): Record<string, number> {
  if (controlPlane.mode === "existing") return {};
  const counts: Record<string, number> = {};
  for (const { cluster } of etcdMembers(controlPlane)) {
    const name = cluster === "main" ? "all objects" : "events";
    counts[name] = (counts[name] ?? 0) + 1;
  }
  return counts;
}

/** Names of the ServiceEntries that a mesh has for these destinations. */
function serviceEntriesOf(outbound: Service["outbound"]): string[] {
  return outboundOf(service("", {}), outbound, "").flatMap(
    (connection) => outboundEntry(connection)?.object.name ?? [],
  );
}
