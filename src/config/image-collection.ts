import { isMapping, mapOf } from "../plan/util/index.ts";

/** Below the levels of data/rules/nodes.yaml. The kubelet's own, 85 and 80 %, let unused images fill a disk until it evicts pods. */
const thresholds = { imageGCHighThresholdPercent: 70, imageGCLowThresholdPercent: 65 };

/** `quorum:controlPlane` with these thresholds, unless it sets either anywhere: a kubelet rejects a low one above the high one. */
export function withImageCollection(controlPlane: unknown): unknown {
  if (!isMapping(controlPlane) || controlPlane["mode"] !== "kubeadm") return controlPlane;
  const { kubelet = {}, hosts } = controlPlane;
  const all = [kubelet, ...Object.values(mapOf(hosts)).map((host) => mapOf(host)["kubelet"])];
  const isSet = all.some((settings) => Object.keys(thresholds).some((key) => key in mapOf(settings)));
  return isSet || !isMapping(kubelet) ? controlPlane : { ...controlPlane, kubelet: { ...thresholds, ...kubelet } };
}
