import * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import { viewerAccount } from "../../src/plan/platform/index.ts";
import { platformParts } from "../../src/plan/catalog/index.ts";
import type { ExposureArgs } from "./exposure.ts";
import { partDeployment, partMetadata, type PartPod, tmpVolume } from "./part-pods.ts";
import { selectingService, servicePort } from "./part-services.ts";
import { restrictedPod } from "./restricted.ts";
import { accountSubjects, rbacGroup } from "./rbac.ts";

export interface ClusterUiArgs {
  /** Namespace of its pod, and of the ServiceAccount for signing in. */
  readonly namespace: pulumi.Input<string>;
  /** Image of Headlamp. */
  readonly image: pulumi.Input<string>;
  /** Access from outside the cluster. @default none: use kubectl port-forward */
  readonly expose?: ExposureArgs | undefined;
  /** Namespaces that users can view, by purpose. @default the whole cluster */
  readonly only?: Readonly<Record<string, pulumi.Input<string>>> | undefined;
}

const { pods, port } = platformParts.headlamp;
const selector = { app: pods.app };
/** User and group of the image. @see https://github.com/kubernetes-sigs/headlamp/blob/main/charts/headlamp/values.yaml */
const userId = 100;
const groupId = 101;

/**
 * Headlamp, and a ServiceAccount that can read everything except Secrets, and change nothing.
 *
 * Headlamp itself has no permissions: users sign in with a token, and the API server authorizes their requests. The
 * ServiceAccount's token is created on demand (`npx quorum ui token`), expires after an hour, and is never in the state.
 */
export class ClusterUi extends pulumi.ComponentResource {
  constructor(name: string, args: ClusterUiArgs, opts?: pulumi.ComponentResourceOptions) {
    super("quorum:platform:ClusterUi", name, {}, opts);
    const { namespace } = args;
    const metadata = partMetadata(pods, namespace);
    const viewer = new k8s.core.v1.ServiceAccount(
      `${name}-viewer`,
      { metadata: { ...metadata, name: viewerAccount }, automountServiceAccountToken: false },
      { parent: this },
    );
    this.view(`${name}-viewer`, args, viewer.metadata.name);
    partDeployment(name, { ...podOf(args), metadata }, { parent: this });
    const ports = [servicePort("http", args.expose?.port ?? 80)];
    selectingService(`${name}-service`, { metadata, expose: args.expose, ports }, { parent: this });
    this.registerOutputs({});
  }

  /**
   * Kubernetes' built-in ClusterRole `view` excludes Secrets, and exists in every cluster: stacks that share a cluster need not create it.
   */
  private view(name: string, args: ClusterUiArgs, account: pulumi.Output<string>): void {
    const subjects = accountSubjects(account, args.namespace);
    const parent = { parent: this };
    const roleRef = (roleName: pulumi.Input<string>) => ({ apiGroup: rbacGroup, kind: "ClusterRole", name: roleName });
    if (args.only !== undefined) {
      for (const [namespaceRole, namespace] of Object.entries(args.only)) {
        new k8s.rbac.v1.RoleBinding(
          `${name}-view-${namespaceRole}`,
          { metadata: { name: viewerAccount, namespace, labels: selector }, roleRef: roleRef("view"), subjects },
          parent,
        );
      }
      return;
    }
    const role = new k8s.rbac.v1.ClusterRole(
      `${name}-role`,
      { metadata: { name: "quorum-headlamp-viewer", labels: selector }, rules: clusterWide },
      parent,
    );
    for (const [suffix, roleName] of Object.entries({ view: "view", cluster: role.metadata.name })) {
      new k8s.rbac.v1.ClusterRoleBinding(
        `${name}-${suffix}`,
        {
          metadata: { name: `quorum-headlamp-viewer-${suffix}`, labels: selector },
          roleRef: roleRef(roleName),
          subjects,
        },
        parent,
      );
    }
  }
}

/** Cluster-scoped resources, which `view` does not include. */
const clusterWide = Object.entries({
  "": ["namespaces", "nodes", "persistentvolumes"],
  "apiextensions.k8s.io": ["customresourcedefinitions"],
  "gateway.networking.k8s.io": ["gatewayclasses", "gateways", "httproutes"],
  "metrics.k8s.io": ["nodes", "pods"],
  "networking.k8s.io": ["ingressclasses"],
  "rbac.authorization.k8s.io": ["clusterrolebindings", "clusterroles", "rolebindings", "roles"],
  "scheduling.k8s.io": ["priorityclasses"],
  "storage.k8s.io": ["storageclasses"],
}).map(([group, resources]) => ({ apiGroups: [group], resources, verbs: ["get", "list", "watch"] }));

function podOf({ image }: ClusterUiArgs): PartPod {
  const get = { httpGet: { path: "/", port: "http" } };
  return {
    // For the API server's address and certificate; the ServiceAccount itself has no permissions.
    token: true,
    pod: { securityContext: restrictedPod(userId, groupId) },
    // Each start of the container leaves another copy of its frontend here.
    volumes: [tmpVolume(512)],
    container: {
      name: pods.app,
      image,
      args: ["-in-cluster", "-plugins-dir=/headlamp/plugins"],
      ports: [{ name: "http", containerPort: port, protocol: "TCP" }],
      startupProbe: { ...get, periodSeconds: 1, failureThreshold: 60 },
      readinessProbe: { ...get, periodSeconds: 5, failureThreshold: 2 },
      livenessProbe: { ...get, periodSeconds: 10, failureThreshold: 3 },
      lifecycle: { preStop: { sleep: { seconds: 5 } } },
      resources: {
        requests: { cpu: "50m", memory: "256Mi", "ephemeral-storage": "64Mi" },
        limits: { cpu: "500m", memory: "256Mi", "ephemeral-storage": "576Mi" },
      },
    },
  };
}
