import { gunzipSync, zstdDecompressSync } from "node:zlib";
import { tarEntries } from "../../oci/tar-entries.ts";
import { remembered } from "./remembered.ts";
import { type Component, npmSbom, type Sbom } from "./npm-sbom.ts";
import type { Descriptor, Repository } from "../../oci/repository.ts";

/** CycloneDX's media type. */
export const sbomType = "application/vnd.cyclonedx+json";

/** A Debian package, as dpkg records it. */
export interface DebianPackage {
  readonly name: string;
  readonly version: string;
  readonly architecture: string;
  /** The source package, if its name differs: Debian's advisories refer to source packages. */
  readonly source?: string | undefined;
}

/** The contents of an image's layers other than npm packages. */
export interface SystemParts {
  readonly debian: readonly DebianPackage[];
  /** Version of Node in the image; undefined if it has none. */
  readonly node: string | undefined;
  /** Name and version of the distribution, such as debian 12; undefined if they are unknown. */
  readonly distribution: Distribution | undefined;
}

interface Distribution {
  readonly id: string;
  readonly version: string;
}

/** An image's SBOM: the npm packages of its build's lock file, and the underlying system. */
export async function createSbom(
  image: { readonly repository: Repository; readonly name: string; readonly subject: Descriptor },
  context: string,
): Promise<Sbom> {
  const [npm, system] = [await npmSbom(context), await systemParts(image.repository, image.subject.digest)];
  const { subject, name } = image;
  return mergeSbom(npm, system, { name, digest: subject.digest });
}

export function mergeSbom(
  npm: Sbom,
  { debian, node, distribution }: SystemParts,
  image: { readonly name: string; readonly digest: string },
): Sbom {
  const app = npm.metadata.component;
  const component: Component = {
    type: "container",
    name: image.name,
    version: image.digest,
    "bom-ref": "image",
    hashes: [{ alg: "SHA-256", content: image.digest.replace("sha256:", "") }],
  };
  const system = debian.map((item): Component => {
    const purl = debianPurl(item, distribution);
    return { type: "library", name: item.name, version: item.version, purl, "bom-ref": purl };
  });
  return {
    ...npm,
    metadata: { ...npm.metadata, component },
    components: [
      ...(app === undefined ? [] : [app]),
      ...npm.components,
      ...(node === undefined ? [] : [nodeComponent(node)]),
      ...(distribution === undefined ? [] : [systemComponent(distribution)]),
      ...system,
    ],
  };
}

/** Syft's purl format: scanners look up advisories by distribution release and source package. */
function debianPurl({ name, version, architecture, source }: DebianPackage, distribution?: Distribution): string {
  const { id, version: release } = distribution ?? { id: "debian", version: "" };
  const qualifiers = [
    `arch=${architecture}`,
    ...(release === "" ? [] : [`distro=${id}-${release}`]),
    ...(source === undefined ? [] : [`upstream=${encodeURIComponent(source)}`]),
  ];
  return `pkg:deb/${id}/${encodeURIComponent(name)}@${encodeURIComponent(version)}?${qualifiers.join("&")}`;
}

/** Without this component, some scanners look up nothing. */
const systemComponent = ({ id, version }: Distribution): Component => ({
  type: "operating-system",
  name: id,
  version,
  "bom-ref": `os:${id}-${version}`,
});

/** Syft's format: scanners use the CPE to look up a binary that no package manager installed. */
function nodeComponent(version: string): Component {
  const purl = `pkg:generic/node@${version}`;
  const cpe = `cpe:2.3:a:nodejs:node.js:${version}:*:*:*:*:*:*:*`;
  return { type: "application", name: "node", version, cpe, purl, "bom-ref": purl };
}

const databases = /^var\/lib\/dpkg\/status(\.d\/[^/.]+)?$/;
/** Files with the distribution's name: the one in /etc may be a link to the other. */
const releaseFiles = ["usr/lib/os-release", "etc/os-release"];
/** Path in the official Node images. Debian's Node is listed among the Debian packages. */
const nodeProgram = "usr/local/bin/node";

