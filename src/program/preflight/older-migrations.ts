import * as pulumi from "@pulumi/pulumi";
import { isRollback } from "../../config/rollback-run.ts";
import { isMeshed } from "../../plan/catalog/index.ts";
import { jobLabel } from "../../plan/jobs/index.ts";
import { readAll, withCluster } from "../cluster/cluster-reads.ts";
import type { StackContext } from "../context.ts";
import { knownCluster } from "../known-value.ts";

interface LiveWorkload {
  readonly kind: string;
  readonly spec?: {
    readonly template: {
      readonly metadata: { readonly labels?: Readonly<Record<string, string>> };
      readonly spec: { readonly containers: readonly { readonly image: string }[] };
    };
  };
}

/**
 * Reports a migration that would run again with an older image, because the version that it last ran for is removed, as after a failed
 * canary. The stack file no longer has that version, so only the cluster can tell.
 */
export async function warnAboutOlderMigrations({ config, access, images }: StackContext): Promise<void> {
  const migrations = Object.entries(config.jobs).filter(([, { before }]) => before.length > 0);
  // Versions need a mesh, and a rollback suspends its migrations.
  if (config.offline || migrations.length === 0 || !isMeshed(config.mesh) || isRollback(pulumi.runtime.allConfig()))
    return;
  const cluster = await knownCluster(access);
  if (cluster === undefined) return;
  const live = await withCluster(
    cluster,
    (kubectl) => readAll<LiveWorkload>(kubectl, ["jobs", "deployments"], config.namespaces.apps),
    // A cluster that cannot be read is reported by the steps that need it.
  ).catch(() => []);
  const imagesOf = (kind: string, matches: (labels: Readonly<Record<string, string>>) => boolean) =>
    live.flatMap((object) => {
      const template = object.kind === kind ? object.spec?.template : undefined;
      return template && matches(template.metadata.labels ?? {}) ? (template.spec.containers[0]?.image ?? []) : [];
    });
  for (const [name, { image, before }] of migrations) {
    const ran = imagesOf("Job", (labels) => labels[jobLabel] === name);
    const running = imagesOf("Deployment", ({ app = "", version }) => before.includes(app) && version !== undefined);
    const [last] = ran;
    if (image === undefined || last === undefined || !running.includes(last)) continue;
    const kept = before.flatMap((service) => {
      const { image: common = image, versions } = config.services[service] ?? {};
      const names = versions === undefined ? [common] : Object.values(versions).map((own) => own.image ?? common);
      return names.map(images.of);
    });
    // A built image is only known later, and in a preview only if it is unchanged.
    void pulumi.all([images.of(image), ...kept]).apply(([next = "", ...remaining]) => {
      if (ran.includes(next) || !running.includes(next) || remaining.includes(last)) return;
      void pulumi.log.warn(
        `quorum:jobs.${name} last ran with ${last}, whose version is removed, and now runs with the older ${next} against that schema; if its migration cannot do that, keep the version with weight 0, or set quorum:jobs.${name}.image to the removed one`,
      );
    });
  }
}
