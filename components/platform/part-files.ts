import * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import type { Mounted, PartMetadata } from "./part-pods.ts";

type Strings = Readonly<Record<string, pulumi.Input<string>>>;

/** Creates the ConfigMaps and Secrets of a component, each named `<component>-<suffix>`. Each function returns the object's name. */
export function partFiles(name: string, metadata: PartMetadata, opts: pulumi.CustomResourceOptions) {
  const named = (suffix: string) => ({ ...metadata, name: `${metadata.name}-${suffix}` });
  const secret = (suffix: string, strings: pulumi.Input<Strings>) => {
    const args = { metadata: named(suffix), stringData: pulumi.secret(strings) };
    return new k8s.core.v1.Secret(`${name}-${suffix}`, args, opts).metadata.name;
  };
  return {
    configMap: (suffix: string, data: Strings) =>
      new k8s.core.v1.ConfigMap(`${name}-${suffix}`, { metadata: named(suffix), data }, opts).metadata.name,
    secret,
    secretUnlessEmpty: (suffix: string, strings: Strings) =>
      Object.keys(strings).length === 0 ? undefined : secret(suffix, strings),
  };
}

/** A ConfigMap as the read-only volume `name`. */
export function configMapVolume(name: string, mountPath: string, configMap: pulumi.Input<string>): Mounted {
  return { name, mountPath, readOnly: true, source: { configMap: { name: configMap } } };
}

/** A Secret as the read-only volume `name`; none without a Secret. @param items the keys to mount, by default all */
export function secretVolume(
  name: string,
  mountPath: string,
  secretName: pulumi.Input<string> | undefined,
  items?: k8s.types.input.core.v1.KeyToPath[],
): Mounted[] {
  if (secretName === undefined) return [];
  return [
    {
      name,
      mountPath,
      readOnly: true,
      source: { secret: { secretName, defaultMode: 0o440, ...(items && { items }) } },
    },
  ];
}
