import { expect, test } from "vitest";
import { hasPassword } from "../../../src/operations/secrets/password-clients.ts";

test.each<[string, string, string, boolean]>([
  ["DB_PASSWORD", "postgres", "postgres", true],
  ["URL", "postgres://shop:postgres@db/shop", "postgres", true],
  ["URL", "postgres://shop:a%2fb%20%C3%A4@db/shop", "a/b ä", true],
  ["URL", "jdbc:postgresql://db/shop?password=a+b&user=shop", "a b", true],
  ["DSN", "shop:100%@tcp(db)/shop", "100%", true],
  ["DSN", "Host=db;Password=shop;", "shop", true],
  ["settings", 'database:\n  password: "shop"\n', "shop", true],
  ["pgpass", "db:5432:*:shop:a-long-random-password", "a-long-random-password", true],
  ["POSTGRES_USER", "postgres", "postgres", false],
  ["URL", "postgres://postgres:other@db/postgres", "postgres", false],
  ["URL", "postgres://shop:postgres2@db/shop", "postgres", false],
])("whether %s = %j has the password %j", (name, text, password, expected) => {
  expect(hasPassword({ key: `services.web.secrets.env.${name}`, text, isSecret: true }, password)).toBe(expected);
});
