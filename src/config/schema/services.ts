import { podGraceSeconds } from "../../plan/enums/index.ts";
import { isMapping } from "../../plan/util/index.ts";
import { annotations, imageName, placement, processKeys, versionResources } from "./containers.ts";
import { exposedPorts, listeningKeys } from "./listening.ts";
import {
  address,
  aliases,
  choice,
  dnsName,
  fields,
  flag,
  forms,
  hostname,
  hostnameOrWildcard,
  integer,
  label,
  list,
  localName,
  mapping,
  named,
  processEnvironment,
  sourceRanges,
  subnet,
  text,
  textOr,
  strings,
} from "./shapes.ts";
import { podFields } from "./pod.ts";
import { canarySchema, methodList, pathList, protocolSchema, routeSchema, versionName } from "./traffic.ts";

/** Maximum length of a service name: derived names must fit in the 63 characters of a DNS label, with a hash and an ordinal. */
const serviceNameLength = 50;

const exposeKeys = {
  port: integer(1, 65535, 9376).describe("Port of the load balancer."),
  hostname: hostname("app.example.com").optional().describe("Hostname of the load balancer, for the stack's URLs."),
  loadBalancerClass: text("a load balancer class", "metallb.io/metallb", /^[a-z0-9]([a-z0-9.\/-]*[a-z0-9])?$/)
    .optional()
    .describe("Class of the load balancer, if the cluster has several."),
  address: address("an IPv4 address", "192.0.2.80")
    .optional()
    .describe("Requested IP address; on bare metal, one of the load balancer's pool."),
  annotations: annotations
    .optional()
    .describe("Annotations of the Service, which configure the load balancer of many clouds."),
};
export const expose = mapping(exposeKeys);

const exposeByBalancer = mapping({
  ...exposeKeys,
  port: exposeKeys.port.describe("Port of the load balancer. Required without `hostPorts`."),
  ports: exposedPorts
    .optional()
    .describe(
      'Additional ports for clients outside the cluster: `[443, "53/UDP"]`, or `{ port: 222, targetPort: 22 }` for another port of the container.',
    ),
  ownService: flag()
    .optional()
    .describe(
      "Whether the load balancer has its own Service, `NAME-outside`, with only the exposed ports. Otherwise it also listens on the service's other `ports`, which only the NetworkPolicy closes. A change replaces it. Default: false, unless `servicePort` differs.",
    ),
});

const exposeOnHosts = mapping({
  hostPorts: exposedPorts
    .min(1, { error: "a list with at least one port; add one, or remove expose" })
    .describe(
      'Ports that your own servers open for it, instead of a load balancer and its keys: `[1883, "5683/UDP"]`, or `{ port: 2222, targetPort: 22 }` for another port of the container.',
    ),
  sourceRanges: sourceRanges()
    .optional()
    .describe("Addresses and ranges of the clients that may connect to `hostPorts`. Default: all."),
});

const exposeOfService = forms([exposeByBalancer, exposeOnHosts], (value, [byBalancer, onHosts]) =>
  isMapping(value) && ("hostPorts" in value || "sourceRanges" in value) ? onHosts : byBalancer,
);

/** An external destination that a service connects to. */
export const outbound = mapping({
  subnet: subnet("198.51.100.0/24").describe("Addresses that it can connect to."),
  port: integer(1, 65535, 443).describe("Port that it can connect to."),
  protocol: choice(["TCP", "UDP"]).default("TCP").describe("Protocol of the port."),
});

/** The same for the user's own pods. */
export const ownOutbound = mapping({
  ...outbound.shape,
  port: integer(1, 65535, 443).describe("Port that it can connect to, or the first of a range."),
  endPort: integer(1, 65535, 27017).optional().describe("Last port of the range. Default: only port."),
  reason: text("why the addresses cannot be listed", "the payment API has no fixed addresses", localName)
    .optional()
    .describe("Why the subnet is wider than /8; this is its exception from the policy rule `closed-egress`."),
});

/** A name, optionally with a namespace, which can be followed by the rest of the DNS name and a port. */
const callee = /^[a-z]([a-z0-9-]*[a-z0-9])?(\.[a-z0-9]([a-z0-9-]*[a-z0-9])?(\.svc(\.cluster\.local)?)?(:\d{1,5})?)?$/;

