import { isMap, isScalar } from "yaml";
import { Stack } from "../../engine/stack-file/load-stack.ts";
import { mapOf, parseYamlDocument } from "../../plan/util/index.ts";

const section = "quorum:controlPlane";

/** The stack as if its file had this `firstHost`; undefined if the file leaves the whole section to a base. */
export function withFirstHost(stack: Stack, firstHost: string): Stack | undefined {
  const { source } = stack.options;
  const text = setFirstHost(source.text, source.file, firstHost);
  const values = { ...source.values, [section]: { ...mapOf(source.values[section]), firstHost } };
  return text === undefined ? undefined : new Stack({ ...stack.options, source: { ...source, text, values } });
}

/** Sets the key in the text of a stack file, and leaves its comments and its layout as they are. */
export function setFirstHost(written: string, file: string, name: string): string | undefined {
  const text = written.replaceAll("\r\n", "\n");
  const document = parseYamlDocument(text, file);
  const settings = document.getIn(["config", section]) ?? document.getIn(["config", "controlPlane"]);
  if (!isMap(settings)) return undefined;
  const present: unknown = settings.get("firstHost", true);
  const node = present ?? settings.items[0]?.key;
  if (!isScalar(node) || !node.range) return undefined;
  const [start, end] = node.range;
  const separator = settings.flow === true ? ", " : text.slice(text.lastIndexOf("\n", start), start);
  const rest =
    present === undefined ? `firstHost: "${name}"${separator}${text.slice(start)}` : `"${name}"${text.slice(end)}`;
  return (text.slice(0, start) + rest).replaceAll("\n", text === written ? "\n" : "\r\n");
}
