import { readFileSync } from "node:fs";
import { join } from "node:path";
import { parse, parseAllDocuments, stringify } from "yaml";
import { mergeLayers } from "../../../src/config/extends.ts";
import { clusterRecordSchema } from "../../../src/config/schema/cluster-record.ts";
import { isMapping, mapOf, mapValues, valueAt } from "../../../src/plan/util/index.ts";

type Mapping = Readonly<Record<string, unknown>>;

/** An example of a stack file. */
export interface Example {
  /** Its page and line. */
  readonly location: string;
  /** example.yaml, and the file that it extends. */
  readonly files: Readonly<Record<string, string>>;
  /** The merged sections of these files. */
  readonly sections: Mapping;
  /** What it is made of, in order: the names of its bases, and the sections of the examples that it builds on and of its own block. */
  readonly steps: readonly (string | Mapping)[];
}

export const bases = parse(readFileSync(join(import.meta.dirname, "bases.yaml"), "utf8")) as Record<string, Mapping>;

const anyHas = (entries: unknown, ...keys: string[]): boolean =>
  Object.values(mapOf(entries)).some((entry) => keys.some((key) => key in mapOf(entry)));

/** How to recognize each kind of YAML that is no stack file. */
const otherFormats: Readonly<Record<string, (value: Mapping) => boolean>> = {
  "a Kubernetes object": (value) => "apiVersion" in value && "kind" in value,
  "a Compose file": (value) => anyHas(value["services"], "image", "build"),
  "a GitHub workflow": (value) => anyHas(value["jobs"], "steps", "uses"),
  "a GitLab pipeline": (value) => anyHas(value, "script"),
  "Pulumi.yaml": (value) => "name" in value && "runtime" in value,
  "Prometheus rules": (value) => valueAt(value, ["groups", "0", "rules"]) !== undefined,
  "Grype's settings": (value) => valueAt(value, ["ignore", "0", "vulnerability"]) !== undefined,
  "a secrets file": (value) => Object.keys(value).every((key) => /^quorum:\w+\./.test(key)),
  "a cluster record": (value) => clusterRecordSchema.safeParse(value).success,
};

/** Values that pages may abbreviate. */
const abbreviations: Readonly<Record<string, string>> = {
  "secure: …": "secure: unset",
  "sha256:…": `sha256:${"c".repeat(64)}`,
  "age1…": "age1ql3z7hjy54pw3hyww5ayyfg7zqgvc7w3j2elw8zmrj2kg5sfn9aqmcac8p",
  "AAAAC3Nz…": `AAAAC3NzaC1lZDI1NTE5AAAAI${"A".repeat(43)}`,
};

const fence = /^([ >]*)(`{3,}|~{3,}) *(\w*).*\n([^]*?)^\1\2/gm;
const indent = (text: string): string => text.replaceAll(/^(?=.)/gm, "  ");

/** A page's examples of stack files, and the problems of blocks that cannot be read or recognized. */
export function examplesOf(page: string, markdown: string): { examples: Example[]; problems: string[] } {
  const examples: Example[] = [];
  const problems: string[] = [];
  for (const { 1: margin = "", 3: language = "", 4: body = "", index } of markdown.matchAll(fence)) {
    const before = markdown.slice(0, index);
    const location = `${page}:${before.split("\n").length}`;
    const words = /<!-- example: (.*) -->[\s>]*$/.exec(before)?.[1]?.split(" ") ?? [];
    const text = body.replaceAll(new RegExp(`^.{0,${margin.length}}`, "gm"), "");
    try {
      if (/^ya?ml$/i.test(language)) {
        if (words.length > 0 || !isOtherFormat(text)) examples.push({ location, ...compose(text, words, examples) });
      } else if (/^(config|quorum:\w+):\s/.test(text)) throw new Error("the language of a stack file must be yaml");
    } catch (error) {
      problems.push(`${location}: ${(error as Error).message}`);
    }
  }
  return { examples, problems };
}

function isOtherFormat(text: string): boolean {
  return parseAllDocuments(text).every((document) => {
    const value: unknown = document.toJS();
    if (document.errors.length > 0 || !isMapping(value)) return false;
    if (Object.keys(value).some((key) => /^quorum:\w+$/.test(key))) return false;
    return Object.values(otherFormats).some((matches) => matches(value));
  });
}

/** The block below `config`. It stays text, as quorum also checks how values are spelled. */
function asStackFile(block: string, path: string | undefined): string {
  const text = Object.entries(abbreviations).reduce((all, [short, full]) => all.replaceAll(short, full), block);
  if (path !== undefined)
    return `config.quorum:${path}`.split(".").reduceRight((inner, key) => `${key}:\n${indent(inner)}`, text);
  const value = mapOf(parse(text));
  const hasSections = (map: unknown): boolean => Object.keys(mapOf(map)).some((key) => key.startsWith("quorum:"));
  if (hasSections(value["config"])) return text;
  if (hasSections(value)) return `config:\n${indent(text)}`;
  throw new Error(`the block is neither a stack file nor ${Object.keys(otherFormats).join(", ")}`);
}

function compose(block: string, words: readonly string[], earlier: readonly Example[]): Omit<Example, "location"> {
  const at = words.find((word) => word.startsWith("at="));
  const text = asStackFile(block, at?.slice("at=".length));
  const own = (parse(text) as { config: Mapping }).config;
  const isWhole = "quorum:extends" in own || (/^config:/m.test(block) && "quorum:controlPlane" in own);
  if (isWhole && words.length === 0) return { files: { "example.yaml": text }, sections: own, steps: [own] };

  const related: Readonly<Record<string, Example | undefined>> = { first: earlier[0], previous: earlier.at(-1) };
  const known: Mapping = { ...bases, ...mapValues(related, (example: Example | undefined) => example?.sections) };
  const names = words.filter((word) => word !== at);
  const layers = ["minimal", ...names].map((name) => {
    if (known[name] === undefined) throw new Error(`there is no base or example "${name}" to build on`);
    return known[name];
  });
  // The modes of the control plane have different keys, so a layer that names one replaces the section.
  const reset = (layer: unknown): Mapping =>
    valueAt(layer, ["quorum:controlPlane", "mode"]) === undefined ? {} : { "quorum:controlPlane": null };
  const base = mergeLayers([...layers.flatMap((layer) => [reset(layer), layer]), reset(own)]);
  // The monitoring is most of the time of a render.
  const isMonitored = /quorum:monitoring|monitoring\/|"(scrape|canary|kiali)"/.test(
    JSON.stringify([layers.slice(1), own]),
  );
  const rendered = isMonitored ? base : { ...base, "quorum:monitoring": { prometheus: { enabled: false } } };
  return {
    files: {
      "example.yaml": text.replace(/^config:.*\n/m, "$&  quorum:extends: example-base.yaml\n"),
      "example-base.yaml": stringify({ config: rendered }, { compat: "yaml-1.1" }),
    },
    sections: mergeLayers([base, own]),
    steps: [...names.flatMap((name) => related[name]?.steps ?? name), own],
  };
}
