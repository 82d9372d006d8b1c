/**
 * Finds terms that are not standard in Kubernetes.
 *
 *   npx node tools/wording/check.ts                 fails with the places of all banned terms
 *   npx node tools/wording/check.ts --list [WORD]   lists the places of all terms of words.tsv, or of the rows that contain WORD
 */
import { findOccurrences, words, type Occurrence } from "./occurrences.ts";

const show = ({ file, line, kind, found, word, text }: Occurrence) =>
  console.log(`${file}:${line} ${kind} "${found}": write ${word.term}\n    ${text.slice(0, 160)}`);

const [option, searched = ""] = process.argv.slice(2);
if (option === "--list") {
  findOccurrences(words.filter(({ pattern }) => pattern.includes(searched))).forEach(show);
} else {
  const locations = findOccurrences(words.filter(({ isBanned }) => isBanned));
  locations.forEach(show);
  if (locations.length > 0) process.exitCode = 1;
}
