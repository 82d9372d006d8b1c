/** An entry of `quorum:services` or `quorum:jobs`, with its key, such as `quorum:services.web`. */
export type WorkloadEntry<Settings> = Settings & { readonly key: string };

/** The entries of services and jobs, for planners of settings that both have. */
export function workloadEntries<Service extends object, Job extends object>({
  services = {},
  jobs = {},
}: {
  readonly services?: Readonly<Record<string, Service>> | undefined;
  readonly jobs?: Readonly<Record<string, Job>> | undefined;
}): WorkloadEntry<Service | Job>[] {
  return [
    ...Object.entries(services).map(([name, item]) => ({ ...item, key: `quorum:services.${name}` })),
    ...Object.entries(jobs).map(([name, item]) => ({ ...item, key: `quorum:jobs.${name}` })),
  ];
}
