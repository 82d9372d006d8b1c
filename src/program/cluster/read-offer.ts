import { offerSchema } from "../../config/schema/offer.ts";
import { preemptibleClass } from "../../plan/catalog/index.ts";
import type { Metadata } from "../../plan/cluster/index.ts";
import { type Offer, offerAnnotation } from "../../plan/platform/index.ts";
import { parseJson } from "../../plan/util/index.ts";
import type { ReadApiPath } from "./scrape-targets.ts";

/** What the cluster's owner now runs for its tenants; undefined if no stack has made an offer. */
export async function readOffer(read: ReadApiPath): Promise<Offer | undefined> {
  const found = await read<{ readonly metadata?: Metadata }>(
    `/apis/scheduling.k8s.io/v1/priorityclasses/${preemptibleClass.name}`,
  );
  const text = found?.metadata?.annotations?.[offerAnnotation];
  if (text === undefined) return undefined;
  const { data } = offerSchema.safeParse(parseJson(text, offerAnnotation));
  if (data === undefined)
    throw new Error("the cluster's owner was deployed by a newer release of quorum; update it in this project too");
  return data;
}