/** A dependency of a service or a job: a name, or a mapping with more settings. */
export const call = (name: ReturnType<typeof label>) =>
  textOr(
    text("the name of a service, or of a Service in another namespace", "svcb or redis.data:6379", callee, 150),
    mapping({
      service: name.optional().describe("Service that is called. Required without namespace."),
      methods: methodList.optional().describe("Allowed HTTP methods, enforced by a mesh. Default: all."),
      paths: pathList
        .optional()
        .describe("Allowed paths, with * as a wildcard at the start or the end, enforced by a mesh. Default: all."),
      namespace: label("the name of a namespace", "data")
        .optional()
        .describe("Namespace outside the stack. NetworkPolicies there must allow the connection."),
      labels: strings("labels").optional().describe("Labels of the pods in namespace. Default: all pods."),
      port: integer(1, 65535, 6379).optional().describe("Port of the pods in namespace. Default: all ports."),
    }),
  );

/** Client pods in a namespace outside the stack. */
const client = mapping({
  namespace: label("the name of a namespace", "keda").describe(
    "Namespace of the pods, which is not one of the stack's.",
  ),
  labels: strings("labels").optional().describe("Labels of the pods. Default: all pods."),
  port: integer(1, 65535, 8080)
    .optional()
    .describe("Port that they can connect to. Default: all ports of the Service."),
  mesh: flag()
    .optional()
    .describe(
      "Whether they are in the mesh, if the service is. With false, the port also accepts connections without mutual TLS. Default: true; false before edition 3.",
    ),
});

export const calledFrom = list(
  textOr(label("the name of a namespace", "keda"), client).transform((item) =>
    typeof item === "string" ? { namespace: item, labels: undefined, port: undefined, mesh: undefined } : item,
  ),
  "namespaces",
)
  .optional()
  .describe(
    "Namespaces outside the stack whose pods can connect to it: `keda`, or `{ namespace: team, labels: { app: prometheus }, port: 9090 }`.",
  );

const autoscale = mapping({
  minReplicas: integer(1, 1000, 2).default(2).describe("Minimum number of pods."),
  maxReplicas: integer(2, 1000, 10).describe("Maximum number of pods."),
  cpuPercent: integer(1, 1000, 70)
    .optional()
    .describe("Target CPU utilization, in percent of the request. Default: 70, if memoryPercent is not set either."),
  memoryPercent: integer(1, 1000, 80).optional().describe("Target memory utilization, in percent of the request."),
  scaleInSeconds: integer(0, 3600, 300)
    .default(300)
    .describe("Stabilization window before pods are removed. Default: 300 (Kubernetes' own)."),
});

/** A path that every controller accepts literally: without characters that have a meaning in a URL or a regular expression. */
const urlPath = (example: string) =>
  text(
    "a path that begins with /, of letters, digits, hyphens, dots and underscores",
    example,
    /^(\/|(\/\.?[A-Za-z0-9_-][A-Za-z0-9._-]*)+\/?)$/,
    255,
  );

const anyHostname = hostnameOrWildcard("shop.example.com");

const ingressTls = mapping({
  secretName: text("the name of a Secret", "shop-tls", dnsName, 253)
    .optional()
    .describe("Secret with the certificate. Default: <service>-tls."),
  issuer: text("the name of a ClusterIssuer", "letsencrypt", dnsName, 253)
    .optional()
    .describe("ClusterIssuer of cert-manager that issues the certificate. Without it, the Secret must exist."),
});

/** Access to a platform component through the ingress controller. */
export const ingressAddress = mapping({
  hostname: hostname("shop.example.com").describe("Hostname of the requests."),
  tls: ingressTls.optional().describe("Certificate of the hostname. Default: none, so plain HTTP."),
});

export const basicAuth = strings("passwords, by user name")
  .optional()
  .describe("User names and passwords for basic authentication.");

