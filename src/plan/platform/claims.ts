import { type NamespaceRole, namespaceRoleOf, type SecuredPods } from "../calls/index.ts";
import type { ClasslessClaims } from "../cluster/index.ts";
import {
  type PartName,
  type PartSettings,
  partsWithVolume,
  type Replicated,
  rows,
  settingsOf,
  titleOf,
} from "../catalog/index.ts";
import { scaleOf, type ScaleSettings, sharedClaimOf } from "../services/index.ts";
import type { ServiceKeys, Slice } from "../../config/schema/slice.ts";

/** Settings of a stack that decide which PersistentVolumeClaims it has. */
interface ClaimSources {
  readonly namespaces: Readonly<Record<NamespaceRole, string>>;
  readonly services: Readonly<
    Record<string, SecuredPods & ScaleSettings & Slice<ServiceKeys, "volumes?.*.className?" | "volumes?.*.claimName?">>
  >;
  readonly monitoring: PartSettings<Replicated>;
}

/** The claims of services and components that have no class of their own, as `namespace/name`. */
export function classlessClaims({ namespaces, services, monitoring }: ClaimSources): ClasslessClaims[] {
  const ofServices = Object.entries(services).map(([name, service]) => {
    const volumes = Object.entries(service.volumes ?? {}).filter(([, { className }]) => className === undefined);
    const names = volumes.flatMap(
      ([volume, item]) =>
        sharedClaimOf(name, service.kind, volume, item) ?? ofPods(volume, name, scaleOf(service)?.minReplicas),
    );
    return { owner: name, claims: names.map((claim) => `${namespaces[namespaceRoleOf(service)]}/${claim}`) };
  });
  const ofParts = partsWithVolume(monitoring).map((name) => {
    const { replicas } = settingsOf<Replicated, PartName>(name, monitoring);
    const names = ofPods("data", rows[name].service ?? rows[name].pods?.app ?? name, replicas);
    return { owner: titleOf(name), claims: names.map((claim) => `${namespaces.monitoring}/${claim}`) };
  });
  return [...ofServices, ...ofParts];
}

function ofPods(volume: string, statefulSet: string, replicas = 1): string[] {
  return Array.from({ length: replicas }, (_, ordinal) => `${volume}-${statefulSet}-${ordinal}`);
}
