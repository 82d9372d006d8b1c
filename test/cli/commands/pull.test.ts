import { chmodSync, lstatSync, readFileSync, statSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, it, onTestFinished, vi } from "vitest";
import { pinTags, previewPins } from "../../../src/operations/images/pin-tags.ts";
import { pull } from "../../../src/cli/commands/pull.ts";
import { readOptions } from "../../../src/cli/options/options.ts";
import { loadStack } from "../../../src/engine/stack-file/load-stack.ts";
import { FakeRegistry, user } from "../../support/fake-registry.ts";
import { freePort } from "../../support/free-port.ts";
import { temporaryDirectory } from "../../support/temporary-files.ts";
import { createRun } from "../../../src/cli/create-run.ts";

let hub: FakeRegistry;
let file: string;
beforeEach(async () => {
  hub = await FakeRegistry.start({ signIn: "basic" });
  file = join(temporaryDirectory(), "stack.yaml");
});
afterEach(() => {
  hub.stop();
  vi.restoreAllMocks();
});

const old = `@sha256:${"a".repeat(64)}`;
const short = (digest: string) => digest.slice(7, 19);

function stackText(services: string, { edition = 2, images = "" } = {}): string {
  return `config:
  quorum:edition: ${edition}
  quorum:platform: shared
  quorum:controlPlane: { mode: existing, context: none }
  quorum:images: { registry: localhost:5001, pull: { "${hub.host}": ${JSON.stringify(user)} }${images} }
  quorum:services:${services}
`;
}

describe("pull", () => {
  async function run(): Promise<string> {
    let output = "";
    vi.spyOn(process.stdout, "write").mockImplementation((line) => Boolean((output += String(line))));
    expect(await pull(["--config-file", file])).toBe(0);
    return output;
  }

  it("pins each third-party image to the latest digest, and changes nothing else", async () => {
    const [web = "", cache = "", same = ""] = ["web", "cache", "same"].map((name) => hub.image(name, "1", [name]));
    const text = (ofWeb: string, ofCache: string) =>
      stackText(`
    web: { image: ${hub.host}/web:1${ofWeb}, env: { image: "${hub.host}/web:1" } } # public
    cache:
      image: "${hub.host}/cache:1${ofCache}"
    same: { image: ${hub.host}/same:1@${same} }
    gone: { image: ${hub.host}/gone:1${old} }`);
    writeFileSync(file, text(old, ""));
    expect((await run()).split("\n")).toEqual([
      `no digest was read for ${hub.host}/gone:1: ${hub.host} does not have the tag`,
      `${hub.host}/web:1: aaaaaaaaaaaa → ${short(web)}`,
      `${hub.host}/cache:1: no digest → ${short(cache)}`,
      `${file} has 2 new digests; npx quorum preview --stack dev shows the changes`,
      "",
    ]);
    expect(readFileSync(file, "utf8")).toBe(text(`@${web}`, `@${cache}`));
  });

  /** Every way to write an image, and every place where `image` is not one. */
  const spellings = (pin: string, escaped = `"${hub.host}/\\x77eb:1"`) => {
    const [image, other] = [`${hub.host}/web:1${pin}`, `"${hub.host}/web:1"`];
    const named = ["env", "args", "labels", "annotations", "services", "image"].map(
      (name) => `\n    ${name}: { image: ${image}, env: { image: ${other} } } # é😀`,
    );
    return `${stackText(`${named.join("")}
    first: { env: { WORKER_IMAGE: &worker '${image}' }, image: *worker }
    merged: { <<: { image: ${image} }, config: { image: ${other} } }
    escaped: { image: ${pin === "" ? escaped : `"${image}"`} }
    folded:
      image: >-
        ${image}
      pod: { initContainers: [{ name: setup, image: ${image} }], nodeSelector: { image: "a" } }`)}  other:settings: { image: ${other} }\n`;
  };
  const utf16 = (text: string) => Buffer.from(`\uFEFF${text}`, "utf16le");

  it.each<[string, (text: string) => Buffer]>([
    ["LF", (text) => Buffer.from(text)],
    ["CRLF", (text) => Buffer.from(text.replaceAll("\n", "\r\n"))],
    ["mixed line endings", (text) => Buffer.from(text.replaceAll("}\n", "}\r\n"))],
    ["a byte-order mark", (text) => Buffer.from(`\uFEFF${text}`)],
    ["UTF-16", (text) => utf16(text.replaceAll("\n", "\r\n"))],
    ["big-endian UTF-16", (text) => utf16(text).swap16()],
  ])("pins every image of a file with %s, as up does, and keeps all other bytes", async (_, encode) => {
    const digest = hub.image("web", "1", ["a"]);
    for (const pin of [run, () => pinTags(createRun(readOptions("up", ["--config-file", file]), () => undefined))]) {
      writeFileSync(file, encode(spellings("")));
      await pin();
      expect(readFileSync(file).toString("latin1")).toBe(encode(spellings(`@${digest}`)).toString("latin1"));
    }
  });

  it("keeps the file's mode, and a link to it", async () => {
    const digest = hub.image("web", "1", ["a"]);
    writeFileSync(`${file}.real`, stackText(` { web: { image: "${hub.host}/web:1" } }`));
    chmodSync(`${file}.real`, 0o600);
    symlinkSync(`${file}.real`, file);
    await run();
    expect(readFileSync(`${file}.real`, "utf8")).toContain(digest);
    expect([lstatSync(file).isSymbolicLink(), statSync(file).mode & 0o777]).toEqual([true, 0o600]);
  });

  it("names an image that it cannot write, as up does", async () => {
    hub.image("web", "1", ["a"]);
    writeFileSync(file, stackText(` '{ "web": { "image": "${hub.host}/web:1" } }'`));
    const line =
      "no digest can be written for quorum:services.web.image: not a plain value of the stack file; set it where it is defined";
    expect(await run()).toBe(`${line}\n${file} is unchanged\n`);
    const log = vi.fn();
    await pinTags(createRun(readOptions("up", ["--config-file", file]), log));
    expect(log.mock.calls).toEqual([[line]]);
  });

  it("says which images it has not checked", async () => {
    writeFileSync(
      file,
      `${stackText(` { web: { image: "${hub.host}/web${old}" } }`)}  quorum:charts: { a: { chart: a } }\n`,
    );
    expect(await run()).toBe(
      `the images in the files of quorum:manifests and quorum:charts are not checked\n${file} has no image with a tag\n`,
    );
  });

  it("reports digests as the latest only if it has read them", async () => {
    writeFileSync(file, stackText(` { web: { image: "${hub.host}/web:1${old}" } }`));
    expect(await run()).toContain(`${file} is unchanged`);
    writeFileSync(file, stackText(` { web: { image: "${hub.host}/web:1@${hub.image("web", "1", ["a"])}" } }`));
    expect(await run()).toBe(`${file} has the latest digests\n`);
  });
});

