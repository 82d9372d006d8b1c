import type { LivePodSpec } from "../../engine/kubernetes/live-fields.ts";

/** Whether a pod's spec reads a Secret: as a variable, as all its variables, or as files, projected ones included. */
export function usesSecret(value: unknown, secret: string): boolean {
  if (Array.isArray(value)) return value.some((item) => usesSecret(item, secret));
  if (typeof value !== "object" || value === null) return false;
  return Object.entries(value).some(([field, item]: [string, unknown]) => {
    const named = (key: string) => (item as Record<string, unknown> | null)?.[key] === secret;
    if (field === "secretKeyRef" || field === "secretRef") return named("name");
    if (field === "secret") return named("secretName") || named("name");
    return usesSecret(item, secret);
  });
}

/** The keys of a Secret that one container of a pod reads, each with its variable; that is undefined for a file. */
export function secretReads(
  { name, keys }: { readonly name: string; readonly keys: readonly string[] },
  { env = [], envFrom = [], volumeMounts = [] }: LivePodSpec["containers"][number],
  volumes: LivePodSpec["volumes"] = [],
): { key: string; variable: string | undefined }[] {
  const reads = (source: unknown) => usesSecret(source, name);
  const mounted = volumes.filter((volume) => volumeMounts.some((mount) => mount.name === volume.name));
  // Other volumes name a Secret only as the credentials of their driver.
  const hasFiles = mounted.some(({ secret, projected }) => reads({ secret, projected }));
  return [
    ...env
      .filter(reads)
      .map(({ name: variable, valueFrom }) => ({ key: valueFrom?.secretKeyRef?.key ?? "", variable })),
    ...envFrom.filter(reads).flatMap(({ prefix = "" }) => keys.map((key) => ({ key, variable: `${prefix}${key}` }))),
    ...(hasFiles ? keys.map((key) => ({ key, variable: undefined })) : []),
  ];
}
