import { z } from "zod";
import { cpu, memory, volumeSize } from "./quantities.ts";
import {
  aliases,
  alsoWrittenAs,
  anyText,
  choice,
  dnsName,
  directory,
  environment,
  fields,
  files,
  flag,
  forms,
  integer,
  label,
  list,
  mapping,
  named,
  orPlaceholder,
  processEnvironment,
  text,
  textOr,
  words,
} from "./shapes.ts";

/** An image of quorum:images.builds or data/images.yaml, or a reference as in Docker. */
export const imageName = text(
  "a name of quorum:images.builds or data/images.yaml, or a full reference with its registry",
  "app",
  /^(?!unset:)[a-z0-9][A-Za-z0-9._\/:@-]*$/,
);

export const cpuMillis = cpu(1, 256_000, 100);
export const memoryMiB = memory(16, 4_194_304, 128);
export const ephemeralMiB = memory(16, 1_048_576, 256);

const quantity = z.union([z.string(), z.number()]).meta({ title: "quantity" }).optional();
/** Requests and limits with Kubernetes' names. */
const fieldsOfResources = {
  requests: mapping({ cpu: quantity, memory: quantity })
    .optional()
    .describe("The same as cpuMillis and memoryMiB, as in Kubernetes: `{ cpu: 500m, memory: 512Mi }`."),
  limits: mapping({ cpu: quantity, memory: quantity, "ephemeral-storage": quantity })
    .optional()
    .describe("The same as cpuLimitMillis, memoryLimitMiB and ephemeralMiB, as in Kubernetes."),
};

/** Requests and limits of a container. */
export const resources = alsoWrittenAs(
  mapping({
    cpuMillis: cpuMillis.default(100).describe("CPU request in millicores."),
    cpuLimitMillis: cpuMillis.optional().describe("CPU limit in millicores. Default: twice cpuMillis, at least 1000."),
    memoryMiB: memoryMiB.default(128).describe("Memory request in MiB."),
    memoryLimitMiB: memoryMiB
      .optional()
      .describe("Memory limit in MiB. Default: memoryMiB; for a service without role at least 1024."),
    ephemeralMiB: ephemeralMiB
      .optional()
      .describe(
        "Ephemeral storage limit in MiB, for its writable layer and /tmp together. Default: 256; for a service without role 2048.",
      ),
  }),
  { keys: fieldsOfResources },
);

/** Requests and limits of a version, which inherits the service's values. */
export const versionResources = alsoWrittenAs(
  mapping({
    cpuMillis: cpuMillis.optional().describe("CPU request in millicores."),
    cpuLimitMillis: cpuMillis.optional().describe("CPU limit in millicores."),
    memoryMiB: memoryMiB.optional().describe("Memory request in MiB."),
    memoryLimitMiB: memoryMiB.optional().describe("Memory limit in MiB."),
    ephemeralMiB: ephemeralMiB
      .optional()
      .describe("Ephemeral storage limit in MiB, for its writable layer and /tmp together."),
  }),
  { keys: fieldsOfResources },
);

/** A name of at most 63 characters, with an optional prefix of a DNS name and a slash. */
const labelKey =
  /^([a-z0-9]([a-z0-9-]*[a-z0-9])?(\.[a-z0-9]([a-z0-9-]*[a-z0-9])?)*\/)?[A-Za-z0-9]([A-Za-z0-9._-]{0,61}[A-Za-z0-9])?$/;
const labelValue = /^([A-Za-z0-9]([A-Za-z0-9._-]{0,61}[A-Za-z0-9])?)?$/;

export const annotations = named(
  text("the key of an annotation", "example.com/reload", labelKey, 316),
  anyText,
  "annotations",
);

/** Labels of a node. */
export const nodeLabels = named(
  text("the key of a node label", "disktype", labelKey, 316),
  text("the value of a node label", "ssd", labelValue),
  "node labels",
);

const taintValue = text("the value of a taint", "batch", /^[A-Za-z0-9]([A-Za-z0-9._-]*[A-Za-z0-9])?$/, 63).optional();
const taintEffect = choice(["NoSchedule", "PreferNoSchedule", "NoExecute"]);