describe("a tag without a digest", () => {
  async function run(step: typeof pinTags | typeof previewPins = pinTags, ...more: string[]): Promise<string[]> {
    const output: string[] = [];
    await step(createRun(readOptions("up", ["--config-file", file, ...more]), (line) => output.push(line)));
    return output;
  }
  const services = (digest = "") => `
    web: { image: ${hub.host}/web:1${digest} }
    worker: { like: web }
    pinned: { image: ${hub.host}/web:1${old} }`;

  it("is pinned by up once, so that a moved tag changes no later plan", async () => {
    const digest = hub.image("web", "1", ["first"]);
    writeFileSync(file, stackText(services()));
    expect(await run()).toEqual([
      `pinned ${hub.host}/web:1 to ${short(digest)} in stack.yaml; commit it; for newer images: npx quorum pull --stack dev`,
    ]);
    hub.image("web", "1", ["second"]);
    const asked = hub.asked.length;
    expect(await run()).toEqual([]);
    expect(hub.asked).toHaveLength(asked);
    expect(readFileSync(file, "utf8")).toBe(stackText(services(`@${digest}`)));
    expect(loadStack("dev", { configFile: file }).services["worker"]?.image).toBe(`${hub.host}/web:1@${digest}`);
  });

  it("is unchanged in edition 1, with targets, and in a preview, which announces it", async () => {
    hub.image("web", "1", ["first"]);
    const first = stackText(services(), { edition: 1 });
    writeFileSync(file, first);
    expect([await run(), await run(previewPins), hub.asked, readFileSync(file, "utf8")]).toEqual([[], [], [], first]);
    writeFileSync(file, stackText(services()));
    expect(await run(pinTags, "--target", "Deployment/pinned")).toEqual([]);
    expect(await run(previewPins)).toEqual([`up first adds the digest of ${hub.host}/web:1 to stack.yaml`]);
    expect(readFileSync(file, "utf8")).toBe(stackText(services()));
  });

  it("is previewed as up will pin it, also in a stack that requires digests", async () => {
    hub.image("web", "1", ["first"]);
    const withVariable = `${services()}\n    other: { like: web, env: { image: "${hub.host}/web:1" } }`;
    writeFileSync(file, stackText(withVariable, { images: ", digests: required" }));
    const given = createRun(readOptions("preview", ["--config-file", file]), () => undefined);
    expect(() => given.stack.config()).toThrow("requires a digest");
    const previewed = (await previewPins(given)).stack.config().services;
    expect(previewed).toEqual((await pinTags(given)).stack.config().services);
  });

  it("is unchanged if its registry is unreachable", async () => {
    const host = `127.0.0.1:${await freePort()}`;
    const text = stackText(` { a: { image: "${host}/a:1" }, b: { image: "${host}/b:1" } }`);
    writeFileSync(file, text);
    expect(await run()).toEqual([
      expect.stringContaining(`no digest was read for ${host}/a:1, ${host}/b:1: ${host} cannot be reached`),
    ]);
    expect(readFileSync(file, "utf8")).toBe(text);
  });

  it("gets the digest of the mirror's copy, else that of its own registry", async () => {
    const mirror = await FakeRegistry.start();
    onTestFinished(() => mirror.stop());
    const [copied, missing] = [mirror.image("a", "1", ["copy"]), hub.image("b", "1", ["b"])];
    hub.image("a", "1", ["moved"]);
    const text = (a = "", b = "") =>
      stackText(` { a: { image: "${hub.host}/a:1${a}" }, b: { image: "${hub.host}/b:1${b}" } }`, {
        images: `, mirror: "${mirror.host}"`,
      });
    writeFileSync(file, text());
    await run();
    expect(readFileSync(file, "utf8")).toBe(text(`@${copied}`, `@${missing}`));
  });
});
