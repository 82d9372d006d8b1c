import { writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import { isDeepStrictEqual } from "node:util";
import * as pulumi from "@pulumi/pulumi";
import { change } from "../../../components/platform/managed-labels.ts";
import { differencesOf, type Metadata } from "../../plan/cluster/index.ts";
import { planConnections } from "../../plan/connections/index.ts";
import { hairpinConnections } from "../../plan/ingress/index.ts";
import { loadConfig, overwriteConfig, type StackConfig } from "../load-config.ts";
import { fileOfRecord, type ClusterRecordFile, recordText, withRecord } from "../../config/record-file.ts";
import { isOffline } from "../../config/offline.ts";
import { checkedVariable, runnerOf } from "../../config/runner.ts";
import { isCi } from "../../system/machine-facts.ts";
import { projectRoot } from "../../system/paths.ts";
import { refuseOtherCluster } from "./cluster-identity.ts";
import { readPath, withCluster } from "./cluster-reads.ts";
import type { StackContext } from "../context.ts";
import { isPulumiEngine } from "../supervisor.ts";
import { siblingIn, siblingMessage } from "./other-stack.ts";
import { previewOffline } from "./preview-offline.ts";
import { readCluster } from "./read-cluster.ts";
import { monitoredNamespaces, type ReadApiPath } from "./scrape-targets.ts";
import { recordFile } from "../../config/stack-paths.ts";
import { asAdvice } from "../../system/advice.ts";

/** Marks a policy that was planned with a cluster record: a plan without the record would block connections. */
const recordedBy = "quorum.dev/cluster-record";
const marked = "allow-dns";

const inspect = (stack: string) => `npx quorum inspect --stack ${stack}`;

/**
 * Loads the configuration with the record of the cluster. A stack that has no objects yet gets one from the cluster; `up` writes it next
 * to the stack file, unless in CI, where it would not be committed.
 *
 * @throws if a running stack was planned by a record that is missing, or if the record is of another cluster
 */
export async function loadWithRecord(stack: string): Promise<StackConfig> {
  const given = pulumi.runtime.allConfig();
  if (runnerOf(given) === undefined)
    overwriteConfig(withRecord(given, recordFile(join(projectRoot, `Pulumi.${stack}.yaml`), stack)));
  const config = loadConfig();
  if (config.offline || config.controlPlane.mode !== "existing") return config;
  const { context, kubeconfig } = config.controlPlane;
  const read: ReadApiPath = (at) => withCluster({ context, kubeconfig }, (kubectl) => readPath(kubectl, at));
  if (isPulumiEngine() && pulumi.runtime.isDryRun()) {
    // Every account may read the version.
    await read("/version").catch(previewOffline);
    if (isOffline(pulumi.runtime.allConfig())) return loadConfig();
  }
  if (config.cluster !== undefined) {
    // quorum's commands have already warned.
    await refuseOtherCluster(read, config, stack, runnerOf(given) === undefined ? logWarning : () => undefined);
    return config;
  }
  const file = fileOfRecord(pulumi.runtime.allConfig());
  const record = await recordOfNewStack(stack, config);
  if (record === undefined || file === undefined) return config;
  overwriteConfig(withRecord(pulumi.runtime.allConfig(), file, record));
  if (!pulumi.runtime.isDryRun()) {
    writeFileSync(file, recordText(record, stack), { flag: "wx" });
    void pulumi.log.info(`${basename(file)} is written: what the plan depends on in this cluster; commit it`);
  }
  return loadConfig();
}

/** Undefined if the stack is already running, or the cluster does not respond: later steps that need the cluster report that. */
async function recordOfNewStack(stack: string, config: StackConfig): Promise<ClusterRecordFile | undefined> {
  const { controlPlane, namespaces } = config;
  if (controlPlane.mode !== "existing") return undefined;
  const { context, kubeconfig } = controlPlane;
  const name = `cluster.${stack}.yaml`;
  return withCluster({ context, kubeconfig }, async (kubectl) => {
    const read: ReadApiPath = (at) => readPath(kubectl, at);
    const policy = `/apis/networking.k8s.io/v1/namespaces/${namespaces.apps}/networkpolicies/${marked}`;
    const live = await read<{ readonly metadata: Metadata }>(policy);
    const other = siblingIn(live?.metadata.labels, { stack, owner: config.owner });
    // quorum's own commands have checked the namespaces.
    if (
      other !== undefined &&
      runnerOf(pulumi.runtime.allConfig()) === undefined &&
      process.env[checkedVariable] === undefined
    )
      throw new MissingRecord(siblingMessage(stack, other, namespaces));
    if (live?.metadata.annotations?.[recordedBy] !== undefined)
      throw new MissingRecord(
        `${name} is missing, but the stack was planned by it; restore it from Git, or write it again: ${inspect(stack)}`,
      );
    if (live === undefined && !isCi())
      return (
        await readCluster(read, stack, monitoredNamespaces(config), {
          owner: config.owner,
          controlPlane,
          warn: logWarning,
        })
      ).record;
    void pulumi.log.info(
      asAdvice(`without a ${name} the plan depends on what the cluster answers; write it: ${inspect(stack)}`),
    );
    return undefined;
  }).catch((error: unknown) => {
    if (error instanceof MissingRecord) throw error;
    return undefined;
  });
}

class MissingRecord extends Error {}

const logWarning = (text: string) => void pulumi.log.warn(text);

/** Records in the cluster that the plan used a cluster record. */
export function markRecorded(): pulumi.ResourceTransformation {
  const annotate = (metadata: Metadata) => ({
    ...metadata,
    annotations: { ...metadata.annotations, [recordedBy]: "1" },
  });
  return ({ type, props, opts }) => {
    if (type !== "kubernetes:networking.k8s.io/v1:NetworkPolicy") return undefined;
    const { metadata } = props as { readonly metadata: pulumi.Input<Metadata> };
    const named = change(metadata, (known) => (known.name === marked ? annotate(known) : known));
    return { props: { ...props, metadata: named }, opts };
  };
}

/** Whether other addresses of the owner's hosts change a tenant's objects. All else reads these addresses from the cluster. */
function changesPolicies(config: StackConfig, addresses: readonly string[] | undefined): boolean {
  const { offered } = config.ingress;
  if (offered === undefined) return false;
  const { connections } = planConnections(config);
  const moved = { ...config, ingress: { ...config.ingress, offered: { ...offered, addresses } } };
  return !isDeepStrictEqual(hairpinConnections(config, connections), hairpinConnections(moved, connections));
}

/** Reports how the cluster differs from its record. Anything that cannot be read counts as unchanged. */
export async function compareRecord(
  read: ReadApiPath,
  record: ClusterRecordFile,
  context: StackContext,
): Promise<void> {
  const { stack, config } = context;
  const { record: live } = await readCluster(read, stack, monitoredNamespaces(config), {
    owner: config.owner,
    last: record,
    warn: () => undefined,
  });
  // The pods of a busy cluster come and go.
  const differences = differencesOf(record, live)
    .filter(
      (each) => each.key !== "pods" || Number(each.live) >= 2 * Number(each.recorded) || each.recorded === "nothing",
    )
    .filter(({ key }) => key !== "offer.ingress.publicAddresses")
    .filter(({ key }) => key !== "offer.ingress.addresses" || changesPolicies(config, live.offer?.ingress?.addresses));
  for (const { key, recorded, live: now } of differences)
    void pulumi.log.info(
      asAdvice(
        `cluster.${stack}.yaml has ${key}: ${recorded}, but the cluster has ${now}; to update it: ${inspect(stack)}`,
      ),
    );
}
