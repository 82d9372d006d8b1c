import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, expect, it } from "vitest";
import { resources } from "../../e2e/support/database-stack.ts";
import { ensureOfficialImages } from "../../e2e/support/official-images/build.ts";
import { inPod } from "../../e2e/support/official-images/in-pod.ts";
import { OwnStack } from "../../e2e/support/own-stack.ts";
import { type CommandResult, eventually, kubectl, quorum } from "../../e2e/support/quorum.ts";
import { temporaryDirectory } from "../../support/temporary-files.ts";

/** Databases whose passwords the user has given, as after the import of a Compose file with an env file. */
const stack = new OwnStack("given");
const unset = { secure: "unset" };
const quick = { resources, gracePeriodSeconds: 10 };
const services = {
  db: {
    image: "postgres:15",
    env: { PGDATA: "/var/lib/postgresql/data/main" },
    secrets: { env: { POSTGRES_PASSWORD: unset } },
    volumes: { data: { mountPath: "/var/lib/postgresql/data", storageGiB: 1 } },
  },
  maria: {
    image: "mariadb:10.11",
    env: { MARIADB_USER: "shop", MARIADB_DATABASE: "shop" },
    secrets: { env: { MARIADB_ROOT_PASSWORD: unset }, generated: { MARIADB_PASSWORD: "maria/password" } },
    volumes: { data: { mountPath: "/var/lib/mysql", storageGiB: 1 } },
  },
  web: {
    image: "postgres:15",
    command: ["sh", "-c", "trap exit TERM INT; sleep infinity & wait"],
    ports: [],
    probes: { command: ["true"] },
    calls: ["db"],
    secrets: { env: { DATABASE_URL: unset, SHOP_URL: unset } },
  },
};
/** A client that is only ready while it can log in. Its failure must not undo the change. */
const api = {
  ...services.web,
  probes: { command: ["sh", "-c", `psql "$DATABASE_URL" -c ''`] },
  secrets: { env: { DATABASE_URL: unset } },
};
const sections = {
  images: { ...stack.images, builds: {}, digests: "allowed" },
  security: { generatedSecrets: { maria: {} } },
  services: Object.fromEntries(
    Object.entries({ ...services, api }).map(([name, service]) => [name, { ...quick, ...service }]),
  ),
};
const [first, second, third] = ["first-pw", String.raw`second-pw/@ "$x\ä`, "third-pw"];
const url = (password: string): string => `postgres://postgres:${encodeURIComponent(password)}@db/postgres`;

async function run(
  words: readonly string[],
  env: Record<string, string> = {},
): Promise<CommandResult & { text: string }> {
  const result = await quorum([...words, ...stack.flags(sections).slice(0, 4)], env);
  const text = result.stdout + result.stderr;
  expect(text).not.toMatch(/(first|second|third)-pw/);
  return { ...result, text };
}

async function set(values: Record<string, string>, code = 0, ...flags: string[]): Promise<string> {
  const file = join(temporaryDirectory(), "values.env");
  writeFileSync(
    file,
    Object.entries(values)
      .map(([name, value]) => `${name}='${value}'\n`)
      .join(""),
  );
  const result = await run(["secret", "set", "--env-file", file, ...flags]);
  expect(result.code, result.text).toBe(code);
  return result.text;
}

const login = (address: string): Promise<string> =>
  eventually("the app's login", 30, () => inPod(stack, "web", `psql ${address} -tAc 'SELECT 1'`));
const rootLogin = (password: string): Promise<string> =>
  inPod(stack, "maria", `MYSQL_PWD=${password} mariadb -h 127.0.0.1 -u root -Ne 'SELECT 1'`);

beforeAll(() => ensureOfficialImages(["postgres", "mariadb"], console.log), 20 * 60_000);
afterAll(() => stack.down(), 5 * 60_000);

it("secret set changes the password in PostgreSQL, and names the client that has it in a URL", async () => {
  await set({ POSTGRES_PASSWORD: first, MARIADB_ROOT_PASSWORD: first, DATABASE_URL: url(first), SHOP_URL: "none" });
  await stack.up(sections);
  expect(await login('"$DATABASE_URL"')).toBe("1");
  const output = await set({ POSTGRES_PASSWORD: second });
  expect(output).toContain("npx quorum secret set services.web.secrets.env.DATABASE_URL --stack given");
  expect(await login(url(second))).toBe("1");
  await expect(inPod(stack, "web", `psql "$DATABASE_URL" -c ''`)).rejects.toThrow("password authentication failed");
  await set({ "services.web.secrets.env.DATABASE_URL": url(second) });
  await set({ "services.api.secrets.env.DATABASE_URL": url(second) });
  expect(await login('"$DATABASE_URL"')).toBe("1");
});

it("up refuses a password that the database rejects, and secret set repairs one that it has never got", async () => {
  const variable = { QUORUM_SECRET_SERVICES_DB_SECRETS_ENV_POSTGRES_PASSWORD: third };
  const { code, text } = await run(["up", "--set-secrets"], variable);
  expect([code, text]).toEqual([3, expect.stringContaining("secret set services.db.secrets.env.POSTGRES_PASSWORD")]);
  await set({ POSTGRES_PASSWORD: third, MARIADB_ROOT_PASSWORD: third }, 0, "--secret-only");
  expect(await login('"$DATABASE_URL"')).toBe("1");
  expect(await set({ POSTGRES_PASSWORD: third })).toMatch(
    /has the new password[^]*still in service web and service api/,
  );
  expect(await login(url(third))).toBe("1");
  await expect(inPod(stack, "web", `psql "$DATABASE_URL" -c ''`)).rejects.toThrow("password authentication failed");
});

it("root of MariaDB is repaired with the password that it has", async () => {
  expect(await set({ MARIADB_ROOT_PASSWORD: third }, 3)).toContain("first set that one");
  await set({ MARIADB_ROOT_PASSWORD: first });
  await set({ MARIADB_ROOT_PASSWORD: third });
  expect(await rootLogin(third)).toBe("1");
  await expect(rootLogin(first)).rejects.toThrow("Access denied");
});

it("secret rotate names a client with a copy, and a stopped database keeps its stored password", async () => {
  const generated = await inPod(stack, "maria", "printenv MARIADB_PASSWORD");
  await set({ SHOP_URL: `mysql://shop:${generated}@maria/shop` }, 0, "--stage");
  const { code, text } = await run(["secret", "rotate", "maria"]);
  expect([code, text]).toEqual([0, expect.stringContaining("secret set services.web.secrets.env.SHOP_URL")]);
  await kubectl(["scale", "deployment/db", "-n", stack.apps, "--replicas=0"]);
  await kubectl(["wait", "pods", "-l", "app=db", "-n", stack.apps, "--for=delete", "--timeout=60s"]);
  expect(await set({ POSTGRES_PASSWORD: first }, 3)).toContain("so nothing was stored");
});
