import { etcdMembers } from "../plan/control-plane/layout/index.ts";
import { imageReference } from "../plan/images/index.ts";
import { placeOf } from "../plan/calls/index.ts";
import { ownExceptions } from "../plan/security/index.ts";
import type { Config } from "../config/parse.ts";
import type { PolicyFacts } from "./rule-types.ts";
import type { GivenFields } from "./user-keys.ts";

/** The facts about a configuration that the rules use. */
export function policyFacts(config: Config, stack: string): PolicyFacts {
  const { controlPlane, images, backup, services, jobs, manifests, charts, patches } = config;
  const care = controlPlane.mode === "kubeadm" ? controlPlane.etcd : undefined;
  const local = controlPlane.mode === "kubeadm" && controlPlane.local;
  return {
    stack,
    local,
    own: ownExceptions({ ...config, local, nodesKnown: controlPlane.mode === "kubeadm" }),
    trusted: images.trusted,
    trustsNamed: images.trustsNamed,
    pinnedTags: Object.keys(images.catalog).map((name) => imageReference(images.catalog, name, images.mirror)),
    etcd: membersOf(controlPlane),
    etcdBackup: care?.backup && { ...care.backup, encrypted: care.backup.recipients.length > 0 },
    restoreDrill: care?.drill.enabled ?? false,
    volumeBackup: backup,
    servicesWithVolumes: Object.entries(services)
      .filter(([, { volumes }]) => Object.keys(volumes).length > 0)
      .map(([name]) => name),
    given: Object.entries({ services, jobs, manifests, charts }).flatMap(([section, all]) =>
      givenFields(section, all, config.namespaces),
    ),
    patches,
    plainSecrets: config.plainSecrets,
  };
}

function givenFields(
  section: string,
  all: Readonly<Record<string, Omit<GivenFields, "key" | "name" | "namespace">>>,
  namespaces: Config["namespaces"],
): GivenFields[] {
  return Object.entries(all).map(([name, { pod, container, mounts, podSecurity }]) => ({
    key: `quorum:${section}.${name}`,
    name,
    namespace: namespaces[placeOf({ podSecurity })],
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
