import { join } from "node:path/posix";
import { postgresData, postgresHome, postgresRequirements } from "../../plan/images/index.ts";
import { between } from "../compose/compose-paths.ts";
import { isFileName, isNamed, isSocket, isWithin, type Mount, mountsOf } from "../compose/mounts.ts";
import { replicasOf } from "../compose/services.ts";
import { publicImage } from "../images/builds.ts";
import { copiedTo, type Service } from "../images/built-image.ts";
import { dataOf } from "../images/known-images.ts";
import { hasSources } from "../images/mounted-code.ts";
import { publicImageFacts } from "../images/public-images.ts";
import { podSecurityAdvice } from "../project/pod-security-advice.ts";
import { isEmpty, type ProjectFiles } from "../project/project-files.ts";
import type { VolumeContext } from "./compose-claims.ts";
import { canCopy } from "./image-files.ts";

/** Paths that every pod already has, or gets from its node. */
const needless = /^\/(tmp|dev\/shm|etc\/(localtime|timezone|resolv\.conf))$/;
/** Directories that package managers fill during a build. */
const installed = /\/(node_modules|vendor|\.?venv|bundle|\.m2|\.gradle)$/;
const everywhere = /^\/dev\/(null|zero|u?random)$/;
/** Host paths that belong to the machine, and contain no data of the app. */
const ofHost =
  /^\/($|(proc|sys|dev|boot|run|var\/run|lib\/modules|var\/lib\/docker)(\/|$)|(etc|var\/log|etc\/(machine-id|hostname|os-release|hosts|passwd|group))$)/;

export const addVolume = "for uploads or SQLite, add: volumes: { data: { mountPath: DIRECTORY, storageGiB: 10 } }";
const notKept = `what the app writes to {} is lost with its pod, unlike in Compose; ${addVolume}`;

/** Volumes that the image of a service declares. If its configuration could not be read, the data directory of a known image. */
export function volumesOfImage({ keys, image: facts }: Service, files: ProjectFiles): readonly string[] {
  const image = publicImage(keys, files);
  // The base of a built image may not have been read.
  if (facts !== undefined && facts.volumes.length > 0) return facts.volumes;
  // SQL Server declares none, and its container outlasts a restart only in Docker.
  const { internal = false, data = [] } = publicImageFacts(image);
  if (facts !== undefined && facts.built === undefined) return internal ? data : [];
  return postgresRequirements(image ?? "") === "folder" ? [postgresData] : dataOf(image);
}

/** Whether a mount is omitted; reports the reason if the user has to know it. */
export function isSkipped(
  service: Service,
  mount: Mount,
  { files, report, isShared, hasWriter }: VolumeContext & Record<"isShared" | "hasWriter", (source: string) => boolean>,
): boolean {
  const { name, keys } = service;
  const { source, target, isTmpfs, readOnly } = mount;
  const skip = (text?: string, item?: string): true => {
    if (text !== undefined) report(name, text, item);
    return true;
  };
  // Services may find each other's sockets in /tmp.
  const isForOthers = target === "/tmp" && source !== undefined && isNamed(source) && isShared(source);
  if (isTmpfs || (needless.test(target) && !isForOthers) || everywhere.test(source ?? "")) return skip();
  if (!target.startsWith("/")) return skip("a volume is skipped, as it has no absolute path; if it is needed: volumes");
  if (isSocket(mount)) return skip("Kubernetes has no Docker socket; use a version of this program for Kubernetes");
  // Up to PostgreSQL 17, all data are in the image's own volume below it.
  const isAboveData = target === postgresHome && volumesOfImage(service, files).includes(postgresData);
  if (isAboveData && mountsOf(keys).some((item) => item.target === postgresData)) return skip();
  const { copies = [], code = [] } = service.image?.built ?? {};
  const copied = copiedTo(target, service, files);
  const isPath = source !== undefined && !isNamed(source);
  if (!isPath) {
    // A directory that only comes with its parent has the first data, but one that COPY names has code, which each image must replace.
    const isCopyTarget = copies.some(({ destination }) => destination === target || isWithin(destination, target));
    if (copies.length > 0 && installed.test(target)) return skip();
    // Among code, an anonymous volume exists to keep the image's files visible, which a claim would keep from later images.
    const isAmongCode =
      mount.isOfImage !== true &&
      [...code, ...copies.map(({ destination }) => destination)].some((path) => path !== "/" && isWithin(target, path));
    if (source === undefined && (isAmongCode || isCopyTarget || (copied.length > 0 && !canCopy(service, files))))
      return skip(notKept, target);
    if (source === undefined && mount.isOfImage !== true && replicasOf(keys) !== undefined)
      return skip(notKept, target);
    reportFirstFiles(service, mount, copied.length > 0, { files, report });
    return false;
  }
  if (ofHost.test(source))
    return skip(
      `the host's {} is not mounted; if it is needed: a volume with hostPath, and ${podSecurityAdvice("privileged", service.label)}`,
      source,
    );
  if (!hasWriter(source) && isEmpty(source, files) && !source.startsWith("/") && !isFileName(target))
    return skip("{} has no files, so it is not mounted; if some are needed: config or secrets.files", source);
  if (copies.length > 0 && installed.test(target) && !code.includes(target)) return skip();
  // Developers mount sources over those in the image to work on them.
  const isCopied = copied.includes(between(".", source, files));
  const isOverImage =
    copied.length > 0 &&
    (hasSources(service, mount, files) || (readOnly && !isCopied && files.text(source) === undefined));
  if (code.includes(target) || isOverImage) {
    if (isShared(source) && hasWriter(source))
      report(
        name,
        "{} is no longer shared; if one service writes files for another: create them in the Dockerfile, or add a volume",
        source,
      );
    return skip(readOnly ? undefined : notKept, target);
  }
  return (
    join(source, ".") === "." &&
    skip("the project is not mounted at {}; copy the required files in a Dockerfile", target)
  );
}

/** Docker copies an image's files to a new volume. Here an init container does that, if the image is built and has a shell. */
function reportFirstFiles(
  service: Service,
  { target, nfs, readOnly }: Mount,
  hasCopies: boolean,
  { files, report }: Pick<VolumeContext, "files" | "report">,
): void {
  const isData = [...volumesOfImage(service, files), ...dataOf(publicImage(service.keys, files))].some(
    (path) => path === target || isWithin(path, target) || isWithin(target, path),
  );
  if (nfs !== undefined || readOnly) return;
  if (canCopy(service, files)) {
    if (hasCopies)
      report(
        service.name,
        "as in Docker, {} gets the image's files only once; for those of each new image, remove the volume",
        target,
      );
  } else if (hasCopies || (service.image !== undefined && (!isData || target.endsWith("/conf"))))
    report(
      service.name,
      "unlike in Docker, {} starts without the image's files; if it has any there: npx quorum fill",
      target,
    );
}
