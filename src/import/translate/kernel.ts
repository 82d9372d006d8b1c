import { baselineCapabilities } from "../../../policy/rules/pod-security.ts";
import { withoutEmptyFields } from "../../plan/util/index.ts";
import { pairsOf, stringsOf, type Typed, type TypedMap } from "../compose/compose-file.ts";
import { secondsOf } from "../compose/durations.ts";
import type { Service } from "../images/built-image.ts";
import { publicImageFacts } from "../images/public-images.ts";
import { podSecurityAdvice } from "../project/pod-security-advice.ts";
import type { Report } from "../project/todos.ts";
import type { Storage } from "../volumes/compose-volumes.ts";

/** Keys for settings that always apply here, or that only a developer's machine needs. */
const needless = new Set(
  "annotations attach cap_drop cgroup_parent container_name depends_on develop dns_search expose external_links hostname labels logging mem_swappiness memswap_limit networks platform ports profiles pull_policy restart".split(
    " ",
  ),
);
const carried = new Set(
  "build cap_add command configs cpus deploy entrypoint env_file environment extra_hosts healthcheck image init links mem_limit mem_reservation read_only scale secrets shm_size stdin_open stop_grace_period tmpfs tty user volumes working_dir".split(
    " ",
  ),
);
/** Settings that are denied by default, each with the Kubernetes field that enables it. */
const deniedSettings = (onHost: string): Readonly<Record<string, string>> => ({
  privileged: `container: { securityContext: { privileged: true } } and ${onHost}`,
  pid: `pod: { hostPID: true } and ${onHost}`,
  ipc: `pod: { hostIPC: true } and ${onHost}`,
  devices: `a volume with hostPath and ${onHost}`,
  device_cgroup_rules: `container: { securityContext: { privileged: true } } and ${onHost}`,
  dns: "pod: { dnsPolicy: None, dnsConfig: { nameservers: [...] } }",
  sysctls: "pod: { securityContext: { sysctls: [...] } }",
  security_opt: "container: { securityContext: ... }",
  ulimits: "the node's container runtime sets them for all pods",
  runtime: "pod: { runtimeClassName: ... }",
  pids_limit: "podPidsLimit of the node's kubelet",
});

interface Traits {
  readonly isSelfAddressed?: boolean;
  /** Whether it has probes, but perhaps nothing at its port, to which the liveness probe would connect. */
  readonly mayNotListen?: boolean;
}

/** Converts the settings that map to Kubernetes' own fields. */
export function ownFieldsOf(
  { label, keys, image, isSelfAddressed, mayNotListen }: Service & Traits,
  { volumes = {}, nested = [], initContainers }: Partial<Pick<Storage, "volumes" | "nested" | "initContainers">> = {},
  podVolumes: readonly object[] = [],
): Record<string, unknown> {
  const capabilities = capabilitiesOf({ keys, image }).filter((name) => baselineCapabilities.includes(name));
  const isReadOnly = keys["read_only"] === "true" && keys["tmpfs"] === undefined;
  const hosts = pairsOf(keys["extra_hosts"]).flatMap(([name, address]) => {
    const [host = "", ip = address ?? ""] = address === null ? name.split(/:(.*)/) : [name];
    return /^[\d.]+$|:.*:/.test(ip) ? [{ ip, hostnames: [host] }] : [];
  });
  const grace = secondsOf(keys["stop_grace_period"]);
  const securityContext = withoutEmptyFields({
    capabilities: capabilities.length > 0 ? { add: capabilities } : undefined,
    readOnlyRootFilesystem: isReadOnly ? true : undefined,
  });
  return withoutEmptyFields({
    podSecurity: capabilities.every((name) => name === "NET_BIND_SERVICE") ? undefined : "baseline",
    gracePeriodSeconds: grace > 30 ? grace : undefined,
    pod: withoutEmptyFields({
      hostname:
        (Object.keys(volumes).length === 0 ? undefined : hostnameOf(label, keys)) ??
        (isSelfAddressed === true ? label : undefined),
      hostAliases: hosts,
      // The pod's first process then reaps zombies, and signals reach the app as with Docker's init.
      shareProcessNamespace: keys["init"] === "true" ? true : undefined,
      initContainers,
      volumes: podVolumes,
    }),
    container: withoutEmptyFields({
      workingDir: stringsOf(keys["working_dir"])[0],
      // Shells and some development servers end when their input is closed.
      stdin: keys["stdin_open"] === "true" ? true : undefined,
      tty: keys["tty"] === "true" ? true : undefined,
      securityContext,
      livenessProbe: mayNotListen === true ? null : undefined,
      volumeMounts: nested,
    }),
  });
}

