import { Document, isCollection, isNode } from "yaml";
import { mapSecrets } from "../../config/encrypted.ts";
import { ephemeralKey, isEphemeral } from "../../config/ephemeral.ts";
import { ownerKey, ownerNote } from "../../config/owner-note.ts";
import { parseValue } from "../../config/parse.ts";
import { sourceOfKey } from "../../config/stack-lines.ts";
import { isMapping, mapValues } from "../../plan/util/index.ts";
import { readOptions } from "../options/options.ts";
import { printJson, printLine } from "../../system/output.ts";
import { withoutSecrets } from "../../operations/records/release-secrets.ts";
import { createRun } from "../create-run.ts";

/** `npx quorum config`: prints a stack's merged settings, each with the file and line that sets it. It validates nothing. */
export function config(argv: string[]): Promise<number> {
  const options = readOptions("config", argv);
  const { stack } = createRun(options);
  const own = stack.sections();
  const sections = hidden(withoutSecrets({ ...mapValues(stack.options.source.project.defaults, parseValue), ...own }));
  const { notedOwner } = stack.options.source.project;
  const projectFile = (key?: string) => (key === ownerKey && notedOwner !== undefined ? ownerNote : "Pulumi.yaml");
  const sourceOf = (path: readonly string[]): string =>
    Object.hasOwn(own, path[0] ?? "") ? (sourceOfKey(path.join(".")) ?? derived(own)) : projectFile(path[0]);
  const values = leavesOf(sections, []).map(({ path, value }) => ({ path, value, source: sourceOf(path) }));
  if (options.json) printJson({ stack: stack.name, values });
  else {
    const document = new Document(sections);
    for (const { path, source } of values) {
      const node = document.getIn(path, true);
      if (isCollection(node)) node.flow = true;
      if (isNode(node)) node.comment = ` ${source}`;
    }
    printLine(document.toString({ lineWidth: 0 }).trimEnd());
  }
  return Promise.resolve(0);
}

/** The source of a value that is in no file. */
const derived = (sections: Readonly<Record<string, unknown>>): string =>
  isEphemeral(sections) ? ephemeralKey : "environment";

const hidden = (sections: unknown): unknown => mapSecrets(sections, "", () => "[secret]");

/** Lists are replaced as a whole, so each has one source. */
function leavesOf(value: unknown, path: readonly string[]): { path: readonly string[]; value: unknown }[] {
  if (!isMapping(value) || Object.keys(value).length === 0) return [{ path, value }];
  return Object.entries(value).flatMap(([key, item]) => leavesOf(item, [...path, key]));
}
