import { offerSchema } from "../../config/schema/offer.ts";
import { preemptibleClass } from "../../plan/catalog/index.ts";
import { type Offer, offerAnnotation } from "../../plan/platform/index.ts";
import { parseJson, valueAt } from "../../plan/util/index.ts";
import type { ReadApiPath } from "./scrape-targets.ts";

export const offerPath = `/apis/scheduling.k8s.io/v1/priorityclasses/${preemptibleClass.name}`;

/** What the cluster's owner now runs for its tenants; undefined if no stack has made an offer. */
export const readOffer = async (read: ReadApiPath): Promise<Offer | undefined> => offerIn(await read(offerPath));

/** The same in kubectl's output, which is empty without that object. */
export const parseOffer = (output: string): Offer | undefined =>
  output.trim() === "" ? undefined : offerIn(parseJson(output, "kubectl's output"));

function offerIn(object: unknown): Offer | undefined {
  const text = valueAt(object, ["metadata", "annotations", offerAnnotation]);
  if (typeof text !== "string") return undefined;
  const { data } = offerSchema.safeParse(parseJson(text, offerAnnotation));
  if (data === undefined)
    throw new Error("the cluster's owner was deployed by a newer release of quorum; update it in this project too");
  return data;
}
