import { globSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { imageCatalog } from "../../../src/config/catalog.ts";
import { imagesIn } from "../../../src/operations/images/stack-digests.ts";
import { stackText } from "../../../src/import/stack/stack-file-text.ts";
import { packageRoot } from "../../../src/system/paths.ts";
import { publicImages } from "../../import/public-images.ts";
import { temporaryDirectory } from "../../support/temporary-files.ts";

interface Manager {
  readonly managerFilePatterns: readonly [string];
  readonly matchStrings: readonly [string];
}

const {
  customManagers: [{ managerFilePatterns, matchStrings }, ofCatalog],
} = JSON.parse(readFileSync(join(packageRoot, "renovate.json"), "utf8")) as { customManagers: [Manager, Manager] };

/** Renovate itself does not run here: its patterns are JavaScript's regular expressions, as far as RE2 has them. */
function expectAllImages(file: string): number {
  const matches = [...readFileSync(file, "utf8").matchAll(new RegExp(matchStrings[0], "g"))];
  const found = matches.map(({ groups: { depName, currentValue, currentDigest } = {} }) => ({
    tagged: `${depName}:${currentValue}`,
    digest: currentDigest,
  }));
  expect(found, file).toEqual(imagesIn(file).map(({ tagged, digest }) => ({ tagged, digest })));
  return found.length;
}

it("Renovate reads stack files, and no other file", () => {
  const pattern = new RegExp(managerFilePatterns[0].slice(1, -1));
  const files = [
    "Pulumi.yaml",
    "Pulumi.prod.yaml",
    "deploy/Pulumi.eu.prod.yaml",
    "cluster.prod.yaml",
    "data/images.yaml",
  ];
  expect(files.filter((file) => pattern.test(file))).toEqual(["Pulumi.prod.yaml", "deploy/Pulumi.eu.prod.yaml"]);
});

it("its pattern uses only syntax that RE2 supports", () => expect(matchStrings[0]).not.toMatch(/\(\?<?[=!]|\\[1-9k]/));

it("it finds the third-party images of the examples, and no built one", () => {
  const files = globSync(["Pulumi.{dev,kind,mesh,prod}.yaml", "test/import/stacks/*.yaml"], { cwd: packageRoot });
  const counts = files.map((file) => expectAllImages(join(packageRoot, file)));
  expect(Math.max(...counts)).toBeGreaterThan(2);
});

it.each(["", `@sha256:${"a".repeat(64)}`])(
  "it finds every public image as new writes it, with the digest %j",
  (digest) => {
    const images = [...publicImages().keys(), "registry.example.com:5000/team/app:1.2"].map((image) => image + digest);
    const services = images.map((image, index) => [
      `s${index}`,
      index % 2 === 0 ? { image } : { port: 80, image, env: {} },
    ]);
    const file = join(temporaryDirectory(), "Pulumi.shop.yaml");
    writeFileSync(file, stackText([], { services: Object.fromEntries(services) }));
    expect(expectAllImages(file)).toBe(images.length);
  },
);

it("it finds every image of the catalog", () => {
  expect("data/images.yaml").toMatch(new RegExp(ofCatalog.managerFilePatterns[0].slice(1, -1)));
  const text = readFileSync(join(packageRoot, "data/images.yaml"), "utf8");
  const found = [...text.matchAll(new RegExp(ofCatalog.matchStrings[0], "g"))];
  expect(found.map(({ groups = {} }) => `${groups["depName"]}:${groups["currentValue"]}`)).toEqual(
    Object.values(imageCatalog()).map(({ image, tag }) => `${image}:${tag}`),
  );
});
