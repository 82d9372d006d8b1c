import { readFileSync } from "node:fs";
import { join, posix } from "node:path";
import { parse } from "yaml";
import { anchorOf } from "./anchor.ts";
import { isSame, type Key, keyOf, type Mapping, mappingsOf } from "./configuration-keys.ts";
import type { JsonSchema } from "./stack-schema.ts";

/** Every file in this directory is generated. */
export const pagesDirectory = "docs/reference/configuration";

/** An entry of configuration-pages.yaml. */
interface PageSource {
  /** @default the name of its only section */
  readonly title?: string;
  /** @default the section that is named like the page */
  readonly sections?: readonly string[];
  /** The page that describes the keys which both have. */
  readonly sharesWith?: string;
  /** What the example builds on in test/docs/examples.test.ts. */
  readonly base?: string;
  readonly example: string;
  /** What the example does. */
  readonly result: string;
}

/** A mapping with its heading on a page. */
interface Part {
  readonly mapping: Mapping;
  /** Its whole path, such as `quorum:services.NAME.autoscale`. */
  readonly path: string;
  readonly heading: string;
  readonly depth: number;
}

interface Page extends PageSource {
  readonly name: string;
  readonly schemas: readonly (readonly [section: string, schema: JsonSchema])[];
  readonly parts: readonly Part[];
}

/**
 * The reference of stack files, by path: the index, and a page for each section.
 *
 * @throws if a section has no page
 */
export function configurationPages(schema: JsonSchema): Record<string, string> {
  const { properties = {}, required = [] } = schema.properties?.["config"] ?? {};
  const pages = readPages(properties);
  const described = pages.flatMap(({ schemas }) => schemas.map(([section]) => section));
  const missing = Object.keys(properties).find((section) => !described.includes(section));
  if (missing !== undefined) throw new Error(`${missing} has no page; add one to tools/docs/configuration-pages.yaml`);
  const texts: (readonly [string, string])[] = [
    [`${pagesDirectory}.md`, indexText(pages, required)],
    ...pages.map((page) => [`${pagesDirectory}/${page.name}.md`, pageText(page, pages)] as const),
  ];
  return Object.fromEntries(texts.map(([path, text]) => [path, withRelativeLinks(text, path)]));
}

function readPages(sections: Readonly<Record<string, JsonSchema>>): Page[] {
  const text = readFileSync(join(import.meta.dirname, "configuration-pages.yaml"), "utf8");
  return Object.entries(parse(text) as Record<string, PageSource>).map(([name, source]) => {
    const schemas = (source.sections ?? [name]).map((section) => {
      const schema = sections[`quorum:${section}`];
      if (schema === undefined) throw new Error(`configuration-pages.yaml names ${section}, which is no section`);
      return [`quorum:${section}`, schema] as const;
    });
    const parts = schemas.flatMap(([section, schema]) => partsOf(mappingsOf(schema), section, 0));
    return { ...source, name, schemas, parts };
  });
}

function partsOf(mappings: readonly Mapping[], parent: string, depth: number): Part[] {
  return mappings.flatMap((mapping, index) => {
    const path = parent + mapping.suffix;
    // A section that can also be a plain value shares its page with others.
    const isPlain = mapping.suffix === "" && mapping.hasOtherForms === true;
    const subject = depth === 0 && !isPlain ? "Keys" : `\`${path.replace(/^quorum:\w+(\.NAME)?\./, "")}\``;
    const heading = mapping.variant === undefined ? subject : `${subject} with \`${mapping.variant}\``;
    const later = mappings.slice(index + 1).flatMap(({ keys }) => keys);
    const below = mapping.keys.flatMap((key) => {
      // A key that has other fields in a later variant needs a heading of its own.
      const differs = later.some((other) => other.name === key.name && !isSame(other.mappings, key.mappings));
      const suffix = differs ? ` with \`${mapping.variant ?? ""}\`` : "";
      return partsOf(key.mappings, `${path}.${key.name}`, depth + 1).map((part) => ({
        ...part,
        heading: part.heading + suffix,
      }));
    });
    return [{ mapping, path, heading, depth }, ...below];
  });
}