export const taint = mapping({
  key: text("the key of a taint", "dedicated", labelKey, 316).describe("Key of the taint."),
  value: taintValue.describe("Value of the taint. Default: none."),
  effect: taintEffect.describe("Effect on pods that do not tolerate it. NoExecute also evicts running pods."),
});

const toleration = mapping({
  key: text("the key of a taint", "dedicated", labelKey, 316).describe("Key of the taint."),
  value: taintValue.describe("Value of the taint. Default: any value."),
  effect: taintEffect.optional().describe("Effect of the taint. Default: any effect."),
});

const spreading = choice(["hard", "soft", "off"]);

export const nodes = {
  nodeSelector: nodeLabels.default({}).describe("Labels that a node must have."),
  tolerations: list(toleration, "tolerations").default([]).describe("Taints of nodes that the pods tolerate."),
};

export const placement = mapping({
  ...nodes,
  spreadHosts: spreading
    .optional()
    .describe(
      "Whether pods must run on different nodes (hard), should (soft), or can share nodes (off). Pods whose existing volumes are on the same node need soft or off. Default: hard if the stack knows of at least as many nodes as pods, otherwise soft.",
    ),
  spreadZones: spreading
    .optional()
    .describe(
      "Whether pods must be spread over zones (hard), should be (soft), or need not be (off). Default: hard if the stack knows of at least two zones with enough capacity for an even spread, otherwise soft.",
    ),
});

const absolute = /^(\/(?!\.\.?(\/|$))[A-Za-z0-9._-]+)+$/;

/** Volume sources other than the service's own claims. `pod` supports all others. */
const volumeSources = {
  emptyDir: fields
    .optional()
    .describe("An emptyDir, which is deleted with the pod: `{}` or `{ medium: Memory }`. Instead of storageGiB."),
  hostPath: textOr(text("an absolute path of the node", "/var/log", /^\/[^\n]*$/), fields)
    .optional()
    .describe("A directory of the node."),
  nfs: fields.optional().describe("An NFS export: `{ server, path }`."),
  configMap: fields.optional().describe("Files of a ConfigMap that exists: `{ name }`."),
  secret: fields.optional().describe("Files of a Secret that exists: `{ secretName }`."),
  persistentVolumeClaim: fields.optional().describe("An existing PersistentVolumeClaim."),
  projected: fields.optional().describe("Several sources in one directory, as in Kubernetes."),
  csi: fields.optional().describe("An inline volume of a CSI driver, as in Kubernetes."),
  ephemeral: fields.optional().describe("A generic ephemeral volume: its claim is deleted with the pod."),
  image: fields.optional().describe("Files of an OCI image: `{ reference }`."),
};
const sourceNames = Object.keys(volumeSources);

/** Kubernetes has a list of access modes; a stack's claims have exactly one. */
const accessMode = choice(["ReadWriteOnce", "ReadWriteMany", "ReadWriteOncePod"]);
const accessModes = z
  .tuple([accessMode], { error: "one access mode, as the claim is mounted one way; write accessMode: ReadWriteOnce" })
  .transform(([mode]) => mode);

const dumpCommand = (what: string) =>
  words().min(1, { error: `the command that ${what}, as a list of arguments; add them` });
const backupMethods = ["files", "postgres", "mysql", "mariadb", "mongodb"] as const;
const volumeBackup = forms(
  [
    flag(),
    z.enum(backupMethods, {
      error: `true, false, one of ${backupMethods.join(", ")}, or { dump, load }; set it to one of them`,
    }),
    mapping({
      dump: dumpCommand("writes a dump").describe("Command that writes a consistent dump to standard output."),
      load: dumpCommand("loads a dump").describe("Command that loads a dump from standard input into a new server."),
    }),
  ],
  (value, [whether, method, commands]) =>
    typeof value === "string" ? method : typeof value === "object" && value !== null ? commands : whether,
);

