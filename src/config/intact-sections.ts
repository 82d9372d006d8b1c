import { attempt, parseYaml, withUnixLines } from "../plan/util/index.ts";

/** The keys that select a stack's cluster or identify it, and those that no release stores: Pulumi's own, and those of other programs. */
const neededKey =
  /^\s*["']?(quorum:(controlPlane|owner|extends|ephemeral)\b|(?!quorum:)[\w-]+:[\w-]+["']?:(\s|$))|^ {0,2}(controlPlane|owner|extends|ephemeral|environment|secretsprovider|encryptedkey|encryptionsalt)\b/m;

/**
 * The text of a stack file without the sections that are not valid YAML.
 *
 * @returns the text unchanged if such a section has a key that nothing else can replace
 */
export function intactSections(written: string): string {
  const text = withUnixLines(written);
  const [, indentation] = /^config:.*\n(?: *(?:#.*)?\n)*( +)[\w"']/m.exec(text) ?? [];
  if (indentation === undefined) return written;
  let intact = "";
  // Each section is parsed with those before it, as it may refer to their anchors.
  for (const section of text.split(new RegExp(`^(?= {0,${indentation.length}}[\\w"'])`, "m"))) {
    if (attempt(() => parseYaml(intact + section, "the stack file")) !== undefined) intact += section;
    else if (neededKey.test(section)) return written;
  }
  return intact;
}
