import { type Config, parseConfig } from "../../../src/config/parse.ts";
import { workspace } from "../../../src/engine/stack-file/load-stack.ts";
import { readUnavailable } from "../../../src/local/unavailable-images.ts";
import { stackSections } from "../../support/stack-sections.ts";

/** Stack dev as deployed on this machine: without components whose image is not available. */
export function localDevConfig(): Config {
  const sections = stackSections("dev");
  return parseConfig({
    ...sections,
    images: { ...sections["images"], unavailable: readUnavailable(workspace, "dev") },
  });
}

/** Why stack dev skips a component on this machine, from its output `skipped`, which is also logged; undefined if it has the component. */
export function skipReason(part: string): string | undefined {
  const reason = localDevConfig().skipped.find(({ name }) => name === part)?.reason;
  if (reason !== undefined) console.log(`the story of ${part} is skipped: ${reason}`);
  return reason;
}
