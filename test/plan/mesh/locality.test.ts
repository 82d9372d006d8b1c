import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { istioRoutes } from "../../../src/plan/mesh/routes/istio-routes.ts";
import { covers, localityProblems } from "../../../src/plan/mesh/routes/locality-checks.ts";
import { planRoutes } from "../../../src/plan/mesh/routes/routes.ts";
import { aRoute, aService, namespace } from "./settings.ts";

const part = fc.constantFrom("a", "b");
const place = fc.oneof(
  fc.constant("*"),
  fc.array(part, { minLength: 1, maxLength: 3 }).map((parts) => parts.join("/")),
  fc.array(part, { minLength: 1, maxLength: 2 }).map((parts) => `${parts.join("/")}/*`),
);
/** Every subzone. */
const everywhere = ["a", "b"].flatMap((region) =>
  ["a", "b"].flatMap((zone) => ["a", "b"].map((subzone) => `${region}/${zone}/${subzone}`)),
);
/** Whether Istio considers a pod to be in a locality: every part that the locality specifies is equal. */
const isIn = (pod: string, of: string) => {
  const parts = pod.split("/");
  return of.split("/").every((one, index) => one === "*" || one === parts[index]);
};
/** Weights for a few localities, mostly summing to 100. */
const shares = fc
  .tuple(fc.uniqueArray(place, { minLength: 1, maxLength: 3 }), fc.constantFrom(0, 0, 0, -1, 1))
  .map(([places, off]) =>
    Object.fromEntries(places.map((one, index) => [one, index === 0 ? 100 + off - 10 * (places.length - 1) : 10])),
  );
const weights = fc.dictionary(place, shares, { minKeys: 1, maxKeys: 3 });

describe("locality weights", () => {
  it("a locality covers another exactly if it contains all of its pods", async () => {
    await fc.assert(
      fc.property(place, place, (wide, narrow) => {
        const all = everywhere.filter((pod) => isIn(pod, narrow)).every((pod) => isIn(pod, wide));
        expect(covers(wide, narrow)).toBe(all);
      }),
    );
  });

  it("are accepted exactly if they sum to 100 and no pod or caller is in two localities, and are passed to Istio unchanged", async () => {
    await fc.assert(
      fc.property(weights, (locality) => {
        const once = (places: readonly string[]) =>
          everywhere.every((pod) => places.filter((one) => isIn(pod, one)).length <= 1);
        const sound = Object.values(locality).every(
          (to) => Object.values(to).reduce((sum, one) => sum + one, 0) === 100 && once(Object.keys(to)),
        );
        const route = aRoute({ locality });
        expect(localityProblems("route", route).length === 0).toBe(sound && once(Object.keys(locality)));
        const [table] = planRoutes({ svcb: aService({ route }) }, namespace);
        if (table === undefined) throw new Error("the service has no table");
        const { trafficPolicy } = istioRoutes(table).destinations[0]?.spec as {
          trafficPolicy: { loadBalancer: { localityLbSetting: { distribute: { from: string; to: object }[] } } };
        };
        const told = trafficPolicy.loadBalancer.localityLbSetting.distribute.map(({ from, to }) => [from, to]);
        expect(Object.fromEntries(told)).toEqual(locality);
      }),
      { numRuns: 300 },
    );
  });
});
