import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { partDirectory } from "../../../src/local/toolchain/parts.ts";
import { run } from "../../../src/system/run.ts";
import { supportedAnnotations } from "../../../src/plan/ingress/traefik-annotations.ts";
import { goProgram } from "../../../src/local/toolchain/programs.ts";

it("the supported annotations are those of the shipped Traefik", async () => {
  const args = ["mod", "download", "-json", "github.com/traefik/traefik/v3"];
  const { Dir } = JSON.parse(await run(goProgram(), args, { cwd: partDirectory("traefik") })) as { Dir: string };
  const file = join(Dir, "pkg/provider/kubernetes/ingress-nginx/annotations.go");
  const read = [...readFileSync(file, "utf8").matchAll(/annotation:"nginx\.ingress\.kubernetes\.io\/([\w-]+)"/g)];
  // Those are parsed, but have no effect.
  const followed = read.map(([, name = ""]) => name).filter((name) => !/modsecurity|owasp|snippet$/.test(name));
  expect(supportedAnnotations.toSorted()).toEqual(followed.toSorted());
});
