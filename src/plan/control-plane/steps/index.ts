export { type BundleFile, bundleFiles, bundleMarker, bundleMemory } from "./bundle.ts";
export { hostScripts, kubeconfigStep, stepsOf } from "./host-scripts.ts";
export { networkScript, nodeScript } from "./host-steps.ts";
export { certificatesScript, factsOf, initScript } from "./init-step.ts";
export { shownSteps } from "./step-order.ts";
export { hostBinaries, installMarker, stageReleaseScript } from "./install.ts";
export { type HostNeeds, preflightScript } from "./preflight.ts";
export { removeFirewall } from "./firewall-step.ts";
export { admitPlannedScript, hasPeers, keepPeersScript, ownPeerScript, type UnplannedPeer } from "./peers.ts";
