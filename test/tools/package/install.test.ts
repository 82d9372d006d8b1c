import { existsSync, mkdirSync, realpathSync, symlinkSync, writeFileSync } from "node:fs";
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
  expect(() => checkDestination(import.meta.dirname, deploy)).not.toThrow();
  expect(() => checkDestination(import.meta.dirname, join(deploy, "below"))).toThrow(`${deploy} is not a directory`);
  expect(() => checkDestination(import.meta.dirname, join(user.directory, "package.json"))).toThrow(
    "is not a directory",
  );
  for (const path of [deploy, user.directory])
    expect(() => checkDestination(user.directory, path)).toThrow("is in quorum's clone");
});

it("builds at a real path, which the bundler needs, if TMPDIR and the target are links", async () => {
  const { user, deploy } = app();
  await user.shell("mkdir '../my tmp' && ln -s 'my tmp' ../tmp && ln -s 'my shop' ../link");
  vi.stubEnv("TMPDIR", join(user.directory, "../tmp"));
  await installPackage(join(user.directory, "../link/deploy"), async (out) => {
    await build("1.0.0")(out);
    expect(out).toBe(realpathSync(out));
  });
  expect(existsSync(join(deploy, "node_modules/quorum"))).toBe(true);
  expect(user.read("deploy/package.json")).toContain('"file:quorum-1.0.0.tgz"');
}, 120_000);

it("follows links to tell whether a directory is in the clone", () => {
  const { user, deploy } = app();
  const [link, outside] = [join(user.directory, "../link"), join(user.directory, "outside")];
  symlinkSync(user.directory, link);
  symlinkSync("..", outside);
  expect(() => checkDestination(link, deploy)).toThrow("is in quorum's clone");
  for (const path of [join(link, "deploy"), join(user.directory, "..deploy")])
    expect(() => checkDestination(user.directory, path)).toThrow("is in quorum's clone");
  expect(() => checkDestination(user.directory, join(outside, "deploy"))).not.toThrow();
});
