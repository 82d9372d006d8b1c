import { finding, objectsOf, show } from "../object-fields.ts";
import type { Finding, PolicyObject, StackRule } from "../rule-types.ts";
import { listOf, mapOf } from "../../src/plan/util/index.ts";

const total = 100;

export const weights: StackRule = {
  name: "weights",
  scope: "object",
  description: `Weights of a route are integers with a sum of ${total}, so that they are percentages.`,
  check: (input) => [
    ...objectsOf(input, "VirtualService").flatMap((route) =>
      ["http", "tcp", "tls"].flatMap((protocol) => routeFindings(route, protocol, "route")),
    ),
    ...objectsOf(input, "HTTPRoute", "GRPCRoute", "TCPRoute", "TLSRoute").flatMap((route) =>
      routeFindings(route, "rules", "backendRefs"),
    ),
  ],
};

function routeFindings(object: PolicyObject, rules: string, destinations: string): Finding[] {
  return listOf(mapOf(object["spec"])[rules]).flatMap((rule, index) => {
    const given = listOf(mapOf(rule)[destinations]).map((destination) => mapOf(destination)["weight"]);
    if (given.some((weight) => typeof weight === "symbol")) return [];
    // A single destination without a weight gets all requests.
    if (given.length === 0 || (given.length === 1 && given[0] === undefined)) return [];
    const sum = given.reduce<number>((all, weight) => all + (typeof weight === "number" ? weight : 0), 0);
    const whole = given.every((weight) => Number.isInteger(weight) && Number(weight) >= 0);
    if (whole && sum === total) return [];
    const text = `has weights ${given.map((weight) => show(weight)).join(", ")}, with a sum of ${sum}, but they must be integers with a sum of ${total}; correct them`;
    return [finding(object, `spec.${rules}.${index}.${destinations}`, text)];
  });
}