/** The system contents of an image's layers; a file in a later layer overrides earlier ones. */
export async function systemParts(repository: Repository, digest: string): Promise<SystemParts> {
  const found = await repository.manifest(digest);
  if (found === undefined) throw new Error(`${digest} is not in the registry; push the image first`);
  const inner = found.manifest.manifests?.find(({ platform }) => platform?.os === "linux");
  if (inner !== undefined) return systemParts(repository, inner.digest);
  const layers: LayerParts[] = [];
  for (const { digest: layer } of found.manifest.layers ?? [])
    layers.push(await remembered("layer", layer, async () => partsOfLayer(await repository.blob(layer))));
  const files = new Map(layers.flatMap((layer) => Object.entries(layer.files)));
  const packages = [...files].flatMap(([path, text]) => (databases.test(path) ? readDpkgStatus(text) : []));
  const release = releaseFiles.map((path) => files.get(path)).find((text) => text !== undefined);
  const debian = packages.sort((a, b) => a.name.localeCompare(b.name) || a.version.localeCompare(b.version));
  return {
    debian,
    node: layers.findLast(({ node }) => node !== undefined)?.node,
    distribution: release === undefined ? undefined : readRelease(release),
  };
}

function readRelease(text: string): Distribution | undefined {
  const field = (name: string) => new RegExp(`^${name}=["']?([^"'\\n]*)`, "m").exec(text)?.[1];
  const [id, version] = [field("ID"), field("VERSION_ID")];
  return id === undefined || version === undefined ? undefined : { id, version };
}

interface LayerParts {
  /** Contents of dpkg's and the system's metadata files, by path. */
  readonly files: Readonly<Record<string, string>>;
  readonly node?: string | undefined;
}

async function partsOfLayer(bytes: Buffer): Promise<LayerParts> {
  const magic = bytes.toString("hex", 0, 4);
  const tar = magic.startsWith("1f8b") ? gunzipSync(bytes) : magic === "28b52ffd" ? zstdDecompressSync(bytes) : bytes;
  const found: Record<string, string> = {};
  let node: string | undefined;
  const read = (offset: number, size: number) => Promise.resolve(tar.subarray(offset, offset + size));
  for await (const { name, isFile, offset, size } of tarEntries(read)) {
    if (!isFile) continue;
    if (name === nodeProgram) node = versionInNode(await read(offset, size));
    else if (databases.test(name) || releaseFiles.includes(name)) found[name] = (await read(offset, size)).toString();
  }
  return { files: found, node };
}

/** The version string in the binary, `node.js/v24.21.0`: not every image has a variable or a label with it. */
function versionInNode(program: Buffer): string | undefined {
  const name = "node.js/v";
  const at = program.indexOf(name);
  const text = at === -1 ? "" : program.toString("latin1", at + name.length, at + name.length + 20);
  return /^\d+\.\d+\.\d+/.exec(text)?.[0];
}

/** Installed packages of dpkg's database: one paragraph for each. */
export function readDpkgStatus(text: string): DebianPackage[] {
  return text.split(/\n\n+/).flatMap((paragraph) => {
    const field = (name: string) => new RegExp(`^${name}: *(.*)$`, "m").exec(paragraph)?.[1];
    const [name, version, status] = [field("Package"), field("Version"), field("Status")];
    // Distroless images keep no status: what is listed there is installed.
    const installed = status === undefined || status.endsWith(" installed");
    if (name === undefined || version === undefined || !installed) return [];
    // Includes a version if that differs: `gcc-12 (12.2.0-14)`.
    const source = field("Source")?.replace(/ \((.+)\)$/, "@$1");
    return [{ name, version, architecture: field("Architecture") ?? "all", source }];
  });
}
