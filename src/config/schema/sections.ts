import type { z } from "zod";
import { editionSchema } from "./editions.ts";
import { chartsSchema, manifestsSchema } from "./manifests.ts";
import { controlPlaneSchema } from "./control-plane.ts";
import { deliverySchema } from "./delivery.ts";
import { imagesSchema } from "./images.ts";
import { jobName, jobSchema } from "./jobs.ts";
import { loadBalancerSchema } from "./load-balancer.ts";
import { meshSchema } from "./mesh.ts";
import { monitoringSchema } from "./monitoring.ts";
import { patchesSchema } from "./patches.ts";
import { ingressSchema, namespacesSchema, ownerSchema, platformSchema, uiSchema } from "./platform.ts";
import { policySchema } from "./policy.ts";
import { registrySchema } from "./registry.ts";
import { securitySchema } from "./security.ts";
import { serviceName, serviceSchema } from "./services.ts";
import { flag, forms, integer, list, localName, mapping, named, text, textOr } from "./shapes.ts";
import { backupSchema, consentSchema, storageSchema } from "./storage.ts";

const baseFile = text("a file with a stack's settings", "base.yaml", localName);

const prepared = mapping({
  namespaces: integer(1, 50, 3).describe(
    "Number of namespaces that `credentials create deploy` prepares, and so of stacks at a time. Its credential is confined to them. See [docs/delivery/previews.md](docs/delivery/previews.md).",
  ),
});

/** Every section of the configuration: `quorum:<name>` in Pulumi.<stack>.yaml. */
export const sections = {
  extends: textOr(baseFile, list(baseFile, "files"))
    .optional()
    .describe(
      "Files whose sections this one overrides, relative to it; `${stack}` in them and in it is the stack's name. See [docs/delivery/environments.md](docs/delivery/environments.md#share-settings-between-stacks).",
    ),
  ephemeral: forms([flag(), prepared], (value) => (typeof value === "object" ? prepared : flag()))
    .optional()
    .describe(
      "Whether stacks of this file are deleted as a whole, like those of pull requests: they get their own namespaces, and no backups. See [docs/delivery/environments.md](docs/delivery/environments.md#an-environment-for-each-pull-request).",
    ),
  edition: editionSchema.describe(
    "Defaults of the stack file: a new edition changes some, and a file keeps those of the edition that it names. See [docs/upgrading.md](docs/upgrading.md#editions).",
  ),
  owner: ownerSchema
    .optional()
    .describe(
      "ID of the repository that manages the stack; the first `up` writes it to Pulumi.yaml: [docs/reference/engines.md](docs/reference/engines.md#stack-ownership).",
    ),
  platform: platformSchema.describe(
    "With `owned`, the stack configures the whole cluster. With `shared`, it creates nothing outside its own namespaces.",
  ),
  images: imagesSchema.describe(
    "Registry for the stack's images, mirror for all others, images to build, trusted registries.",
  ),
  services: named(serviceName, serviceSchema, "services, by name").describe(
    "Services: image, workload kind, replicas or autoscaling, volumes, ports and ingress, files, environment and secrets.",
  ),
  jobs: named(jobName, jobSchema, "jobs, by name").describe(
    "CronJobs and one-off Jobs: a request to a service, or an image with a command; deadlines, retries, history.",
  ),
  manifests: manifestsSchema.describe(
    "Your own manifests, deployed unchanged as part of the stack; see [docs/apps/existing.md](docs/apps/existing.md).",
  ),
  charts: chartsSchema.describe("Helm charts, deployed as part of the stack."),
  namespaces: namespacesSchema.describe(
    "Namespaces of the services, the monitoring, its node agents and the other components.",
  ),
  security: securitySchema.describe(
    "Quotas, RBAC, exemptions from admission policies, image signatures, generated Secrets; see [docs/security/security.md](docs/security/security.md) and [docs/apps/secrets.md](docs/apps/secrets.md).",
  ),
  storage: storageSchema.describe("StorageClass: local-path, or one that the cluster already has."),
  allowEmptyVolumes: consentSchema
    .optional()
    .describe(
      "Claims whose data a workload may give up, each with the claim or directory that it gets instead, or `none`. A refused change shows the entry; see [docs/apps/databases.md](docs/apps/databases.md#allow-an-empty-volume).",
    ),
  backup: backupSchema
    .optional()
    .describe("Backups of volumes with `backup: true`: repository, schedule and retention."),
  ingress: ingressSchema.describe(
    "An ingress controller that the stack installs, or an existing one; see [docs/apps/ingress.md](docs/apps/ingress.md).",
  ),
  loadBalancer: loadBalancerSchema
    .optional()
    .describe(
      "MetalLB, which gives addresses to Services on your own hosts; see [docs/clusters/bare-metal.md](docs/clusters/bare-metal.md).",
    ),
  registry: registrySchema
    .optional()
    .describe("A registry in the cluster; see [docs/delivery/registry.md](docs/delivery/registry.md)."),
  monitoring: monitoringSchema.describe(
    "Metrics, alerts and their receivers, dashboards, logs, traces, sign-in; see [docs/monitoring/monitoring.md](docs/monitoring/monitoring.md).",
  ),
  mesh: meshSchema.describe(
    "Service mesh: an installed or existing Istio, its proxies and gateways, external hosts; see [docs/apps/mesh.md](docs/apps/mesh.md).",
  ),
  ui: uiSchema.describe("Headlamp, a web UI for the cluster, with read-only access."),
  controlPlane: controlPlaneSchema.describe(
    "The context of an existing cluster, or hosts on which kubeadm creates one; see [docs/clusters/control-plane.md](docs/clusters/control-plane.md).",
  ),
  patches: patchesSchema.describe(
    "Patches of any object of the stack, by kind and name; see [docs/apps/kubernetes-fields.md](docs/apps/kubernetes-fields.md).",
  ),
  delivery: deliverySchema.describe(
    "GitOps: the tool that applies the rendered manifests, their repository, and the form of Secrets; see [docs/delivery/gitops.md](docs/delivery/gitops.md).",
  ),
  policy: policySchema.describe(
    "Policy enforcement: whether violations stop `up`, and exceptions; see [docs/delivery/policy.md](docs/delivery/policy.md).",
  ),
} as const;

export type SectionName = keyof typeof sections;
export type ParsedSections = { readonly [Name in SectionName]: z.output<(typeof sections)[Name]> };
export type Images = z.infer<typeof imagesSchema>;
export type ChartSettings = z.infer<typeof chartsSchema>;
export type Security = z.infer<typeof securitySchema>;
export type StorageConfig = z.infer<typeof storageSchema>;
export type Backup = z.infer<typeof backupSchema>;
export type Ingress = z.infer<typeof ingressSchema>;
export type PolicyConfig = z.infer<typeof policySchema>;
export type RegistryConfig = z.infer<typeof registrySchema>;
export type Monitoring = z.infer<typeof monitoringSchema>;
export type Mesh = z.infer<typeof meshSchema>;
export type Ui = z.infer<typeof uiSchema>;
