import { describe, expect, it } from "vitest";
import { tokenMinutes, uiToken } from "../../src/cli/ui-token.ts";
import { fakeClient } from "../support/fake-api/client.ts";
import { lineOf, ok } from "../support/fake-api/requests.ts";

describe("a token's lifetime", () => {
  it.each([
    ["10m", 10],
    ["1h", 60],
    ["24h", 1440],
  ])("%s", (duration, minutes) => {
    expect(tokenMinutes(duration)).toBe(minutes);
  });

  it.each(["9m", "25h", "1d", "60", "1h30m", ""])("is rejected as %j", (duration) => {
    expect(() => tokenMinutes(duration)).toThrow(
      `--duration is "${duration}", but it must be from 10m to 24h; set it, for example to 1h`,
    );
  });
});

describe("a token for the UI", () => {
  const namespaces = {
    apps: "apps",
    monitoring: "monitoring",
    agents: "agents",
    ingress: "ingress",
    mesh: "istio-system",
    meshAgents: "istio-cni",
    appsBaseline: "apps-baseline",
    appsPrivileged: "apps-privileged",
    registry: "registry",
    ui: "look",
  };
  const enabled = (value: boolean) => ({ headlamp: { enabled: value } });

  it("is requested from the cluster, for the read-only ServiceAccount", async () => {
    const requests: unknown[] = [];
    const kubectl = fakeClient((request) => {
      requests.push([lineOf(request), request.subresource, request.body["spec"]]);
      return ok(request.verb === "get" ? {} : { status: { token: "token" } });
    });
    expect(await uiToken(kubectl, { ui: enabled(true), namespaces, skipped: [] }, 60)).toBe("token");
    expect(requests).toEqual([
      ["get serviceaccounts look/headlamp-viewer", undefined, undefined],
      ["create serviceaccounts look/headlamp-viewer", "token", { expirationSeconds: 3600 }],
    ]);
  });

  it.each([
    [false, [], "quorum:ui.headlamp.enabled is false, but tokens are only for Headlamp; set it to true and run up"],
    [
      false,
      [{ name: "headlamp", reason: "image headlamp is unavailable here" }],
      "Headlamp is skipped in this stack: image headlamp is unavailable here; provide its image in a registry",
    ],
    [true, [], "ServiceAccount look/headlamp-viewer does not exist yet; create it with npx quorum up"],
  ])("requires a deployed UI (%s, %j)", async (on, skipped, message) => {
    const kubectl = fakeClient();
    await expect(uiToken(kubectl, { ui: enabled(on), namespaces, skipped }, 60)).rejects.toThrow(message);
  });
});
