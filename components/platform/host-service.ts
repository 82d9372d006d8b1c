import type * as k8s from "@pulumi/kubernetes";
import type * as pulumi from "@pulumi/pulumi";
import { addressPublisherResources, hostServiceClass } from "../../src/plan/catalog/index.ts";
import { contentHash } from "../../src/plan/util/index.ts";
import { programText } from "../programs/program-text.ts";
import { partFiles } from "./part-files.ts";
import { partAccount, partDeployment, type PartMetadata, partMetadata, type PartPod } from "./part-pods.ts";
import { selectingService } from "./part-services.ts";
import { accountSubjects, grantRole } from "./rbac.ts";
import { restrictedContainer } from "./restricted.ts";

/** A Service that takes the traffic to ports of the nodes. */
export interface HostServiceArgs {
  /** Every address at which the nodes serve the ports. */
  readonly addresses: readonly string[];
  /** Image with Node 24.2 or newer. */
  readonly image: pulumi.Input<string>;
}

interface SelectedPods extends Pick<PartPod, "priorityClassName"> {
  /** Metadata of the pods that get the traffic. */
  readonly metadata: PartMetadata;
  /** Name of the Service, and of the Deployment that writes its addresses. */
  readonly app: string;
  /** The Service's ports, and further fields. */
  readonly spec: k8s.types.input.core.v1.ServiceSpec & { readonly sessionAffinity?: "ClientIP" };
}

/** A Service at the hosts' addresses, and what its pods need to wait for it. */
export interface HostService {
  readonly name: pulumi.Output<string>;
  /**
   * Ends once the Service has addresses. A GitOps tool applies all objects at once, and a pod with host ports must not be replaced before
   * that. The pod's ServiceAccount must be allowed to read the Service.
   */
  readonly initContainer: k8s.types.input.core.v1.Container;
  /** The volume that the init container mounts. */
  readonly volume: k8s.types.input.core.v1.Volume;
}

const entryPoint = "service-addresses.mjs";

/**
 * A Service of type LoadBalancer whose addresses are the hosts' own. kube-proxy sends their connections to a ready pod of the same node, and
 * keeps the client's address. A Deployment writes the addresses: unlike a Job, it also repairs a Service that was created again.
 */
export function hostService(
  name: string,
  { addresses, image, metadata: selected, app, spec, priorityClassName }: HostServiceArgs & SelectedPods,
  opts: pulumi.CustomResourceOptions,
): HostService {
  const { namespace } = selected;
  const metadata = partMetadata({ app }, namespace);
  const annotations = { "quorum.dev/addresses": addresses.join(), "pulumi.com/skipAwait": "true" };
  const service = selectingService(
    `${name}-service`,
    {
      metadata: { ...selected, name: metadata.name, annotations },
      type: "LoadBalancer",
      loadBalancerClass: hostServiceClass,
      externalTrafficPolicy: "Local",
      allocateLoadBalancerNodePorts: false,
      ...spec,
    },
    opts,
  ).metadata.name;
  const files = Object.fromEntries([entryPoint, "generate-secrets.mjs"].map((file) => [file, programText(file)]));
  const volume = { name: "program", configMap: { name: partFiles(name, metadata, opts).configMap("program", files) } };
  const container = {
    name: "addresses",
    image,
    imagePullPolicy: "IfNotPresent",
    command: ["node", `/program/${entryPoint}`],
    env: [
      { name: "NAMESPACE", value: namespace },
      { name: "SERVICE", value: service },
      { name: "NODE_EXTRA_CA_CERTS", value: "/var/run/secrets/kubernetes.io/serviceaccount/ca.crt" },
    ],
    securityContext: restrictedContainer,
    volumeMounts: [{ name: volume.name, mountPath: "/program", readOnly: true }],
    resources: {
      requests: { cpu: `${addressPublisherResources.cpuMillis}m`, memory: "48Mi", "ephemeral-storage": "16Mi" },
      limits: { cpu: "1", memory: `${addressPublisherResources.memoryMiB}Mi`, "ephemeral-storage": "64Mi" },
    },
  };
  const account = partAccount(name, metadata, opts);
  const rules = [
    { apiGroups: [""], resources: ["services"], resourceNames: [metadata.name], verbs: ["get"] },
    { apiGroups: [""], resources: ["services/status"], resourceNames: [metadata.name], verbs: ["update"] },
  ];
  const binding = grantRole(name, { metadata, rules, subjects: accountSubjects(account, namespace) }, opts);
  const pods = { metadata, account, token: true, priorityClassName, container, otherVolumes: [volume] };
  const hash = { "quorum.dev/config-hash": contentHash(files) };
  partDeployment(name, { ...pods, annotations: hash }, { ...opts, dependsOn: [binding] });
  return { name: service, initContainer: { ...container, args: ["wait"] }, volume };
}
