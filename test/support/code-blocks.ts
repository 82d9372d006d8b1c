import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "vitest";
import { packageRoot } from "../../src/system/paths.ts";

/** The fenced code blocks of a page, in order. Blocks in a list lose their indentation. */
export function codeBlocks(page: string): { language: string; text: string }[] {
  const blocks = readFileSync(join(packageRoot, page), "utf8").matchAll(/^( *)```(.*)\n([^]*?)^\1```/gm);
  return [...blocks].map(([, indentation = "", language = "", text = ""]) => ({
    language,
    text: text.replaceAll(new RegExp(`^${indentation}`, "gm"), ""),
  }));
}

export const blocksIn = (page: string, language: string): string[] =>
  codeBlocks(page).flatMap((block) => (block.language === language ? block.text : []));

/** The first code block of a page that contains a string. */
export function blockWith(page: string, part: string, languages = ["sh", "yaml"]): string {
  const found = codeBlocks(page).find(({ language, text }) => languages.includes(language) && text.includes(part));
  return found?.text ?? expect.fail(`${page} has no code block with "${part}"`);
}
