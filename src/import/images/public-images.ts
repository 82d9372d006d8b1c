import { readFileSync } from "node:fs";
import { join } from "node:path";
import { nameInTable } from "../../plan/images/index.ts";
import { parseYaml } from "../../plan/util/index.ts";
import { packageRoot } from "../../system/paths.ts";

/** Values that `new` writes into the stack file for a public image: data/public-images.yaml. */
export interface PublicImage {
  /** `1000:0`, `any`, or `root`. Undefined if only the image's configuration specifies it. */
  readonly user?: string;
  readonly port?: number;
  /** Variables that set another port. */
  readonly portFrom?: readonly string[];
  /** Variable that keeps it at its port. */
  readonly portVariable?: string;
  readonly data?: readonly string[];
  readonly writable?: readonly string[];
  readonly memoryMiB?: number;
  /** The longest password that it accepts. */
  readonly passwordLength?: number;
  /** Variables with the passwords of a database, which can be generated. */
  readonly passwords?: readonly string[];
  /** Whether it only has clients inside the app. */
  readonly internal?: boolean;
  /** File capabilities of its program. */
  readonly capabilities?: readonly string[];
  readonly tmp?: "image";
  /** Ports on the internet that it needs for its purpose, such as `443` or `53/UDP`. */
  readonly outbound?: readonly (number | string)[];
  /** False if no port is open at all times. */
  readonly probes?: false;
}

let found: Readonly<Record<string, PublicImage>> | undefined;

function rows(): [name: string, row: PublicImage][] {
  const file = join(packageRoot, "data/public-images.yaml");
  found ??= parseYaml(readFileSync(file, "utf8"), file) as Readonly<Record<string, PublicImage>>;
  return Object.entries(found);
}

/** Projects publish the same image in several registries. */
const withoutRegistry = (name: string) => name.replace(/^[^/]*\.[^/]*\/(?=.*\/)/, "");

export function publicImageFacts(image: string | undefined): PublicImage {
  // These variants have another user, which their configuration names.
  if (image === undefined || /rootless|non-root/.test(image)) return {};
  const name = nameInTable(image);
  const [, row = {}] =
    rows().find(([item]) => item === name) ??
    rows().find(([item]) => withoutRegistry(item) === withoutRegistry(name)) ??
    [];
  return row;
}
