import { expect, it } from "vitest";
import { fullName, parseImage } from "../../../src/plan/images/parse-image.ts";

const digest = `sha256:${"a".repeat(64)}`;

it.each([
  ["postgres", "docker.io/library/postgres"],
  ["postgres:18", "docker.io/library/postgres:18"],
  [`postgres:18@${digest}`, `docker.io/library/postgres:18@${digest}`],
  [`postgres@${digest}`, `docker.io/library/postgres@${digest}`],
  ["fluent/fluent-bit:4.0", "docker.io/fluent/fluent-bit:4.0"],
  ["docker.io/redis:8", "docker.io/library/redis:8"],
  ["index.docker.io/library/redis:8", "docker.io/library/redis:8"],
  ["ghcr.io/example/orders:1.4.0", "ghcr.io/example/orders:1.4.0"],
  ["localhost/app:1", "localhost/app:1"],
  ["localhost:5000/a__b/c--d.e:1", "localhost:5000/a__b/c--d.e:1"],
  ["registry:5000/app", "registry:5000/app"],
  ["[::1]:5000/app:1", "[::1]:5000/app:1"],
  ["localhost:5000", "docker.io/library/localhost:5000"],
  ["registry/app:1", "docker.io/registry/app:1"],
])("%s is %s", (text, expected) => {
  const parsed = parseImage(text);
  expect(parsed && fullName(parsed)).toBe(expected);
});

it("splits a name into its parts", () => {
  const parts = { registry: "localhost:5000", repository: "team/app", tag: "1", digest };
  expect(parseImage(`localhost:5000/team/app:1@${digest}`)).toEqual(parts);
  expect(parseImage("app")).toEqual({ registry: "docker.io", repository: "library/app" });
});

it.each([
  "",
  ":1",
  "/app",
  "app/",
  "app:",
  "app:1:2",
  "App:1",
  "a b:1",
  "a..b:1",
  "a___b:1",
  "-a:1",
  "https://example.com/app:1",
  "localhost:5000/",
  "example.com:port/app:1",
  `app@${digest}0`,
  "app@sha256:abc",
  "app@sha256:",
  `app:${"1".repeat(129)}`,
])("%j is not an image name", (text) => expect(parseImage(text)).toBeUndefined());