/** Some servers name their data after the hostname, which differs in each pod. RabbitMQ always does. */
function hostnameOf(label: string, keys: TypedMap): string | undefined {
  const [name = ""] = stringsOf(keys["hostname"])[0]?.toLowerCase().split(".") ?? [];
  if (/^[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?$/.test(name)) return name;
  return /(^|\/)rabbitmq(:|@|$)/.test(stringsOf(keys["image"])[0] ?? "") ? label : undefined;
}

/** Privilege escalation is always disabled here. */
const isImplied = (key: string, value: Typed) =>
  key === "security_opt" && stringsOf(value).every((option) => /^no-new-privileges(:true)?$/.test(option));

/** Reports every key that has no equivalent in a stack file. */
export function reportDropped({ name, label, keys, image }: Service, report: Report): void {
  const onHost = podSecurityAdvice("privileged", label);
  for (const [key, value] of Object.entries(keys)) {
    const way = deniedSettings(onHost)[key];
    if (value === null || value === "false" || key.startsWith("x-") || isImplied(key, value)) continue;
    if (key === "network_mode") {
      const [mode = ""] = stringsOf(value);
      if (mode === "host")
        report(name, `it is not on the host network; if it needs that: pod: { hostNetwork: true } and ${onHost}`);
      else if (/^(service|container):/.test(mode))
        report(
          name,
          `it has its own network, not that of ${mode}; if it needs the same one: pod: { containers: ... } of that service`,
        );
    } else if (way !== undefined) report(name, `${key} is skipped; if it needs it: ${way}`);
    else if (!needless.has(key) && !carried.has(key))
      report(
        name,
        "{} is skipped, as it has no equivalent; see pod and container in docs/reference/configuration/services.md",
        key,
      );
  }
  const lost = capabilitiesOf({ keys, image }).filter((capability) => !baselineCapabilities.includes(capability));
  if (lost.length > 0) {
    const add = `container: { securityContext: { capabilities: { add: [${lost.join(", ")}] } } }`;
    report(name, `${lost.join(", ")} is skipped; if it needs it: ${add} and ${onHost}`);
  }
  if (isGpu(keys)) report(name, "it requests a GPU: container: { resources: { limits: { nvidia.com/gpu: 1 } } }");
}

/** Docker's defaults that the Pod Security level `baseline` lacks. */
const onlyInDocker = ["NET_RAW"];

const capabilityName = (name: string) => name.toUpperCase().replace(/^CAP_/, "");

/** Those of `cap_add`, and those of Docker's defaults that the image's programs need. */
function capabilitiesOf({ keys, image }: Pick<Service, "keys" | "image">): string[] {
  const dropped = stringsOf(keys["cap_drop"]).map(capabilityName);
  const granted = dropped.includes("ALL") ? [] : [...baselineCapabilities, ...onlyInDocker];
  const publicImage = image?.built === undefined ? stringsOf(keys["image"])[0] : image.built.base;
  const needed = [...(image?.capabilities ?? []), ...(publicImageFacts(publicImage).capabilities ?? [])]
    .map(capabilityName)
    .filter((name) => granted.includes(name) && !dropped.includes(name));
  return [...new Set([...stringsOf(keys["cap_add"]).map(capabilityName), ...needed])];
}

function isGpu(keys: TypedMap): boolean {
  return JSON.stringify(keys["deploy"] ?? "").includes('"gpu"') || keys["gpus"] !== undefined;
}