const volume = mapping({
  mountPath: directory("an absolute directory", "/var/lib/shop", absolute).describe("Mount path in the container."),
  storageGiB: volumeSize(1, 65_536, 10)
    .optional()
    .describe(
      "Size of its PersistentVolumeClaim in GiB. Existing volumes keep their size: for a StatefulSet, changes are rejected.",
    ),
  claimName: text("the name of a PersistentVolumeClaim", "db-data", dnsName, 253)
    .optional()
    .describe(
      "Name of its PersistentVolumeClaim, and so of its backups: it keeps the data if the service, the volume or the kind changes. Not for a StatefulSet with several pods. Default: `SERVICE-VOLUME`; `VOLUME-SERVICE-0` and so on for a StatefulSet.",
    ),
  className: text("the name of a StorageClass", "local-path", dnsName, 253)
    .optional()
    .register(aliases, { names: ["storageClassName"] })
    .describe("StorageClass of the claim. Default: quorum:storage.className."),
  accessMode: forms([accessMode, accessModes], (value, [item, all]) => (Array.isArray(value) ? all : item))
    .optional()
    .register(aliases, { names: ["accessModes"] })
    .describe(
      "Access mode of the claim. With ReadWriteMany, which few StorageClasses support, the pods of a Deployment share the volume. Default: ReadWriteOnce.",
    ),
  readOnly: flag().optional().describe("Whether it is mounted read-only."),
  retain: flag()
    .optional()
    .describe(
      "Whether it is kept when the service is deleted; the same for all volumes of a StatefulSet. Default: quorum:storage.retain.",
    ),
  backup: volumeBackup
    .default(false)
    .describe(
      "Whether it is backed up to quorum:backup. With `true`, PostgreSQL, MySQL, MariaDB and MongoDB are dumped, and other volumes are copied as files. `files`, the name of a database, or `{ dump, load }` choose the method: see [docs/apps/databases.md](docs/apps/databases.md).",
    ),
  ...volumeSources,
}).check(({ value, issues }) => {
  const given = sourceNames.filter((name) => value[name as keyof typeof value] !== undefined);
  const [source] = given;
  const report = (path: string, message: string) =>
    issues.push({ code: "custom", input: value, path: [path], message, continue: true });
  if (value.storageGiB === undefined && source === undefined)
    report(
      "storageGiB",
      "an integer from 1 to 65536; set it, for example to 10, or add a source, such as emptyDir: {}",
    );
  if (source !== undefined && value.storageGiB !== undefined)
    report("storageGiB", `absent, as the volume comes from ${source}; remove one of them`);
  if (source !== undefined && value.claimName !== undefined)
    report("claimName", `absent, as the volume comes from ${source}; remove one of them`);
  if (given.length > 1) report(given[1] ?? "", `the only source, but ${source ?? ""} is set too; remove one of them`);
});

/** Settings that services, jobs, manifests and charts share. */
export const workloadKeys = {
  podSecurity: choice(["restricted", "baseline", "privileged"])
    .optional()
    .describe(
      "[Pod Security level](https://kubernetes.io/docs/concepts/security/pod-security-standards/). Pods that need more than `restricted` run in a separate namespace, `apps-baseline` or `apps-privileged`: see [docs/apps/kubernetes-fields.md](docs/apps/kubernetes-fields.md). A change moves the workload to that namespace, without its volumes. Default: restricted.",
    ),
  page: flag()
    .default(true)
    .describe("Whether critical alerts about it stay critical, and so page. With false they are warnings."),
};

const secrets = mapping({
  env: environment().default({}).describe("Secret environment variables."),
  files: files().default({}).describe("Secret files, mounted at /etc/<name>-secrets."),
  generated: environment()
    .default({})
    .describe("Environment variables from quorum:security.generatedSecrets, as `VARIABLE: secret/key`."),
});

const verbs = ["get", "list", "watch", "create", "update", "patch", "delete", "deletecollection"] as const;

