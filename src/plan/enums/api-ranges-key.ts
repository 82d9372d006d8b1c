/** The key that limits the API to some addresses, as messages name it. */
export const apiRangesKey = "quorum:controlPlane.network.apiSourceRanges";
