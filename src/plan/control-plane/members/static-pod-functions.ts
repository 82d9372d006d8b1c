import { shellText } from "../../util/index.ts";
import { etcdData } from "./host-findings.ts";

/** Seconds for a static pod to stop: an API server lets requests in flight continue for a while. */
export const endSeconds = 180;

/** Shell functions that move manifests of static pods away. */
export const staticPodFunctions = shellText("hosts/pod-manifests.sh", { etcdData });
