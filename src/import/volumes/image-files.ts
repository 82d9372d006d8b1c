import { podVolumeName } from "../../plan/services/index.ts";
import { isNamed, type Mount } from "../compose/mounts.ts";
import { isOwnCode, type Service } from "../images/built-image.ts";
import type { ProjectFiles } from "../project/project-files.ts";
import type { StackVolume } from "./compose-claims.ts";

/** Whether a service's image is known to have the programs that copy its files. */
export const canCopy = (service: Service, files: ProjectFiles): boolean =>
  service.image?.hasShell === true && isOwnCode(service, files);

/** Programs take a volume with lost+found for one with data. Only root can keep the owners of files, and the times of the volume's directory. */
const script =
  'for d; do rmdir "/new$d/lost+found" 2>/dev/null; ls -A "/new$d" | grep -qv lost+found || [ ! -d "$d" ] || cp -a "$d/." "/new$d" || cp -Rf "$d/." "/new$d" || exit; done';

/** The init container that copies an image's files to its empty volumes, as Docker does for named ones. */
export function copyContainers(mounts: readonly Mount[], volumes: Readonly<Record<string, StackVolume>>): object[] {
  const filled = Object.entries(volumes).filter(([, { mountPath }]) =>
    mounts.some(
      ({ source, target, readOnly }) => target === mountPath && !readOnly && (source === undefined || isNamed(source)),
    ),
  );
  if (filled.length === 0) return [];
  const moved = filled.map(([name, { mountPath }]) => ({ name: podVolumeName(name), mountPath: `/new${mountPath}` }));
  return [
    {
      name: "fill-volumes",
      command: ["sh", "-c", script, "sh", ...filled.map(([, { mountPath }]) => mountPath)],
      volumeMounts: [{ $patch: "replace" }, ...moved],
    },
  ];
}