function indexText(pages: readonly Page[], required: readonly string[]): string {
  const rows = pages.flatMap(({ name, schemas }) =>
    schemas.map(([section, { description = "" }]) => {
      const summary = description.replace(/(; see|\. See|:) \[docs.*/, ".");
      return `| [\`${section}\`](configuration/${name}.md) | ${required.includes(section) ? "Required. " : ""}${summary} |`;
    }),
  );
  return `# Stack file reference

A stack file, \`Pulumi.<stack>.yaml\`, has these sections below \`config:\`. The page of each section has an example and all of its keys.

| section | description |
| --- | --- |
${rows.join("\n")}

## Notation

- \`NAME\` is a name that you choose, and \`[]\` is each item of a list.
- A key is optional unless it is marked as required. A range, such as 1 to 1000, is one of integers and includes both ends.
- A DNS label has lower-case letters, digits and hyphens. It starts with a letter, and does not end with a hyphen.
- A string can be a [secret](docs/apps/secrets.md), \`{ secure: unset }\`. Names, addresses, numbers and enumerated values cannot.

## Complete keys in an editor

Editors with a YAML language server complete and validate stack files with \`stack.schema.json\`, to which the first line of each stack file
refers. \`npm run docs\` generates that file and these pages from the schema that quorum itself validates with.
`;
}

function pageText(page: Page, pages: readonly Page[]): string {
  const [section = "", schema = {}] = page.schemas[0] ?? [];
  const other = pages.find(({ name }) => name === page.sharesWith);
  const values = page.schemas.map(([name, value]) => `- \`${name}\`${escape(keyOf(name, value).text)}`);
  const blocks = [
    "<!-- Generated by npm run docs from src/config/schema and tools/docs/configuration-pages.yaml. -->",
    ...(page.title === undefined ? [`# ${section}`, schema.description ?? ""] : [`# ${page.title}`]),
    ...(page.base === undefined ? [] : [`<!-- example: ${page.base} -->`]),
    `\`\`\`yaml\n${page.example}\`\`\``,
    page.result.trim(),
    ...(page.title === undefined ? [] : ["## Keys", values.join("\n")]),
    ...page.parts
      .filter((part) => homeOf(part.mapping, page, other).part === part)
      .map((part) => partText(part, page, other)),
    "The [index](../configuration.md) lists the other sections, and explains the notation.",
  ];
  return `${blocks.join("\n\n")}\n`;
}

/** Equal mappings are described once: on the other page if it has one, and there where the path is shortest. */
function homeOf(mapping: Mapping, page: Page, other?: Page): { readonly part: Part; readonly link: string } {
  for (const home of other === undefined ? [page] : [other, page]) {
    const [part] = home.parts.filter((each) => isSame(each.mapping, mapping)).sort((a, b) => a.depth - b.depth);
    if (part !== undefined)
      return { part, link: `${home === page ? "" : `${home.name}.md`}#${anchorOf(part.heading)}` };
  }
  throw new Error(`the mapping is not one of the page ${page.name}`);
}

function partText(part: Part, page: Page, other: Page | undefined): string {
  const { mapping, heading, depth } = part;
  const twin = other?.parts.find((each) => each.heading === heading);
  const shared = mapping.keys.filter((key) => twin?.mapping.keys.some((each) => isSame(each, key)));
  const linksOf = (key: Key): string[] => key.mappings.map((inner) => homeOf(inner, page, other).link);
  const nameOf = (key: Key): string =>
    key.mappings.length > 0 ? `[\`${key.name}\`](${linksOf(key)[0]})` : `\`${key.name}\``;
  const paths = page.parts.filter((each) => isSame(each.mapping, mapping)).map(({ path }) => `\`${path}\``);
  const condition = mapping.hasOtherForms === true ? ", if the value is a mapping" : "";
  const own = mapping.keys.filter((key) => !shared.includes(key)).map((key) => `- ${nameOf(key)}${escape(key.text)}`);
  const blocks = [
    `${depth > 1 ? "###" : "##"} ${heading}`,
    `In ${[...new Set(paths)].join(", ")}${condition}:`,
    own.join("\n"),
  ];
  if (other !== undefined && twin !== undefined && shared.length > 0) {
    const { link } = homeOf(twin.mapping, page, other);
    blocks.push(`These keys are the same as [for ${other.name}](${link}): ${shared.map(nameOf).join(", ")}.`);
  }
  return blocks.filter((block) => block !== "").join("\n\n");
}

/** Outside code, Markdown would read `<name>` as HTML and `*` as emphasis. */
const escape = (text: string): string =>
  text.replaceAll(/(`[^`]*`)|[<*]/g, (found, span?: string) => span ?? `\\${found}`);

/** Descriptions link to pages by their paths in the package. */
const withRelativeLinks = (text: string, page: string): string =>
  text.replaceAll(/(?<=\]\()docs\/[^)]+/g, (target) => posix.relative(posix.dirname(page), target));
