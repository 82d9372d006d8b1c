import { join } from "node:path/posix";
import { readComposeFile } from "../../../src/cli/new/compose/compose-file.ts";
import { translateCompose } from "../../../src/cli/new/translate.ts";

/**
 * Translates a Compose file whose project has these files, for production, where built code gets no `outbound`. Returns its services and remarks, except the remarks that
 * most apps get.
 */
export function translateText(text: string, texts: Readonly<Record<string, string>> = {}) {
  const all = new Map(Object.entries(texts).map(([path, one]) => [join(path), one]));
  const files = {
    text: (path: string) => all.get(join(path)),
    names: (path: string) => {
      const directory = join(path, "/");
      const inside = [...all.keys()].filter((file) => file.startsWith(directory));
      return inside.length === 0
        ? undefined
        : [...new Set(inside.map((file) => file.slice(directory.length).split("/")[0] ?? ""))];
    },
  };
  const { sections, remarks, ...others } = translateCompose(readComposeFile(text, "compose.yaml"), files, {
    stack: "prod",
  });
  const [services, jobs] = [sections["services"], sections["jobs"]].map((one) => (one ?? {}) as Record<string, object>);
  return {
    services,
    jobs,
    remarks: remarks
      .map((remark) => remark.text)
      .filter((one) => !/^(unlike in (Compose|Docker)|no port is known|in Docker .* a random port)/.test(one)),
    ...others,
  };
}

/** Those of a service that is built from the user's code. */
export const resources = { memoryMiB: 128, memoryLimitMiB: 4096 };
