import { imageInNeedOfUser, type ImageInNeedOfUser, type KnownImages } from "../images/index.ts";
import { firstUnprivilegedPort, userOf } from "../services/index.ts";
import { type Container, type PodTemplate, withContainers } from "../calls/index.ts";

const scratchVolume = "quorum-writable";
/** Fields of the pod and container security contexts. */
export const userFields: readonly string[] = ["runAsUser", "runAsNonRoot"];

/**
 * Sets the user for known images that otherwise start as root or as a non-numeric user: the kubelet starts neither with
 * `runAsNonRoot`. Also provides what only root has in such an image: writable directories, and ports below 1024.
 *
 * Containers with any user setting are unchanged, as they may already be running.
 */
export function withKnownUsers(pods: PodTemplate, known: KnownImages): PodTemplate {
  const { spec = {} } = pods;
  const { containers = [], initContainers, securityContext = {}, volumes = [] } = spec;
  const all = [...containers, ...(initContainers ?? [])];
  const images = new Map(all.flatMap((one) => neededBy(one, known)));
  const [first] = images.values();
  if (first === undefined || saysUser(securityContext) || all.some(isRoot)) return pods;

  const { group } = userOf(first.user);
  const isShared = all.every((one) => images.get(one)?.user === first.user);
  const fitted = (one: Container): Container => {
    const image = images.get(one);
    if (image === undefined) return one;
    const folders = foldersOf(one, image);
    return {
      ...one,
      ...(!isShared && { securityContext: { ...userAndGroup(image), ...one.securityContext } }),
      ...(folders.length > 0 && { volumeMounts: [...(one.volumeMounts ?? []), ...folders] }),
    };
  };
  const needsFolders = [...images].some(([one, image]) => foldersOf(one, image).length > 0);
  const lowest = Math.min(...[...images].flatMap(([one, image]) => portsOf(one, image)));
  return {
    ...pods,
    spec: {
      ...withContainers(pods, fitted),
      securityContext: {
        ...(isShared && userAndGroup(first)),
        fsGroup: group,
        // Some applications reject files whose mode changes with each mount.
        fsGroupChangePolicy: "OnRootMismatch",
        ...(lowest < firstUnprivilegedPort && {
          sysctls: [{ name: "net.ipv4.ip_unprivileged_port_start", value: String(lowest) }],
        }),
        ...securityContext,
      },
      ...(needsFolders && { volumes: [...volumes, { name: scratchVolume, emptyDir: {} }] }),
    },
  };
}

const isRoot = ({ securityContext }: Container) => securityContext?.["runAsUser"] === 0;

function saysUser(context: Readonly<Record<string, unknown>> = {}): boolean {
  return userFields.some((field) => context[field] !== undefined);
}

function neededBy(one: Container, known: KnownImages): [Container, ImageInNeedOfUser][] {
  const image =
    one.image === undefined || saysUser(one.securityContext) ? undefined : imageInNeedOfUser(one.image, known);
  return image === undefined ? [] : [[one, image]];
}

function userAndGroup({ user }: ImageInNeedOfUser): { readonly runAsUser: number; readonly runAsGroup: number } {
  const { id, group } = userOf(user);
  return { runAsUser: id, runAsGroup: group };
}

/** The directories that only root can write to, apart from those that have a volume. */
function foldersOf({ name, volumeMounts = [] }: Container, { writable = [] }: ImageInNeedOfUser) {
  return writable
    .filter((folder) => volumeMounts.every(({ mountPath }) => !`${folder}/`.startsWith(`${mountPath}/`)))
    .map((folder) => ({ name: scratchVolume, mountPath: folder, subPath: `${name}${folder}` }));
}

function portsOf({ ports = [] }: Container, { port }: ImageInNeedOfUser): number[] {
  return [...(port === undefined ? [] : [port]), ...ports.map(({ containerPort }) => containerPort)];
}
