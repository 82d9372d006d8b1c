import * as k8s from "@pulumi/kubernetes";
import type * as pulumi from "@pulumi/pulumi";
import {
  type PartTls,
  tlsDirectory,
  webConfig,
  webConfigFile,
  webConfigDirectory,
} from "../../src/plan/catalog/index.ts";
import { configMapVolume, secretVolume } from "../platform/part-files.ts";
import type { Mounted } from "../platform/part-pods.ts";

/**
 * The volume with a pod's certificates for TLS with the other components. The pod waits until cert-manager has created
 * the Secret; renewed certificates are updated automatically.
 */
export function tlsVolume(tls: PartTls | undefined): Mounted[] {
  if (tls === undefined) return [];
  const { secretName, serves } = tls;
  const authority = [{ key: "ca.crt", path: "ca.crt" }];
  // Listed individually: a Secret without the CA, as from some issuers, must prevent the pod from starting.
  const own = ["tls.crt", "tls.key"].map((key) => ({ key, path: key }));
  return secretVolume("tls", tlsDirectory, secretName, serves ? [...own, ...authority] : authority);
}

/** For a probe: the kubelet does not verify certificates. */
export function probeScheme(tls: PartTls | undefined): { scheme?: "HTTPS" } {
  return tls?.serves === true ? { scheme: "HTTPS" } : {};
}

/** The web configuration that makes one of Prometheus' exporters serve its certificate; undefined: it serves plain HTTP. */
export function webConfigMap(
  resourceName: string,
  tls: PartTls | undefined,
  metadata: k8s.types.input.meta.v1.ObjectMeta,
  opts: pulumi.CustomResourceOptions,
): pulumi.Output<string> | undefined {
  if (tls === undefined) return undefined;
  return new k8s.core.v1.ConfigMap(`${resourceName}-web`, { metadata, data: { [webConfigFile]: webConfig } }, opts)
    .metadata.name;
}

/** Mounts of that file and of the certificate that it refers to. */
export function webVolume(tls: PartTls | undefined, configMap: pulumi.Output<string> | undefined): Mounted[] {
  if (configMap === undefined) return tlsVolume(tls);
  return [...tlsVolume(tls), configMapVolume("web", webConfigDirectory, configMap)];
}
