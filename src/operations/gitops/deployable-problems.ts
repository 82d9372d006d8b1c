import { placeholderDigestProblems } from "../../config/checks.ts";
import type { Config } from "../../config/parse.ts";
import { deliveryNamespaces, type Placeholders, toolTitles } from "../../plan/delivery/index.ts";
import { clusterWideName } from "../../plan/security/index.ts";
import { formatProblem, list } from "../../plan/util/index.ts";
import { describe, type DesiredObject, identityOf } from "../../engine/runtime/objects.ts";
import { hasUnknown } from "../../engine/runtime/registration.ts";
import type { DeliveryTool } from "../../plan/enums/index.ts";

/** Reasons in a stack's configuration why its manifests could not be applied. */
export function stackProblems(
  config: Config,
  stack: string,
  objects: readonly DesiredObject[],
  isRecorded: boolean,
): string[] {
  const sops = config.delivery.tool === "argocd" && config.delivery.secrets.kind === "sops";
  return [
    ...missingRecord(config, stack, isRecorded),
    ...config.plainSecrets.map(formatProblem),
    ...placeholderDigestProblems(config).map(formatProblem),
    ...lockoutProblems(config, objects, stack),
    ...(sops
      ? ["quorum:delivery.secrets.kind is sops, which Argo CD only decrypts with a plugin; use external or sealed"]
      : []),
  ];
}

/** `up` reads these facts from the cluster; a render sends no request, and without them the first sync would drop scrape targets. */
function missingRecord({ controlPlane, platform, monitoring }: Config, stack: string, isRecorded: boolean): string[] {
  const isLocal = controlPlane.mode === "kubeadm" && controlPlane.local;
  const asks = controlPlane.mode === "existing" || (platform === "owned" && monitoring.prometheus.enabled && !isLocal);
  if (isRecorded || !asks) return [];
  return [
    `cluster.${stack}.yaml is missing, and the plan depends on properties of the cluster; write it with npx quorum inspect --stack ${stack}, and commit it`,
  ];
}

/** A tool whose pods cannot start could not deliver a correction either. Patches can remove the exemption. */
function lockoutProblems({ delivery }: Config, objects: readonly DesiredObject[], stack: string): string[] {
  const policy = objects.find(
    ({ object: { kind, metadata } }) =>
      kind === "ValidatingAdmissionPolicy" && metadata.name === clusterWideName(stack, "trusted-images"),
  );
  if (policy === undefined) return [];
  const constraints = JSON.stringify((policy.object["spec"] as { matchConstraints?: unknown }).matchConstraints);
  return deliveryNamespaces(delivery)
    .filter((namespace) => !constraints.includes(JSON.stringify(namespace)))
    .map(
      (namespace) =>
        `the policy ${policy.object.metadata.name} covers namespace ${namespace}, whose pods deliver the stack; add it to quorum:security.exemptNamespaces`,
    );
}

export function objectProblems(
  { object, secretPaths }: DesiredObject,
  placeholders: Placeholders,
  hasValues: boolean,
): string[] {
  const title = describe(identityOf(object));
  if (hasUnknown(object)) return [`${title} has a value that only npx quorum up can determine`];
  if (object.kind === "Secret" && object.apiVersion === "v1") return [];
  const visible = "visible to everyone who can read the manifests; pass it as a Secret";
  if (hasValues) return secretPaths.map((path) => `${title} contains a secret in ${path.join(".")}, ${visible}`);
  return placeholders
    .keysIn(JSON.stringify(object))
    .map((key) => `${title} contains the secret quorum:${key}, ${visible}`);
}

export function pathProblems(files: readonly { readonly path: string }[]): string[] {
  const paths = files.map(({ path }) => path);
  return [...new Set(paths.filter((path, index) => paths.indexOf(path) !== index))].map(
    (path) => `${path} would have two objects; rename one of them`,
  );
}

/** Warnings about features that only `up` supports. */
export function deliveryWarnings({ services, jobs }: Config, tool: DeliveryTool): string[] {
  const named = (is: (service: Config["services"][string]) => boolean) =>
    Object.keys(services).filter((name) => is(services[name] as Config["services"][string]));
  const rollback = named((service) => service.rollback === true);
  const canary = named((service) => service.canary !== undefined);
  const title = toolTitles[tool];
  return [
    ...(rollback.length > 0
      ? [`${title} does not roll back failed rollouts: ${list(rollback)} has rollback: true, which only up implements`]
      : []),
    ...(canary.length > 0
      ? [
          `${title} does not evaluate canary steps: check the metrics of ${list(canary)} yourself before you raise canary.at`,
        ]
      : []),
    ...Object.entries(jobs)
      .filter(([, { before }]) => before.length > 0 && tool !== "argocd")
      .map(
        ([name, { before }]) =>
          `${title} does not wait for the job ${name} before it starts ${list(before)}, which up and Argo CD do; deliver a migration one commit ahead, by quorum:jobs.${name}.image`,
      ),
  ];
}
