import { hostsIn } from "../plan/calls/index.ts";
import type { Mapping } from "../plan/objects/index.ts";
import { inOrderOfReferences, portsOf, serviceDefaults } from "../plan/services/index.ts";
import { didYouMean, listOf, mapOf } from "../plan/util/index.ts";
import type { Job, Service, Workloads } from "./complete.ts";
import type { EditionDefaults } from "./schema/editions.ts";

/** A variable's value, or a word of a command. */
interface Text {
  readonly setting: string;
  readonly text: string;
  readonly variable?: string;
}

/** `$$` is Kubernetes' escape. Only names in capitals count, as templates, queries and patterns have the others. */
const reference =
  /\$\$|\$\((?<kubernetes>[A-Z_][A-Z\d_]*)\)|\$\{(?<braced>[A-Z_][A-Z\d_]*)(?::?[-?][^}]*)?\}|\$(?<bare>[A-Z_][A-Z\d_]*)\b/g;
/** Variables that hold code or a template, or whose usual readers expand references themselves. */
const expandedLater = /TEMPLATE|FORMAT|PATTERN|SCRIPT|COMMAND|CMD|PROMPT|^PS\d$|_OPTS$|^(SPRING|LOGGING|QUARKUS|GF)_/;
/** Variables with an address for browsers, or the process's own. */
const notDialled =
  /ORIGIN|CORS|PUBLIC|EXTERNAL|REDIRECT|CALLBACK|ALLOWED|TRUSTED|NO_PROXY|LISTEN|BIND|ADVERTISE|^(VITE|REACT_APP)_/i;
const loopback = /^(localhost|127\.0\.0\.1)$/i;
const schemePorts = new Map(
  Object.entries({ redis: 6379, postgres: 5432, postgresql: 5432, mysql: 3306, mongodb: 27017, amqp: 5672 }),
);

/**
 * Warnings for variables and arguments that mean something else in a pod than in a shell or on a laptop. They quote only names.
 *
 * @param given the services and jobs as in the stack file, so that a value is only named where it is written
 * @param isSecret whether the value of a key may be secret, in which case it is not examined
 */
export function variableWarnings(
  workloads: Workloads,
  given: Readonly<Record<keyof Workloads, Mapping>>,
  isSecret: (key: string) => boolean,
  { ignoresKeyOrder }: EditionDefaults,
): string[] {
  const warnings = (["services", "jobs"] as const).flatMap((section) =>
    Object.entries<Service | Job>(workloads[section]).flatMap(([name, item]) => {
      const texts = textsOf(`quorum:${section}.${name}`, item, mapOf(given[section][name]));
      return texts
        .filter(({ setting }) => !isSecret(setting))
        .flatMap((text) => [
          ...referenceWarnings(text, item, ignoresKeyOrder),
          ...loopbackWarnings(text, name, item, workloads.services),
        ]);
    }),
  );
  return [...new Set(warnings)];
}

function textsOf(key: string, { env, command = [], args = [] }: Service | Job, own: Mapping): Text[] {
  const variables = Object.entries(env).filter(([variable]) => variable in mapOf(own["env"]));
  return [
    ...variables.map(([variable, text]) => ({ setting: `${key}.env.${variable}`, text, variable })),
    ...Object.entries({ command, args }).flatMap(([field, words]) =>
      words.map((text) => ({ setting: `${key}.${field}`, text })),
    ),
  ];
}

/** The variables that quorum and the stack file give a process; without those of `envFrom`. */
function variablesOf(item: Service | Job): string[] {
  const { env, envValueFrom, secrets, container } = item;
  const own = Object.keys({ ...env, ...envValueFrom, ...secrets.env, ...secrets.generated });
  const further = listOf(mapOf(container)["env"]).map((variable) => String(mapOf(variable)["name"]));
  const ofCluster = ["KUBERNETES_SERVICE_HOST", "KUBERNETES_SERVICE_PORT"];
  if (!("kind" in item)) return [...own, ...further, ...ofCluster, "JOB_COMPLETION_INDEX"];
  return [
    ...[...own, ...further, ...ofCluster],
    ...Object.values(item.versions ?? {}).flatMap((version) =>
      Object.keys({ ...version.env, ...version.envValueFrom }),
    ),
    ...Object.keys(serviceDefaults(item).variables({ serviceName: "", version: "" })),
    ...(item.port === undefined ? [] : ["PORT"]),
    ...(item.user === undefined ? ["HOME", "USER"] : []),
    ...(item.kind === "StatefulSet" ? ["POD_NAME"] : []),
    ...(item.traces ? ["POD_NAME", "POD_NAMESPACE", "NODE_NAME"] : []),
  ];
}