const ingress = mapping({
  hostname: textOr(
    anyHostname,
    list(anyHostname, "DNS names").min(1, { error: "one name or more; add one, for example [shop.example.com]" }),
  )
    .register(aliases, { names: ["host", "hostnames"] })
    .describe(
      'Hostname of the requests, or a list of them: `[example.com, www.example.com]`, `"*.example.com"`. Required.',
    ),
  path: urlPath("/shop").default("/").describe("Path prefix of the requests."),
  api: choice(["Ingress", "HTTPRoute"]).default("Ingress").describe("Kind of the created object."),
  tls: mapping({
    ...ingressTls.shape,
    secretName: ingressTls.shape.secretName.describe(
      "Secret with one certificate for all hostnames. Default: <service>-tls, or from edition 6 on [one for each hostname](docs/apps/certificates.md#customers-domains).",
    ),
    certificate: text("a certificate and its private key in PEM form", "{ secure: unset }", /\S/, 65_536)
      .optional()
      .describe(
        "Your own certificate, its chain and its private key, as one secret in PEM form. The default `secretName` is then `SERVICE-certificate`.",
      ),
  })
    .optional()
    .describe("Certificate of the hostname. Default: none, so plain HTTP."),
  basicAuth,
  rewritePath: urlPath("/").optional().describe("Replacement for `path` in requests to the service."),
  annotations: annotations
    .optional()
    .describe(
      "Annotations of the Ingress or HTTPRoute, for its controller: `{ nginx.ingress.kubernetes.io/proxy-body-size: 50m }`.",
    ),
});

/** Settings that can differ between versions of a service. All others are shared. */
const version = mapping({
  weight: integer(0, 100, 50)
    .optional()
    .describe(
      "Share of the requests in percent; the sum of all versions is 100. Default: 0, and 100 for a single version.",
    ),
  image: imageName.optional().describe("Image of this version."),
  replicas: integer(1, 1000, 2).optional().describe("Pods of this version."),
  autoscale: autoscale.optional().describe("Horizontal autoscaling of this version."),
  env: processEnvironment().default({}).describe("Overrides the environment of the service."),
  resources: versionResources.prefault({}).describe("CPU, memory and disk of this version, if they differ."),
  // Copies, as the editor schema describes each occurrence of a key.
  command: processKeys.command.describe("Replaces the command of the service, like the keys below."),
  args: processKeys.args,
  probes: listeningKeys.probes,
  envFrom: list(fields, "sources")
    .optional()
    .describe("ConfigMaps and Secrets as environment variables, instead of those of the service."),
  writable: processKeys.writable,
  user: processKeys.user,
  placement: placement.optional().describe("Nodes of this version's pods, instead of those of the service."),
  gracePeriodSeconds: integer(10, 3600, 30)
    .optional()
    .register(aliases, { names: ["terminationGracePeriodSeconds"] })
    .describe("Time from the deletion of a pod until its process is killed."),
  config: processKeys.config.describe("Overrides single files of the service."),
  volumes: processKeys.volumes.describe(
    "Overrides volumes of the service, by name; only sources without a claim, such as emptyDir.",
  ),
  labels: processKeys.labels.describe("Overrides labels of the service."),
  annotations: processKeys.annotations.describe("Overrides annotations of the service."),
  ...podFields,
});

const strategy = choice(["Recreate", "RollingUpdate"]);

export const serviceName = label("a service name", "metricsdemo", serviceNameLength);

