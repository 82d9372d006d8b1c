import { readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { packageRoot } from "../../src/system/paths.ts";
import { referencePage } from "../../tools/docs/component-reference.ts";
import { type Api, type Member, readApi } from "../../tools/docs/component-types.ts";
import { temporaryWorkspace } from "../support/temporary-files.ts";
import { undocumentedMembers } from "./undocumented-members.ts";

/** The paths of the arguments that must be given, at any depth, and that have a property. */
function requiredArguments({ types }: Api, property: "takesUndefined" | "takesEmpty"): string[] {
  const below = (path: string, members: readonly Member[]): string[] =>
    members.flatMap((member) => [
      ...(!member.isOptional && member[property] ? [`${path}.${member.name}`] : []),
      ...below(`${path}.${member.name}`, member.members),
    ]);
  return types.flatMap(({ name, isComponent, members }) => (isComponent ? [] : below(name, members))).sort();
}

describe("the package's components", () => {
  const api = readApi(packageRoot);

  it("document every type and member", () => {
    expect(undocumentedMembers(api), "write a docstring for each, then run npm run docs").toEqual([]);
  });

  it("need no explicit undefined", () => {
    expect(requiredArguments(api, "takesUndefined"), "make each optional").toEqual([]);
  });

  it("only require a list or a mapping that is the point of its object", () => {
    expect(requiredArguments(api, "takesEmpty"), "make it optional if an empty one makes sense").toEqual([
      "AppImagesArgs.builds",
      // An output of components, which programs only pass on.
      "ConnectablePods.ports",
      "ConnectionsArgs.workloads",
      "CriticalPodsArgs.namespaces",
      "EncryptionSettings.resources",
      "GatewayArgs.listeners",
      "GeneratedSecret.keys",
      "GeneratedSecretsArgs.secrets",
      "HostServiceArgs.addresses",
      "IssuerArgs.audiences",
      "KubeadmControlPlaneArgs.hosts",
      "Listener.tls.certificateRefs",
      "MountArgs.source",
      "PullSecretArgs.credentials",
      "ScrapeDiscoveryArgs.namespaces.names",
      "ScrapeJobArgs.static_configs.targets",
      "SecretCopiesArgs.copies",
      "SecretCopiesArgs.copies.secrets",
      "ServiceIngressArgs.certificates.hosts",
      "ServiceIngressArgs.hostname",
    ]);
  });

  it("export no type that none of them names", () => {
    const named = api.types.flatMap((type) => type.named);
    const unused = api.types.filter(({ name, isComponent }) => !isComponent && !named.includes(name));
    expect(unused.map(({ name }) => name)).toEqual([]);
  });

  it("are named by the manual if they are deprecated", () => {
    const page = readFileSync(join(packageRoot, "docs/reference/library.md"), "utf8");
    const [, sentence = ""] = /## Deprecated components\n\n([^.]*)/.exec(page) ?? [];
    expect(sentence.match(/(?<=`)\w+(?=`)/g)).toEqual(api.deprecated.toSorted());
  });
});

describe("the component reference", () => {
  const disk = `type Size = 1 | 2;
export interface Label {
  /** Shown to users. */
  readonly text: string;
}
interface Common {
  /** Of each volume. */
  readonly sizes: readonly Size[];
  readonly omitted: Old;
}
export interface DiskArgs extends Omit<Common, "omitted"> {
  readonly label?: Label | undefined;
  /** @default 1 */
  readonly count: number | undefined;
  /** Size GiB. */
  readonly sizeGiB?: Common["sizes"];
}
/** A disk. */
export class Disk { constructor(name: string, args: DiskArgs) {} }
export class Old { constructor(name: string, args: Common) {} }`;
  const apiWith = (names: string): Api =>
    readApi(
      temporaryWorkspace({
        "components/index.ts": `export { Disk, ${names},\n/** @deprecated */\nOld } from "./storage/disk.ts";`,
        "components/storage/disk.ts": disk,
      }).root,
    );

  it("lists inherited arguments, spells out private aliases, and omits what is deprecated", () => {
    const page = referencePage(apiWith("type DiskArgs, type Label"));
    expect(page).toContain("### Disk\n\nA disk.\n\nArguments: [DiskArgs](#diskargs).");
    expect(page).toContain("- `sizes`: `readonly (1 | 2)[]`. Of each volume.");
    expect(page).toContain("- `sizeGiB?`: `readonly (1 | 2)[]`.");
    expect(page).toContain("#### Label");
    expect(page).not.toMatch(/Old|Common|omitted/);
  });

  it("fails if it would name a type that it does not describe", () => {
    expect(() => referencePage(apiWith("type DiskArgs"))).toThrow(/lacks types.*\nDiskArgs names Label$/);
  });

  it("finds missing docstrings and placeholders; a default or the repeated name is no documentation", () => {
    const api = apiWith("type DiskArgs, type Label");
    expect(undocumentedMembers(api)).toEqual(["DiskArgs.label", "DiskArgs.count", "DiskArgs.sizeGiB", "Label"]);
    expect(requiredArguments(api, "takesUndefined")).toEqual(["DiskArgs.count"]);
    expect(requiredArguments(api, "takesEmpty")).toEqual(["DiskArgs.sizes"]);
  });
});
