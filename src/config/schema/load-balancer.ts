import { z } from "zod";
import { metallbChart } from "../../plan/enums/index.ts";
import { parseRange } from "../../plan/util/index.ts";
import { allowed, fields, list, localName, mapping, text } from "./shapes.ts";

const rangeWords = allowed(
  "an IPv4 address, a range from its first to its last address, or a CIDR",
  "192.0.2.200-192.0.2.220",
);
const range = z.string(rangeWords).refine((value) => parseRange(value) !== undefined, rangeWords);

export const loadBalancerSchema = mapping({
  addresses: list(range, "addresses and ranges")
    .min(1, { error: "at least one address or range; add one" })
    .describe("Addresses for Services: unused ones in the layer-2 network of the nodes."),
  chart: text("a directory or an archive of the project", `vendor/metallb-${metallbChart.version}.tgz`, localName)
    .optional()
    .describe(
      `MetalLB's chart, if its repository is unreachable. Default: version ${metallbChart.version} from ${metallbChart.repository}.`,
    ),
  values: fields.default({}).describe("Values of MetalLB's chart, merged over quorum's."),
});
