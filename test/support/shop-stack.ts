import { vi } from "vitest";
import type { DesiredObject } from "../../src/engine/runtime/objects.ts";
import { collectObjects } from "../../src/engine/runtime/collect-objects.ts";
import type { Registration } from "../../src/engine/runtime/registration.ts";
import { runProgram } from "./run-program.ts";
import type { Sections } from "./stack-sections.ts";

/** The sections of a small stack on an existing cluster, as in the README. */
export const shopSections = (sections: object): Sections =>
  ({
    platform: "shared",
    controlPlane: { mode: "existing", context: "none" },
    images: { registry: "registry.example.com", digests: "allowed" },
    ...sections,
  }) as unknown as Sections;

interface Shop {
  readonly resources: readonly Registration[];
  readonly objects: readonly DesiredObject[];
  readonly warnings: string;
}

/** What a preview of that stack creates and warns of. */
export async function previewShop(sections: object, stack = "dev"): Promise<Shop> {
  const warn = vi.spyOn(console, "warn").mockImplementation(() => undefined);
  try {
    const { resources } = await runProgram(shopSections(sections), { preview: true, stack });
    return { resources, objects: collectObjects(resources, stack), warnings: warn.mock.calls.flat().join("\n") };
  } finally {
    warn.mockRestore();
  }
}
