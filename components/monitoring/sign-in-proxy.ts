import * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import {
  cookieSecret,
  type PartTls,
  ports,
  signInProxyRequests,
  proxyPaths,
  type ProxySettings,
  signInProxyConfig,
  tlsDirectory,
} from "../../src/plan/catalog/index.ts";
import { contentHash } from "../../src/plan/util/index.ts";
import { configMapVolume, secretVolume } from "../platform/part-files.ts";
import { partDeployment, partMetadata, type PartPod } from "../platform/part-pods.ts";
import { partService } from "../platform/part-services.ts";
import { publicHash } from "../platform/shown-hash.ts";
import { softSpread } from "../../src/plan/objects/index.ts";
import { type SignInArgs, signInSettings } from "./sign-in-args.ts";
import { tlsVolume } from "./tls-files.ts";

export interface SignInProxyArgs extends ProxySettings {
  /** The namespace, as an output that waits for the Secret `sign-in`. */
  readonly namespace: pulumi.Input<string>;
  /** Image of oauth2-proxy. */
  readonly image: pulumi.Input<string>;
  /** OpenID Connect provider for signing in, its client for this proxy, and the groups that have access. */
  readonly signIn: SignInArgs;
  /** Replicas. Plain: it decides whether there is a PodDisruptionBudget. @default 1 */
  readonly replicas?: number;
  /** PriorityClass of its pods, which must exist. @default the cluster's default one */
  readonly priorityClassName?: string | undefined;
  /** Secret with the CA of the component's certificate. @default the component serves plain HTTP */
  readonly tls?: PartTls | undefined;
}

/** Only forwards requests of signed-in users to a component; its Service has the component's name. */
export class SignInProxy extends pulumi.ComponentResource {
  /** The proxy's pods. An Ingress routes requests to their Service, at port 4180. */
  readonly deployment: k8s.apps.v1.Deployment;

  constructor(name: string, args: SignInProxyArgs, opts?: pulumi.ComponentResourceOptions) {
    super("quorum:monitoring:SignInProxy", name, {}, opts);
    const { namespace, signIn } = args;
    const metadata = partMetadata({ app: name }, namespace);
    const parent = { parent: this };
    const files = {
      "oauth2-proxy.cfg": signInProxyConfig(signInSettings(signIn), args),
      ...(signIn.caCertificate !== undefined && { "ca.crt": signIn.caCertificate }),
    };
    const config = new k8s.core.v1.ConfigMap(`${name}-config`, { metadata, data: files }, parent);
    const client = new k8s.core.v1.Secret(
      `${name}-client`,
      { metadata, stringData: { "client-secret": pulumi.secret(signIn.clientSecret) } },
      parent,
    );
    partService(name, { metadata, ports: { http: ports.signInProxy } }, parent);
    // It reads its settings only at startup: a change restarts the pod.
    const annotations = {
      "quorum.dev/config-hash": contentHash(files),
      "quorum.dev/client-hash": publicHash({ secret: signIn.clientSecret }, pulumi.interpolate`${name}/${namespace}`),
    };
    this.deployment = partDeployment(
      name,
      {
        ...podOf(args, config.metadata.name, client.metadata.name),
        metadata,
        annotations,
        replicas: args.replicas ?? 1,
        pod: { topologySpreadConstraints: softSpread(metadata.labels, ["kubernetes.io/hostname"]) },
      },
      parent,
    );
    this.registerOutputs({});
  }
}

function podOf(args: SignInProxyArgs, config: pulumi.Output<string>, client: pulumi.Output<string>): PartPod {
  const memory = `${signInProxyRequests.memoryMiB}Mi`;
  const get = (path: string) => ({ httpGet: { path, port: "http" }, timeoutSeconds: 3 });
  return {
    priorityClassName: args.priorityClassName,
    volumes: [
      configMapVolume("config", proxyPaths.config, config),
      ...secretVolume("secret", proxyPaths.secret, client),
      ...tlsVolume(args.tls),
    ],
    container: {
      name: "oauth2-proxy",
      image: args.image,
      args: [`--config=${proxyPaths.config}/oauth2-proxy.cfg`],
      env: [
        { name: "OAUTH2_PROXY_COOKIE_SECRET", valueFrom: { secretKeyRef: cookieSecret } },
        // oauth2-proxy has no option for the CA of the component behind it: Go reads this directory in addition to the image's CA file.
        ...(args.tls ? [{ name: "SSL_CERT_DIR", value: tlsDirectory }] : []),
      ],
      ports: [{ name: "http", containerPort: ports.signInProxy, protocol: "TCP" }],
      startupProbe: { ...get("/ping"), periodSeconds: 1, failureThreshold: 60 },
      readinessProbe: { ...get("/ready"), periodSeconds: 5, failureThreshold: 2 },
      livenessProbe: { ...get("/ping"), periodSeconds: 10, failureThreshold: 3 },
      // Time for all nodes to remove the endpoint.
      lifecycle: { preStop: { sleep: { seconds: 5 } } },
      resources: {
        requests: { cpu: `${signInProxyRequests.cpuMillis}m`, memory, "ephemeral-storage": "16Mi" },
        limits: { cpu: "500m", memory: "128Mi", "ephemeral-storage": "64Mi" },
      },
    },
  };
}
