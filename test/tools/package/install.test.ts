import { existsSync, mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it, onTestFinished, vi } from "vitest";
import { checkDestination, installPackage } from "../../../tools/package/install.ts";
import { UserRepository } from "../../support/user-repository.ts";

function app() {
  const user = new UserRepository("my shop", { "package.json": '{ "name": "shop" }' });
  vi.stubEnv("npm_config_offline", "true");
  onTestFinished(() => {
    vi.unstubAllEnvs();
    user.remove();
  });
  return { user, deploy: join(user.directory, "deploy") };
}

const build = (version: string) => (out: string) => {
  mkdirSync(out);
  writeFileSync(join(out, "package.json"), JSON.stringify({ name: "quorum", version }));
  return Promise.resolve();
};

it("installs and upgrades the package so that a colleague needs only the app's repository", async () => {
  const { user, deploy } = app();
  expect(await installPackage(deploy, build("1.0.0"))).toEqual({ archive: "quorum-1.0.0.tgz", earlier: [] });
  expect((await installPackage(deploy, build("1.1.0"))).earlier).toEqual(["quorum-1.0.0.tgz"]);
  expect(user.read("package.json")).toBe('{ "name": "shop" }');
  const version = await user.shell(`mv deploy elsewhere && cd elsewhere && rm -r node_modules quorum-1.0.0.tgz
    npm ci --silent && node -p 'require("quorum/package.json").version'`);
  expect(version.trim()).toBe("1.1.0");
}, 120_000);

it("leaves an app's CommonJS files runnable beside a new package.json", async () => {
  const { user, deploy } = app();
  user.write({ "deploy/server.js": "console.log(typeof require);" });
  await installPackage(deploy, build("1.0.0"));
  expect(await user.shell("node deploy/server.js")).toBe("function\n");
}, 120_000);

it("fails if npm leaves out development dependencies", async () => {
  const { deploy } = app();
  vi.stubEnv("NODE_ENV", "production");
  await expect(installPackage(deploy, build("1.0.0"))).rejects.toThrow("has not installed");
}, 120_000);

it("writes nothing if the build fails", async () => {
  const { deploy } = app();
  await expect(installPackage(deploy, () => Promise.reject(new Error("no build")))).rejects.toThrow("no build");
  expect(existsSync(deploy)).toBe(false);
});

it("refuses a mistyped path, a file, and a directory of the clone", () => {
  const { user, deploy } = app();
  expect(() => checkDestination("/clone", deploy)).not.toThrow();
  expect(() => checkDestination("/clone", join(deploy, "below"))).toThrow(`${deploy} is not a directory`);
  expect(() => checkDestination("/clone", join(user.directory, "package.json"))).toThrow("is not a directory");
  for (const path of [deploy, user.directory])
    expect(() => checkDestination(user.directory, path)).toThrow("is in quorum's clone");
});