/** Whether a shell or the program itself may expand the references in a value. */
function isExpanded({ text, variable }: Text, { command = [], args = [] }: Service | Job): boolean {
  const words = [...command, ...args];
  if (variable !== undefined)
    return (
      expandedLater.test(variable) ||
      text.trim().includes("\n") ||
      words.some((word) => /\b(eval|envsubst)\b/.test(word))
    );
  // The image's entrypoint may be a shell too.
  const hasShell =
    words.some((word) => /(^|\/)(ba|a|da|z|k)?sh$/.test(word)) ||
    (command.length === 0 && /^-\w*c$/.test(args[0] ?? ""));
  return hasShell || /\s/.test(text) || /^[^=]*(template|format|pattern)[^=]*=/i.test(text);
}

function referenceWarnings(given: Text, item: Service | Job, followsReferences: boolean): string[] {
  if (isExpanded(given, item)) return [];
  const { setting, text, variable } = given;
  const known = variablesOf(item);
  const hasSources = item.envFrom.length > 0 || "envFrom" in mapOf(item.container);
  const order = Object.keys(followsReferences ? inOrderOfReferences(item.env) : item.env);
  return [...text.matchAll(reference)].flatMap(({ 0: whole, groups: { kubernetes, braced, bare } = {} }) => {
    const name = kubernetes ?? braced ?? bare;
    if (name === undefined) return [];
    const isKnown = known.includes(name);
    if (kubernetes === undefined) {
      // Password hashes have such text too.
      if (bare !== undefined && !isKnown) return [];
      const shown = bare === undefined ? `\${${name}}` : whole;
      const fix = isKnown || hasSources ? `write $(${name})` : `set ${name} and write $(${name})`;
      return `${setting} has ${shown}, which no shell expands, so the process gets that text; ${fix}, or $${shown} if the text is meant`;
    }
    const result = "so the process gets that text";
    if (hasSources) return [];
    if (!isKnown) {
      const near = didYouMean(name, known);
      const fix =
        near === undefined
          ? "set it in env or secrets, as those of the image do not count"
          : `did you mean $(${near})?`;
      return `${setting} has ${whole}, but there is no such variable, ${result}; ${fix}`;
    }
    if (variable === undefined) return [];
    if (name === variable)
      return `${setting} has ${whole}, but a variable cannot refer to itself or to the image's, ${result}; write the whole value`;
    const isEarlier = order.indexOf(name) < order.indexOf(variable);
    if (followsReferences)
      return isEarlier
        ? []
        : `${setting} has ${whole}, which leads back to ${variable}, ${result}; write the value of one`;
    if (isEarlier && (name < variable || !order.includes(name))) return [];
    const cause = isEarlier ? " and Pulumi sorts them, so with Pulumi the process gets that text" : ` ${result}`;
    return `${setting} has ${whole}, but Kubernetes only knows earlier variables,${cause}; write the value, or set quorum:edition to 6`;
  });
}

function loopbackWarnings(
  { setting, text, variable = "" }: Text,
  name: string,
  item: Service | Job,
  services: Workloads["services"],
): string[] {
  const pod = mapOf(item.pod);
  const sidecars = [
    ...listOf(pod["containers"]),
    ...listOf(pod["initContainers"]).filter((each) => mapOf(each)["restartPolicy"] === "Always"),
  ];
  // A sidecar need not declare its ports.
  const isOwn = sidecars.some((each) => mapOf(each)["name"] !== name) || pod["hostNetwork"] === true;
  const option = variable === "" ? optionOf(text, item) : variable;
  if (isOwn || notDialled.test(option) || (variable === "" && /^(-b|--?(http-)?addr(ess)?)$/.test(option))) return [];
  const listens = (service: Service, port: number) => portsOf(service).some((each) => each.port === port);
  const implied =
    Number(item.env[variable.replace(/HOST(NAME)?$/, "PORT")]) ||
    schemePorts.get(/^[a-z]+(?=(\+\w+)?:\/\/)/.exec(text)?.[0] ?? "");
  return hostsIn(text, variable).flatMap(({ host, port = implied }) => {
    if (!loopback.test(host) || port === undefined || ("kind" in item && listens(item, port))) return [];
    const owners = Object.entries(services).filter(([, service]) => listens(service, port));
    const isCalled = (other: string) => item.calls.includes(other);
    // The address of an exposed service may be meant for a browser.
    const [other] =
      owners.find(([each]) => isCalled(each)) ??
      owners.find(([, { expose, ingress }]) => (expose ?? ingress) === undefined) ??
      [];
    if (other === undefined) return [];
    return `${setting} has ${host} with port ${port}, which is its own pod, but that is the port of ${other}; write ${other} as the host${isCalled(other) ? "" : ", and add it to calls"}`;
  });
}

/** The option that a word of a command has, or that precedes it. */
function optionOf(word: string, { command = [], args = [] }: Service | Job): string {
  const words = [...command, ...args];
  return /^(-[\w.-]+)=/.exec(word)?.[1] ?? words[words.indexOf(word) - 1] ?? "";
}
