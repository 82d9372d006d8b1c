import * as pulumi from "@pulumi/pulumi";
import { ownerLabel, stackLabel } from "../../../components/platform/managed-labels.ts";
import { allVariables, fromSecret } from "../../../components/platform/secret-environment.ts";
import { dataRulesOf } from "../../config/data-rules.ts";
import type { Config } from "../../config/parse.ts";
import { knownImages } from "../../config/read-known-images.ts";
import { checkedVariable, runnerOf } from "../../config/runner.ts";
import { namespaceRoleOf } from "../../plan/calls/index.ts";
import type { ChartObject } from "../../plan/objects/index.ts";
import { formatProblem, listOf, mapOf, type Problem, problemAt, valueAt } from "../../plan/util/index.ts";
import { podVolumeName, scaleOf, sharedClaimOf } from "../../plan/services/index.ts";
import { dataChanges, isServing, replacedWorkloads, unfinishedRestoreLines } from "../../plan/workloads/index.ts";
import { readAll, withCluster } from "../cluster/cluster-reads.ts";
import type { StackContext } from "../context.ts";
import { knownCluster, knownValue } from "../known-value.ts";

type Service = Config["services"][string];

/**
 * Stops Pulumi's own `up` and `preview` if a service would lose its data. quorum's commands compare the final objects; a program
 * has to decide before it creates any, so it compares the settings of the services with their workloads in the cluster.
 *
 * @throws with each change and its way out
 */
export async function guardVolumesOfPlainPulumi({ config, access, stack }: StackContext): Promise<void> {
  const values = pulumi.runtime.allConfig();
  const rules = dataRulesOf(values);
  const hasData = Object.values(config.services).some(
    ({ volumes, mounts }) => Object.keys({ ...volumes, ...mounts }).length > 0 || rules.guardedVolumes.length > 0,
  );
  const isChecked = runnerOf(values) !== undefined || process.env[checkedVariable] !== undefined;
  if (isChecked || config.offline || !hasData) return;
  const cluster = await knownCluster(access);
  if (cluster === undefined) return;
  // Variables and arguments are outputs if their section has a secret.
  const plain = await knownValue(pulumi.output<unknown>(config.services));
  const services = Object.entries(plain as Readonly<Record<string, Service>>);
  const namespaceOf = (service: Service) => config.namespaces[namespaceRoleOf(service)];
  const namespaces = new Set(services.map(([, service]) => namespaceOf(service)));
  const kinds = "deployments,statefulsets,daemonsets,persistentvolumeclaims";
  const live = await withCluster(cluster, async (kubectl) =>
    (await Promise.all([...namespaces].map((namespace) => readAll<ChartObject>(kubectl, kinds, namespace)))).flat(),
  ).catch((error: unknown) => {
    if (!pulumi.runtime.isDryRun()) throw error;
    void pulumi.log.warn(`changes of volumes are not checked: ${(error as Error).message}`);
    return [];
  });
  const before = live.filter((item) => {
    const { app, [stackLabel]: of, [ownerLabel]: owner = config.owner } = mapOf(item.metadata["labels"]);
    return isServing(item) && app === item.metadata.name && of === stack && owner === config.owner;
  });
  const unfinished = live.flatMap(unfinishedRestoreLines);
  if (unfinished.length > 0) throw new pulumi.RunError(unfinished.join("\n"));
  const after = services.map(([name, service]) => {
    const workload = workloadOf(name, namespaceOf(service), service);
    // Kubernetes' own fields may move the data directory; its settings alone would then always differ from the cluster.
    const main = listOf(service.pod?.["containers"]).filter((item) => mapOf(item)["name"] === name);
    const patches = Object.entries(config.patches).filter(([target]) => target.includes(name) || target.includes("*"));
    const fields = JSON.stringify([main, service.container, patches]);
    const mayDiffer =
      /PGDATA|volumeMounts|"(args|command|image)"/.test(fields) ||
      JSON.stringify(service.pod ?? {}).includes("persistentVolumeClaim");
    return (mayDiffer ? before.find((item) => isSame(item, workload)) : undefined) ?? workload;
  });
  const bound = live.filter((item) => valueAt(item, ["spec", "volumeName"]) !== undefined);
  const problems: Problem[] = [
    ...dataChanges({
      before,
      after,
      services: Object.keys(config.services),
      known: knownImages(),
      rules,
      bound: new Set(bound.map(({ metadata }) => `${metadata.namespace ?? ""}/${metadata.name}`)),
    }),
    ...replacedWorkloads(before, after).map(({ kind, metadata }) =>
      problemAt(`${kind} ${metadata.namespace ?? ""}/${metadata.name}`, {
        rule: "must stop before another workload gets its claim",
        fix: "npx quorum up does that",
      }),
    ),
  ];
  if (problems.length === 0) return;
  const lines = problems.map((problem) => `  ${formatProblem(problem)}`);
  throw new pulumi.RunError(
    `changes of data are refused; --allow-empty-volumes is an option of npx quorum up:\n${lines.join("\n")}`,
  );
}

const isSame = (a: ChartObject, b: ChartObject): boolean =>
  a.kind === b.kind && a.metadata.name === b.metadata.name && a.metadata.namespace === b.metadata.namespace;

/** The fields of a service's workload that determine where its data are. */
function workloadOf(name: string, namespace: string, service: Service): ChartObject {
  const { kind, image, command, args, env, volumes, mounts, annotations } = service;
  const all = [
    ...Object.entries(volumes).map(([volume, item]) => {
      const claimName = sharedClaimOf(name, kind, volume, item);
      const source = claimName === undefined ? undefined : { persistentVolumeClaim: { claimName } };
      return { name: source === undefined ? volume : podVolumeName(volume), mountPath: item.mountPath, source };
    }),
    ...Object.entries(mounts).map(([volume, item]) => ({ ...item, name: podVolumeName(volume) })),
  ];
  const variables = allVariables(env, [
    ...Object.entries(service.envValueFrom).map(([variable, valueFrom]) => ({ name: variable, valueFrom })),
    ...Object.entries(service.secrets.generated).map(([variable, reference]) => {
      const [secret = "", key = ""] = reference.split("/");
      return fromSecret(variable, secret, key);
    }),
  ]);
  return {
    apiVersion: "apps/v1",
    kind,
    metadata: { name, namespace, annotations },
    spec: {
      replicas: scaleOf(service)?.minReplicas,
      volumeClaimTemplates: all.filter(({ source }) => source === undefined).map((item) => ({ metadata: item })),
      template: {
        spec: {
          containers: [{ name, image, command, args, env: variables, envFrom: service.envFrom, volumeMounts: all }],
          volumes: all.map((item) => ({ name: item.name, ...item.source })),
        },
      },
    },
  };
}