/** Settings that services and jobs share for their process. */
export const processKeys = {
  like: label("the name of another service", "web", 50)
    .optional()
    .describe(
      "Another service with the same image. Its image, environment, files, user, resources, calls and placement are inherited unless they are set here; from edition 3 on also its identity and each of its secrets: see [docs/apps/your-app.md](docs/apps/your-app.md#what-like-inherits).",
    ),
  serviceAccount: mapping({
    name: text("the name of a ServiceAccount", "reports", dnsName, 253)
      .optional()
      .describe(
        "Existing ServiceAccount, such as one of quorum:manifests. Its token is mounted. Default: one for the service, without a token.",
      ),
    annotations: annotations
      .optional()
      .describe(
        "Annotations of the service's own account, by which clouds grant permissions: `{ eks.amazonaws.com/role-arn: … }`.",
      ),
  })
    .optional()
    .describe("ServiceAccount of the pods."),
  access: named(
    text("a resource, with its API group if it is not built in", "configmaps", /^[a-z]+(\/[a-z]+)?(\.[a-z0-9.-]+)?$/),
    list(choice(verbs), "verbs"),
    "permissions: resource to verbs",
  )
    .default({})
    .describe(
      "RBAC permissions in the namespace of the services, by resource: `{ configmaps: [get, update] }`. The container gets a ServiceAccount token and access to the API server.",
    ),
  labels: named(
    text("the key of a label", "team", labelKey, 316),
    text("the value of a label", "shop", orPlaceholder(labelValue)),
    "labels",
  )
    .default({})
    .describe("Labels of the workload and its pods."),
  annotations: annotations.default({}).describe("Annotations of the workload and its pods."),
  command: words()
    .min(1, { error: "at least one argument; remove it to run the image's own command" })
    .optional()
    .describe("Replaces the image's ENTRYPOINT and CMD, like `entrypoint` in Compose. Default: the image's own."),
  args: words()
    .optional()
    .describe(
      "Replaces the image's CMD and keeps its ENTRYPOINT, like `command` in Compose. With `command`, these are its arguments, and even `[]` confirms that it replaces the ENTRYPOINT. Default: the image's own.",
    ),
  env: processEnvironment()
    .default({})
    .describe(
      "Environment variables. Anyone who can see the pod can read them: use `secrets` for passwords. `$(NAME)` references another variable.",
    ),
  envFrom: list(fields, "sources")
    .default([])
    .describe("ConfigMaps and Secrets whose keys become environment variables, as in Kubernetes."),
  config: files().default({}).describe("Files, mounted at /etc/<name>."),
  secrets: secrets.prefault({}).describe("Secret environment variables and files."),
  volumes: named(label("a volume name", "data", 30), volume, "volumes, by name")
    .default({})
    .describe("Volumes of the pods."),
  writable: list(
    directory(
      "an absolute directory, or / for the whole image",
      "/var/cache",
      /^(\/|(\/(?!\.\.?(\/|$))[A-Za-z0-9._-]+)+)$/,
    ),
    "folders",
  )
    .optional()
    .describe(
      "Writable directories, which are deleted with the pod and hide files of the image; `/` makes the whole image writable. Default: / for a service without role, otherwise /tmp.",
    ),
  tmp: choice(["empty", "image"])
    .optional()
    .describe(
      "Content of /tmp: `empty`, or that of the image, for images that read files there. Only with `/` in `writable`. Default: empty.",
    ),
  user: forms(
    [
      integer(1, 2_147_483_647, 1000),
      text("a user ID, optionally with a group ID, or root", "1000:0", /^([1-9]\d{0,9}(:\d{1,10})?|root)$/),
    ],
    (value, [number, both]) => (typeof value === "number" ? number : both),
  )
    .optional()
    .describe(
      "User ID of the process, optionally with a group ID: `1000:0`. It owns the volumes. `root` is root only inside the container (user namespaces), which requires containerd 2.0, runc 1.2 and Linux 6.3. Default: for a service without role that of a known image, otherwise 10001.",
    ),
  resources: resources.prefault({}).describe("CPU, memory and disk of the container."),
  ...workloadKeys,
};
