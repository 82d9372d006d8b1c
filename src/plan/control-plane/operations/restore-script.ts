import { type EtcdMember, waitForKubeadmLines, type PlannedHost } from "../layout/index.ts";
import { etcdUtility, recoveries, staticPodFunctions } from "../members/index.ts";
import { copyOf, type Recovery, seenRevision } from "./recovery.ts";
import { lines, prelude, shellText } from "../../util/index.ts";

/**
 * The revision bump, so that no watcher sees a revision twice. A snapshot that is older than the last recovery's is
 * bumped by a multiple of it.
 */
const raise = 1_000_000_000;
/** Revisions that a cluster may have created since its last known one: five days at 1,000 writes per second. */
const unknown = raise / 2;
const raised = `${recoveries}/raised`;

/**
 * Restores one file for every given member of a host, as a cluster with all members of `cluster`. The old data are moved away.
 *
 * @param summed whether the file ends with a checksum, which is then verified
 */
export function restoreScript(
  recovery: Recovery,
  host: PlannedHost,
  members: readonly EtcdMember[],
  cluster: readonly EtcdMember[],
  summed: boolean,
): string {
  const { id } = recovery;
  const directory = `${recoveries}/${id}`;
  const file = copyOf(recovery);
  const initial = cluster.map(({ name, peerUrl }) => `${name}=${peerUrl}`).join(",");
  return lines(
    prelude,
    staticPodFunctions,
    etcdUtility,
    waitForKubeadmLines(host),
    `[ ! -e ${directory}/restored ] || exit 0`,
    // A missing program must not be reported as a damaged snapshot.
    `find_etcdutl`,
    `status=$(etcd_utl snapshot status ${file} -w json) || fail "the snapshot is damaged; use another one: --from FILE"`,
    `echo "$status" >&2`,
    `revision=$(echo "$status" | sed -n 's|.*"revision":\\([0-9]*\\).*|\\1|p')`,
    `raise=${raise}`,
    `while [ $((revision + raise)) -le $((${seenRevision(recovery)} + ${unknown})) ]; do raise=$((raise + ${raise})); done`,
    ...diskSpaceLines(host, members, file),
    ...members.map(({ name, peerUrl, dataDir }) => {
      const unchecked = summed ? "" : "--skip-hash-check ";
      return shellText("hosts/restore-member.sh", { id, file, name, peerUrl, dataDir, initial, unchecked });
    }),
    `sync`,
    `echo $((revision + raise)) | put ${raised} 644`,
    `: > ${directory}/restored`,
  );
}

/**
 * Lines that check the free disk space before anything is restored: twice the file's size for each member, on a shared
 * disk or on separate ones.
 */
function diskSpaceLines(host: PlannedHost, members: readonly EtcdMember[], file: string): string[] {
  const locations = members.map(({ dataDir }) => `"$(dirname "$(aside_folder restored ${dataDir})")"`);
  const tightest = `NR > 1 { free[$6] = $4; need[$6] += each } END { for (disk in free) if (free[disk] <= need[disk]) { print disk, free[disk], need[disk]; exit } }`;
  return [
    `set -- $(df -Pk ${locations.join(" ")} | awk -v each=$(($(stat -L -c %s ${file}) / 512)) '${tightest}')`,
    `[ $# = 0 ] || fail "${host.name} has $2 KiB free on $1, but restoring takes $3; free space on ${host.address}"`,
  ];
}
