import type * as k8s from "@pulumi/kubernetes";
import type * as pulumi from "@pulumi/pulumi";
import { planResources, podVolumeName, type ResourceSettings } from "../../src/plan/services/index.ts";
import { containerResources } from "../platform/container-resources.ts";
import { derive } from "../platform/derive.ts";
import { podOfUser, restrictedContainer } from "../platform/restricted.ts";
import type { WorkloadArgs } from "./args.ts";
import type { WorkloadFiles } from "./workload-files.ts";

type Volume = k8s.types.input.core.v1.Volume;

/** Settings that services and jobs share for their process. */
export type ProcessArgs = Pick<
  WorkloadArgs,
  "command" | "args" | "envFrom" | "volumes" | "mounts" | "writable" | "tmp" | "user" | "podSecurity" | "searches"
> & {
  readonly resources?: pulumi.Input<ResourceSettings>;
  /** Security context of the container. @default what Pod Security `restricted` admits */
  readonly rights?: k8s.types.input.core.v1.SecurityContext | undefined;
};

interface ProcessVolumes {
  readonly folders: WorkloadFiles["folders"];
  /** Volumes of the pod that are backed by its own claims. */
  readonly claimed: readonly Volume[];
  /** Whether a controller adds a volume for each claim, with the claim's name. @default false */
  readonly fromTemplates?: boolean;
}

/** Volume of all writable directories except for /tmp. */
const scratchVolume = "writable";

/** Fields of a pod that determine its process and the volumes that it can use. */
export function processOf(
  args: ProcessArgs,
  { folders, claimed, fromTemplates = false }: ProcessVolumes,
): Required<Pick<k8s.types.input.core.v1.PodSpec, "volumes">> & {
  readonly securityContext: k8s.types.input.core.v1.PodSecurityContext;
  /** Additional fields of the pod. */
  readonly pod: Pick<k8s.types.input.core.v1.PodSpec, "hostUsers" | "dnsConfig">;
  readonly container: Omit<k8s.types.input.core.v1.Container, "name">;
} {
  const { command, args: words, envFrom = [], volumes = {}, mounts = {}, writable = [], resources = {} } = args;
  const { podSecurity, searches = [] } = args;
  const { securityContext, ...users } = podOfUser(args.user, podSecurity);
  const scratch = writable.filter((directory) => directory !== "/" && directory !== "/tmp");
  const sizeLimit = derive(resources, (known: ResourceSettings) => `${planResources(known).ephemeralMiB}Mi`);
  const mounted = (
    name: string,
    { mountPath, readOnly = false }: { mountPath: string; readOnly?: boolean | undefined },
  ) => ({
    name,
    mountPath,
    ...(readOnly && { readOnly }),
  });
  return {
    pod: {
      ...users,
      ...(searches.length > 0 && { dnsConfig: { searches: [...searches] } }),
    },
    securityContext: {
      ...securityContext,
      // Changes the owner of a large volume only if it differs, instead of at each start.
      ...(Object.keys(volumes).length > 0 && { fsGroupChangePolicy: "OnRootMismatch" }),
    },
    container: {
      imagePullPolicy: "IfNotPresent",
      ...(command !== undefined && { command: [...command] }),
      ...(words !== undefined && { args: [...words] }),
      ...(envFrom.length > 0 && { envFrom: [...envFrom] }),
      // The last log lines of a crash are stored in the pod's status, where they persist longer than the log.
      terminationMessagePolicy: "FallbackToLogsOnError",
      resources: derive(resources, containerResources),
      securityContext: {
        ...(args.rights ?? restrictedContainer),
        readOnlyRootFilesystem: !writable.includes("/"),
      },
      volumeMounts: [
        ...(args.tmp === "image" ? [] : [{ name: "tmp", mountPath: "/tmp" }]),
        ...scratch.map((directory) => ({ name: scratchVolume, mountPath: directory, subPath: directory.slice(1) })),
        ...folders.map(({ mountPath, subPath, volume }) => ({
          name: volume.name,
          mountPath,
          ...(subPath !== undefined && { subPath }),
          readOnly: true,
        })),
        ...Object.entries(volumes).map(([name, item]) =>
          mounted(fromTemplates && item.claimName === undefined ? name : podVolumeName(name), item),
        ),
        ...Object.entries(mounts).map(([name, item]) => mounted(podVolumeName(name), item)),
      ],
    },
    volumes: [
      ...(args.tmp === "image" ? [] : [{ name: "tmp", emptyDir: { sizeLimit } }]),
      ...(scratch.length > 0 ? [{ name: scratchVolume, emptyDir: { sizeLimit } }] : []),
      // Several files of one volume are mounted separately.
      ...new Map(folders.map(({ volume }) => [volume.name, volume])).values(),
      ...claimed,
      ...Object.entries(mounts).map(([name, { source }]) => ({ name: podVolumeName(name), ...source })),
    ],
  };
}
