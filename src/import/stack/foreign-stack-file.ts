import { isMap, isScalar } from "yaml";
import { sectionPrefix, withPrefixes } from "../../config/stack-keys.ts";
import { readTextFile } from "../../config/text-file.ts";
import { attempt, isMapping, parseYaml, parseYamlDocument } from "../../plan/util/index.ts";

/** Whether a stack file exists without any key of quorum, as after `pulumi stack init` and `pulumi config set aws:region`. */
export function isForeignStackFile(file: string): boolean {
  const document = attempt(() => parseYaml(readTextFile(file), file) ?? {});
  const config = isMapping(document) ? (document["config"] ?? {}) : undefined;
  return isMapping(config) && !Object.keys(withPrefixes(config)).some((key) => key.startsWith(`${sectionPrefix}:`));
}

/** The text of a new stack file with all that such a file has. `config` comes last, so that sections can be appended. */
export function withForeignKeys(text: string, file: string): string {
  const document = parseYamlDocument(readTextFile(file), file);
  const config = document.get("config");
  if (isMap(config) && config.items.length > 0) config.flow = false;
  else document.set("config", document.createNode(null));
  const isConfig = ({ key }: { readonly key: unknown }): number =>
    Number((isScalar(key) ? key.value : key) === "config");
  if (isMap(document.contents)) {
    document.contents.flow = false;
    document.contents.items.sort((a, b) => isConfig(a) - isConfig(b));
  }
  return text.replace(/^config:\n/m, () => document.toString({ lineWidth: 0, nullStr: "" }));
}
