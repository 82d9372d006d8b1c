import { istioRepository } from "../../components/mesh/istio-charts.ts";
import { readOptions } from "../../src/cli/options/options.ts";
import { maintainerCommands } from "../command-table.ts";
import { printLine } from "../../src/system/output.ts";
import { imageCatalog } from "../../src/config/catalog.ts";
import {
  istioRelease,
  parts,
  partVersion,
  publishedFiles,
  type ToolchainPartName,
} from "../../src/local/toolchain/index.ts";
import { parseReference } from "../../src/oci/reference.ts";
import { Repository } from "../../src/oci/repository.ts";
import {
  containerdArchive,
  containerdSite,
  runcChecksums,
  runcFile,
  runcSite,
} from "../../src/plan/control-plane/steps/index.ts";
import { certManagerChart, metallbChart } from "../../src/plan/enums/index.ts";
import { harborChart } from "../../src/plan/platform/index.ts";
import { parseYaml, valueAt } from "../../src/plan/util/index.ts";
import { reasonOf, sendRequest } from "../../src/system/http.ts";

const architectures = ["amd64", "arm64"];

/** Something that quorum downloads, with a check that returns what is wrong with it. */
export interface Pin {
  readonly name: string;
  readonly problem: () => Promise<string | undefined>;
}

export function imagePin(name: string, required: readonly string[] = architectures): Pin {
  const { registry, repository, tag } = parseReference(name);
  const problem = async () => {
    const found = await new Repository(registry, repository).manifest(tag);
    if (found === undefined) return "does not exist";
    // An image without an index has one platform, which is taken to be amd64.
    const has = found.manifest.manifests?.map(({ platform }) => platform?.architecture) ?? ["amd64"];
    const missing = required.filter((architecture) => !has.includes(architecture));
    return missing.length === 0 ? undefined : `has no image for ${missing.join(", ")}`;
  };
  return { name, problem };
}

export function filePin(url: string): Pin {
  const problem = async () => {
    const { ok, status } = await sendRequest(url, { method: "HEAD" });
    return ok ? undefined : `answers ${status}`;
  };
  return { name: url, problem };
}

export function chartPin({ name, version, repository }: Record<"name" | "version" | "repository", string>): Pin {
  const problem = async () => {
    const response = await sendRequest(`${repository}/index.yaml`);
    if (!response.ok) return `its repository answers ${response.status}`;
    const entries = valueAt(parseYaml(await response.text(), "index.yaml"), ["entries", name]);
    const has = Array.isArray(entries) && entries.some((entry) => valueAt(entry, ["version"]) === version);
    return has ? undefined : "does not exist";
  };
  return { name: `${repository}/${name} ${version}`, problem };
}

/** The programs that users of macOS and Windows get; hosts are Linux. */
const clients = [
  ["kubernetes", "kubectl"],
  ["helm", "helm"],
] as const;

export function allPins(): Pin[] {
  const files = architectures.flatMap((arch) => {
    const of = (name: ToolchainPartName, programs: readonly string[], os: string) =>
      publishedFiles(name, partVersion(name, false), programs, { os, arch }) ?? [];
    return [
      ...(Object.keys(parts) as ToolchainPartName[]).flatMap((name) =>
        of(name, Object.keys(parts[name].binaries), "linux"),
      ),
      ...["darwin", "windows"].flatMap((os) => clients.flatMap(([name, program]) => of(name, [program], os))),
      {
        url: `${containerdSite}/${containerdArchive(arch)}`,
        checksums: `${containerdSite}/${containerdArchive(arch)}.sha256sum`,
      },
      { url: `${runcSite}/${runcFile(arch)}`, checksums: `${runcSite}/${runcChecksums}` },
    ];
  });
  const istio = ["base", "istiod", "cni", "gateway"].map((name) => ({
    name,
    version: istioRelease,
    repository: istioRepository,
  }));
  const certManager = { ...certManagerChart, version: imageCatalog()["cert-manager-controller"]?.tag ?? "" };
  return [
    // Harbor 2.14 is published for amd64 only.
    ...Object.entries(imageCatalog()).map(([name, { image, tag }]) =>
      imagePin(`${image}:${tag}`, name.startsWith("harbor-") ? ["amd64"] : architectures),
    ),
    ...[...istio, harborChart, metallbChart, certManager].map(chartPin),
    ...[...new Set(files.flatMap(({ url, checksums }) => [url, checksums]))].map(filePin),
  ];
}

/** One line for each pin that cannot be had. */
export async function pinProblems(all: readonly Pin[]): Promise<string[]> {
  const lines: string[] = [];
  for (const { name, problem } of all) {
    const text = await problem().catch(reasonOf);
    if (text !== undefined) lines.push(`${name}: ${text}`);
  }
  return lines;
}

/** `npm run pins`: asks the publishers for every pinned image, chart and download. */
export async function pins(argv: string[]): Promise<number> {
  readOptions("pins", argv, maintainerCommands.pins);
  const all = allPins();
  const problems = await pinProblems(all);
  for (const line of problems) printLine(line);
  printLine(`${all.length - problems.length} of ${all.length} pins exist`);
  return problems.length === 0 ? 0 : 1;
}
