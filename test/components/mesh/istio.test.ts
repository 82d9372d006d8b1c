import { describe, expect, test } from "vitest";
import { istioChartsAt } from "../../../components/mesh/istio-charts.ts";

describe("Istio's charts", () => {
  test("come from a repository at the release's version", () => {
    expect(istioChartsAt("https://charts.example.com", "1.31.0").places.cni).toEqual({
      chart: "cni",
      repository: "https://charts.example.com",
      version: "1.31.0",
    });
  });

  test("that are missing from a directory are listed", () => {
    expect(() => istioChartsAt("/nowhere", "1.31.0")).toThrow(
      /quorum:mesh\.charts is "\/nowhere", but base, istiod, cni, gateway are not in it/,
    );
  });
});