export const serviceSchema = mapping({
  image: imageName.describe("Image of the container. Required without `like`."),
  kind: choice(["Deployment", "StatefulSet", "DaemonSet"])
    .default("Deployment")
    .describe("Workload kind. A change replaces the workload."),
  role: label("a role that the image knows", "web")
    .optional()
    .describe(
      "Only for images with the conventions of the sample app: sets the variable ROLE and the label instancetype, and changes some defaults.",
    ),
  podManagement: choice(["Parallel", "OrderedReady"])
    .optional()
    .register(aliases, { names: ["podManagementPolicy"] })
    .describe(
      "How a StatefulSet starts and scales: all pods at the same time, or in order. A change replaces it. Default: Parallel, so that a pod that does not become ready blocks no other.",
    ),
  replicas: integer(0, 1000, 2)
    .optional()
    .describe(
      "Number of pods; 0 pauses the service, also with autoscale, and keeps its volumes. Default: 1; 2 with role and without volumes. Not for a DaemonSet, and otherwise not with autoscale.",
    ),
  autoscale: autoscale.optional().describe("Horizontal autoscaling (HorizontalPodAutoscaler)."),
  ...listeningKeys,
  expose: exposeOfService
    .optional()
    .describe("Exposes it outside the cluster: with a Service of type LoadBalancer, or at ports of your own servers."),
  servicePort: integer(1, 65535, 80)
    .optional()
    .describe(
      "Port that other services connect to. If it differs from expose.port, external clients use a second Service, `NAME-outside`. Default: expose.port, otherwise port.",
    ),
  headless: flag()
    .default(false)
    .describe(
      "Whether its Service is headless, so that its DNS name resolves to the pods. Default: false; the pods of a StatefulSet also have a headless Service for each other.",
    ),
  affinitySeconds: integer(1, 86_400, 10_800)
    .optional()
    .describe(
      "Duration of session affinity: by client IP, and by a cookie for requests through an ingress. Default: no session affinity.",
    ),
  ingress: ingress.optional().describe("Exposes it through the ingress controller, with an Ingress or an HTTPRoute."),
  calls: list(call(label("the name of a service", "svcb", serviceNameLength)), "service names")
    .default([])
    .describe(
      "Allowed outgoing connections: services, Services of quorum:manifests and quorum:charts, Services of other namespaces such as `redis.data:6379`, and hosts of quorum:mesh.external. NetworkPolicies deny all others, and in a mesh both proxies do. With its own name, its pods can connect to each other, and so to their own Service.",
    ),
  after: list(label("the name of a service", "db", serviceNameLength), "service names")
    .optional()
    .describe("Services that must be ready before `up` creates or changes this one. Restarts of its pods do not wait."),
  outbound: list(ownOutbound, "subnets and ports")
    .default([])
    .describe(
      "Allowed connections to addresses outside the cluster. Addresses of the cluster and 169.254.0.0/16 are always excluded.",
    ),
  exposedTo: list(choice(["outside", "ingress"]), "places")
    .optional()
    .describe(
      "Allowed sources of connections, in addition to the services that call it. Default: outside with `expose`, ingress with `ingress`.",
    ),
  calledFrom,
  traces: flag()
    .default(true)
    .describe("Whether it gets the OpenTelemetry endpoint for its traces, if the stack has one."),
  type: label("the kind of service", "business")
    .default("business")
    .describe("Value of the label apptype, which selects the scrape job of Prometheus."),
  ...processKeys,
  versions: named(versionName, version, "versions, by name")
    .optional()
    .describe(
      "Versions that run in parallel, each with separate pods. They inherit all settings of the service that they do not override. Requires a mesh.",
    ),
  canary: canarySchema.optional().describe("Canary release: shifts requests to a new version in steps."),
  route: routeSchema.optional().describe("How the mesh routes requests to it."),
  mesh: flag().optional().describe("Whether its pods are in the mesh, if the stack has one. Default: true."),
  protocol: protocolSchema
    .optional()
    .describe(
      "Protocol of its port. With role, it also determines the probes: tcp uses a connection, grpc the gRPC health service, and the others HTTP/1.1 requests. Default: http.",
    ),
  priority: choice(["critical", "standard", "batch"])
    .default("standard")
    .describe("PriorityClass: which pods are scheduled first and preempted last."),
  placement: placement.prefault({}).describe("Node selection and topology spread of its pods."),
  strategy: forms(
    [strategy, mapping({ type: strategy.describe("As in a Deployment.") }).transform(({ type }) => type)],
    (value, [name, asField]) => (typeof value === "object" ? asField : name),
  )
    .optional()
    .describe(
      "Update strategy of a Deployment. With a ReadWriteOnce volume, RollingUpdate keeps the pods on one node, and is refused for known databases. Default: RollingUpdate; Recreate with such a volume, unless a second workload mounts it (edition 4).",
    ),
  progressSeconds: integer(30, 3600, 300)
    .optional()
    .register(aliases, { names: ["progressDeadlineSeconds"] })
    .describe(
      "Time without progress after which the rollout of a Deployment has failed. Default: 300; from edition 3 on at least a minute more than a `probes.startupSeconds` that you set.",
    ),
  rollback: flag()
    .optional()
    .describe(
      "Whether a failed rollout is rolled back automatically; from edition 4 on also if another part of the release fails. Default: true from edition 4 on, otherwise false.",
    ),
  gracePeriodSeconds: integer(10, 3600, 30)
    .default(podGraceSeconds)
    .register(aliases, { names: ["terminationGracePeriodSeconds"] })
    .describe("Time from the deletion of a pod until its process is killed."),
  ...podFields,
});
