import { expect, it, vi } from "vitest";
import { runProgram } from "../support/run-program.ts";
import { runnableSections, type Sections } from "../support/stack-sections.ts";

async function withoutLogin(sections: Sections): Promise<string[]> {
  using warn = vi.spyOn(console, "warn").mockReturnValue();
  await runProgram(sections, { preview: true });
  return warn.mock.calls
    .flatMap(([text]) => /quorum:monitoring\.(\w+)\.expose .* has no login/.exec(text)?.[1] ?? [])
    .sort();
}

const exposed = (port: number): object => ({ enabled: true, expose: { port } });

it.each([
  [
    {
      grafana: exposed(3000),
      prometheus: exposed(9090),
      alertmanager: { ...exposed(9093), unattended: true },
      loki: exposed(3100),
    },
    ["alertmanager", "loki", "prometheus"],
  ],
  [
    {
      grafana: { ...exposed(3000), anonymousViewers: true },
      victoriaLogs: exposed(9428),
      alertmanager: { unattended: true },
      zipkin: exposed(9411),
      loki: { enabled: false },
    },
    ["grafana", "victoriaLogs", "zipkin"],
  ],
])("each component that expose publishes without a login gets a warning: %#", async (monitoring, expected) => {
  const cluster = { controlPlane: { mode: "existing", context: "prod" }, images: { registry: "registry.example.com" } };
  expect(await withoutLogin({ ...cluster, monitoring })).toEqual(expected);
});

it("the local cluster gets none", async () => {
  expect(await withoutLogin(runnableSections("dev"))).toEqual([]);
});
