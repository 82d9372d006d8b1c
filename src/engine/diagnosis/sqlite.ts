import { posix } from "node:path";
import { shellText } from "../../plan/util/index.ts";
import { type LiveContainer, podSpecOf, statusOf } from "../kubernetes/live-fields.ts";
import type { KubeObject } from "../runtime/objects.ts";
import type { Subject } from "./cause.ts";
import type { Evidence } from "./evidence.ts";
import { codeDirectory } from "./log-hints.ts";
import { plainText } from "./log-mask.ts";
import { sidecarName } from "./sidecar.ts";

/** SQLite unlinks its temporary databases at once. Caches, and the certificate store of browsers, are meant to be lost. */
const isTemporary = (path: string): boolean => / \(deleted\)$|\/(\.?cache|\.pki)\//.test(path);

/** Warnings about the SQLite databases that a pod writes where they end with it. Without a shell or the permission of exec there are none. */
export async function unkeptDatabases(subject: Subject, pod: KubeObject, evidence: Evidence): Promise<string[]> {
  const { containers, volumes = [] } = podSpecOf(pod);
  const scratch = volumes.flatMap(({ name, emptyDir, ephemeral }) => ((emptyDir ?? ephemeral) ? [name] : []));
  const ofContainer = async (container: LiveContainer): Promise<string[]> => {
    const { name, volumeMounts: mounts = [], securityContext } = container;
    const startedAt = statusOf(pod).containerStatuses?.find((each) => each.name === name)?.state?.running?.startedAt;
    const isScratch = mounts.map((mount) => scratch.includes(mount.name));
    const canLose = securityContext?.readOnlyRootFilesystem !== true || isScratch.includes(true);
    if (startedAt === undefined || name === sidecarName || !canLose) return [];
    const args = mounts.map(({ mountPath }, index) => `${isScratch[index] ? "+" : ""}${mountPath}`);
    const output = plainText(await evidence.shell(pod, name, shellText("find-sqlite.sh"), args));
    const rows = [...output.matchAll(/^(\w+) (\/.*)$/gm)].map(([, kind = "", path = ""]) => ({ kind, path }));
    const places = rows
      .filter(({ kind }) => kind === "mount")
      .map(({ path }, index) => ({ path, isKept: isScratch[index] === false, volume: mounts[index]?.name }))
      .sort((a, b) => b.path.length - a.path.length);
    const written = rows.filter(({ kind }) => kind === "open" || Number(kind) * 1000 >= Date.parse(startedAt));
    const workingDir = rows.find(({ kind }) => kind === "cwd")?.path;
    return [...new Set(written.map(({ path }) => path))].flatMap((file) => {
      const place = places.find(({ path }) => `${file}/`.startsWith(`${path}/`));
      if (place?.isKept === true || isTemporary(file)) return [];
      const directory = posix.dirname(file);
      const isMounted = place?.path === directory;
      // A volume would hide the code, or could not be mounted beside the emptyDir.
      const mustMove = isMounted
        ? place.volume !== "writable"
        : directory === workingDir || codeDirectory.test(directory);
      const replaces = isMounted && !mustMove ? ` instead of that entry of ${subject.key ?? ""}.writable` : "";
      const mountPath = mustMove ? "/data" : directory;
      const volume =
        subject.key === undefined
          ? `mount a PersistentVolumeClaim at ${mountPath}`
          : `add ${subject.key}.volumes.sqlite: { mountPath: ${mountPath}, storageGiB: 1 }${replaces}`;
      return `${subject.name} writes the SQLite database ${file} outside every persistent volume, so its data ends with the pod; copy the file out first, then ${mustMove ? "move it to /data, and " : ""}${volume}`;
    });
  };
  return (await Promise.all(containers.map(ofContainer))).flat();
}
