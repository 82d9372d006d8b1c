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
  const images = new Map(all.flatMap((item) => neededBy(item, known)));
  const [first] = images.values();
  if (first === undefined || setsUser(securityContext) || all.some(isRoot)) return pods;

  const { group } = userOf(first.user);
  const isShared = all.every((item) => images.get(item)?.user === first.user);
  const fitted = (item: Container): Container => {
    const image = images.get(item);
    if (image === undefined) return item;
    const directories = directoriesOf(item, image);
    return {
      ...item,
      ...(!isShared && { securityContext: { ...userAndGroup(image), ...item.securityContext } }),
      ...(directories.length > 0 && { volumeMounts: [...(item.volumeMounts ?? []), ...directories] }),
    };
  };
  const needsDirectories = [...images].some(([item, image]) => directoriesOf(item, image).length > 0);
  const lowest = Math.min(...[...images].flatMap(([item, image]) => portsOf(item, image)));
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
      ...(needsDirectories && { volumes: [...volumes, { name: scratchVolume, emptyDir: {} }] }),
    },
  };
}

const isRoot = ({ securityContext }: Container) => securityContext?.["runAsUser"] === 0;

function setsUser(context: Readonly<Record<string, unknown>> = {}): boolean {
  return userFields.some((field) => context[field] !== undefined);
}

function neededBy(item: Container, known: KnownImages): [Container, ImageInNeedOfUser][] {
  const image =
    item.image === undefined || setsUser(item.securityContext) ? undefined : imageInNeedOfUser(item.image, known);
  return image === undefined ? [] : [[item, image]];
}

function userAndGroup({ user }: ImageInNeedOfUser): { readonly runAsUser: number; readonly runAsGroup: number } {
  const { id, group } = userOf(user);
  return { runAsUser: id, runAsGroup: group };
}

/** The directories that only root can write to, apart from those that have a volume. */
function directoriesOf({ name, volumeMounts = [] }: Container, { writable = [] }: ImageInNeedOfUser) {
  return writable
    .filter((directory) => volumeMounts.every(({ mountPath }) => !`${directory}/`.startsWith(`${mountPath}/`)))
    .map((directory) => ({ name: scratchVolume, mountPath: directory, subPath: `${name}${directory}` }));
}

function portsOf({ ports = [] }: Container, { port }: ImageInNeedOfUser): number[] {
  return [...(port === undefined ? [] : [port]), ...ports.map(({ containerPort }) => containerPort)];
}
