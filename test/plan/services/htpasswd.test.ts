import { compareSync } from "bcryptjs";
import { describe, expect, it } from "vitest";
import { htpasswd } from "../../../src/plan/services/htpasswd.ts";

const linesOf = (text: string) => text.trimEnd().split("\n");
const hashOf = (line = "") => line.slice(line.indexOf(":") + 1);

describe("an htpasswd file", () => {
  it("has a line per user, whose hash matches only that password", () => {
    const [anna, bob] = linesOf(htpasswd("apps/shop", { bob: "ö".repeat(36), anna: "open sesame" }));
    expect(anna).toMatch(/^anna:\$2b\$08\$[./A-Za-z0-9]{53}$/);
    expect(compareSync("open sesame", hashOf(anna))).toBe(true);
    expect(compareSync("open sesam", hashOf(anna))).toBe(false);
    expect(compareSync("ö".repeat(36), hashOf(bob))).toBe(true);
  });

  it("is deterministic, regardless of the order of the users", () => {
    expect(htpasswd("apps/shop", { a: "1", b: "2" })).toBe(htpasswd("apps/shop", { b: "2", a: "1" }));
  });

  it("uses a different salt for each user and each service", () => {
    const [a, b] = linesOf(htpasswd("apps/shop", { a: "same", b: "same" }));
    const [elsewhere] = linesOf(htpasswd("apps/cart", { a: "same" }));
    expect(new Set([a, b, elsewhere].map(hashOf)).size).toBe(3);
  });

  it("does not derive the salt from the password", () => {
    const saltOf = (text: string) => hashOf(text).slice(0, 29);
    expect(saltOf(htpasswd("apps/shop", { a: "one" }))).toBe(saltOf(htpasswd("apps/shop", { a: "another" })));
  });
});
