import { isTypedMap, stringsOf, type Typed } from "../compose/compose-file.ts";
import { isNamed, type Mount } from "../compose/mounts.ts";
import type { DockerVolumes } from "./docker-volumes.ts";

/** A mount with its source as declared in Compose's `volumes`: a host directory, a network share, or an existing volume. */
export function withDeclared(mount: Mount, volumes: Typed | undefined, docker: DockerVolumes): Mount {
  const { source } = mount;
  const declared = isTypedMap(volumes) && source !== undefined ? volumes[source] : undefined;
  if (source === undefined || !isNamed(source)) return mount;
  if (!isTypedMap(declared)) return ofDocker(mount, `${docker.project}_${source}`, docker);
  const { external, driver_opts: driver } = declared;
  const [name = source] = stringsOf(declared["name"] ?? (isTypedMap(external) ? external["name"] : undefined));
  if (external !== undefined && external !== "false") return { ...mount, elsewhere: { docker: name } };
  const [type = "", options = "", device = ""] = ["type", "o", "device"].map(
    (key) => stringsOf(isTypedMap(driver) ? driver[key] : undefined)[0],
  );
  const words = options.split(",");
  const readOnly = mount.readOnly || words.includes("ro");
  if (type === "tmpfs") return { ...mount, isTmpfs: true };
  if (words.some((word) => /^r?bind$/.test(word)) && device !== "") return { ...mount, source: device, readOnly };
  if (/^nfs4?$/.test(type)) {
    const [host = "", path = ""] = device.split(/:(?=\/)/);
    const server = words.find((word) => word.startsWith("addr="))?.slice("addr=".length) ?? host;
    const nfsOptions = words.filter((word) => !/^(addr=.*|r[ow]|)$/.test(word));
    if (server !== "" && path !== "") return { ...mount, nfs: { server, path }, nfsOptions, readOnly };
  }
  if (device !== "") return { ...mount, elsewhere: { share: device }, readOnly };
  return ofDocker(mount, declared["name"] === undefined ? `${docker.project}_${source}` : name, docker);
}

/** A volume of Compose, with the files that Docker has in it on this machine. */
const ofDocker = (mount: Mount, name: string, { volumes }: DockerVolumes): Mount =>
  volumes.has(name) ? { ...mount, elsewhere: { docker: name } } : mount;
