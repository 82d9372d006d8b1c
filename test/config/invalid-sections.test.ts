import { describe, expect, test } from "vitest";
import { parseConfig } from "../../src/config/parse.ts";
import { sections } from "../../src/config/schema/sections.ts";

describe.each(["owned", "shared"])("on a platform that is %s", (platform) => {
  const valid = {
    edition: 3,
    platform,
    controlPlane: { mode: "existing", context: "kind-kind" },
    images: { registry: "localhost:5000", digests: "allowed" },
    services: { web: { image: "nginx:1.29" } },
  };

  test.each(Object.keys(sections))("an invalid section %s is reported by its key", (name) => {
    expect(() => parseConfig({ ...valid, [name]: 0.5 })).toThrow(`quorum:${name}`);
  });
});
