import { readFileSync } from "node:fs";
import { sshTarget } from "../../src/cli/init/ssh-target.ts";
import type { Options } from "../../src/cli/options/options.ts";
import { Ssh } from "../../src/engine/hosts/ssh.ts";
import { rememberRoutes } from "../../src/engine/hosts/ssh-routes.ts";
import { parseDomains } from "../../src/import/stack/domains.ts";
import { runOn } from "../../src/operations/hosts/run-operation.ts";
import { list, mapOf, parseYaml, valueAt } from "../../src/plan/util/index.ts";
import { findPulumi } from "../../src/program/project/find-pulumi.ts";
import { workspace } from "../../src/system/paths.ts";
import { type Proof, proofKubectl, proofNamespaces } from "../../test/e2e/support/proof.ts";

const bucketKeys = ["AWS_ACCESS_KEY_ID", "AWS_SECRET_ACCESS_KEY"];

/** @throws unless the options name exactly one target, and go with it */
export function readTarget(options: Options, env = process.env): Omit<Proof, "directory"> {
  const { context, registry, bucket, configFile, host: hosts = [], domain: domains = [] } = options;
  const [[host], [domain]] = [hosts, domains];
  if (hosts.length + (context === undefined ? 0 : 1) !== 1)
    throw new Error(
      "prove needs one target; name a cluster with --context NAME, or a new server with --host USER@HOST",
    );
  // The value is not quoted, as a wrong one may contain a key.
  if (bucket !== undefined && !/^https?:\/\/[\w.:-]+\/[\w./-]+$/.test(bucket))
    throw new Error("--bucket must be the URL of an S3 bucket without a key, such as https://s3.example.com/BUCKET");
  const misplaced = context === undefined ? { registry } : { domain, bucket };
  const [name, value] = Object.entries(misplaced).find(([, given]) => given !== undefined) ?? [];
  if (name !== undefined)
    throw new Error(`--${name} is "${value}", but it is for --${host === undefined ? "host" : "context"}; remove it`);
  if (domains.length > 1 || parseDomains(domains).some(({ hostname }) => hostname !== domain))
    throw new Error(`--domain is "${domains.join(", ")}", but it must be one name, such as shop.example.com`);
  const unset = bucket === undefined ? [] : bucketKeys.filter((key) => !env[key]);
  if (unset.length > 0) throw new Error(`--bucket needs the bucket's key; set ${list(unset)}`);
  return { context, registry, host, domain, bucket, keys: configFile === undefined ? {} : readKeys(configFile) };
}

function readKeys(file: string): Proof["keys"] {
  const keys = mapOf(valueAt(parseYaml(readFileSync(file, "utf8"), file), ["config"]));
  if (Object.keys(keys).length === 0)
    throw new Error(`--config-file is "${file}", but it has no keys below config; write them as in a stack file`);
  return keys;
}

/** The namespaces of a proof that a context has. */
export async function remainingNamespaces(proof: Proof): Promise<string[]> {
  const args = ["get", "namespaces", ...Object.values(proofNamespaces), "--ignore-not-found", "--output=name"];
  return (await proofKubectl(proof, args)).match(/(?<=\/)\S+/g) ?? [];
}

/** Where kubeadm, k3s, RKE2, k0s and MicroK8s keep a cluster. */
const clusterPaths = "/etc/kubernetes/*.conf /var/lib/etcd/member /var/lib/rancher /var/lib/k0s /var/snap/microk8s";

/** Changes nothing. @throws if Pulumi is missing, the target does not answer, or it is in use */
export async function checkTarget(proof: Proof): Promise<void> {
  const { context, host, directory } = proof;
  if (findPulumi() === undefined)
    throw new Error("the Pulumi CLI was not found on the PATH; install it (pulumi.com/docs/install)");
  if (host === undefined) {
    const taken = await remainingNamespaces(proof);
    if (taken.length === 0) return;
    throw new Error(
      `--context is "${context}", but it already has the namespace ${list(taken)}; wait until the other proof has ended, or remove its stack as it has advised`,
    );
  }
  const { login, alias } = await sshTarget(host);
  const isolated = { ...workspace, stateDir: directory };
  rememberRoutes(isolated, login.host, [{ alias }]);
  using ssh = new Ssh(isolated);
  const script = `for path in ${clusterPaths}; do if [ -e "$path" ]; then echo "found $path"; fi; done\necho checked\n`;
  const { stdout, stderr } = await runOn(ssh, login, script);
  const [found] = /(?<=^found ).+/m.exec(stdout) ?? [];
  if (found !== undefined)
    throw new Error(`--host is "${host}", but that server has a cluster (${found}); use a new server, or --context`);
  if (!/^checked$/m.test(stdout))
    throw new Error(`--host is "${host}", but that server cannot be checked for a cluster: ${stderr.trim()}`);
}

/** What a proof will change, one line each. */
export function changesOf({ context, registry, host, domain, bucket }: Proof): string[] {
  const lines =
    host === undefined
      ? [
          `deploy examples/hello and its monitoring to the context ${context}, in the namespaces ${list(Object.values(proofNamespaces))}`,
          "give it volumes, and a load balancer, which in a cloud is public and costs money",
          "keep a lock and releases in the namespace quorum-system, which stays",
          "remove that stack again, with its volumes",
          `leave its images in Docker, and ${registry === undefined ? "in the cluster's nodes or local registry" : `in ${registry}`}`,
        ]
      : [
          `install Kubernetes and a firewall on ${host}, FOR GOOD: afterwards, delete or reinstall that server`,
          "leave a small public shop running there",
          "register with the staging server of Let's Encrypt, and so accept its terms",
          ...(domain === undefined
            ? []
            : [`order a certificate for ${domain}, whose A record must lead to the server`]),
          ...(bucket === undefined ? [] : [`give the server the bucket's key, and leave backups below ${bucket}`]),
        ];
  return ["this will:", ...lines.map((line) => `  ${line}`)];
}

/** The steps of the server's story that need an option which the caller has not given. */
export function untestedBy({ host, domain, bucket }: Proof): string[] {
  if (host === undefined) return [];
  return [
    ...(domain === undefined ? ["a certificate, which needs `--domain`"] : []),
    ...(bucket === undefined ? ["a backup and its restore, which need `--bucket`"] : []),
  ];
}
