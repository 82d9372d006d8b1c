export { admitScript, apiClientsScript, endAdmissionScript, shutOutClients } from "./api-limit.ts";
export { type BundleFile, bundleFiles, bundleMarker, bundleMemory } from "./bundle.ts";
export { otherStackLines } from "./host-owner.ts";
export { hostScripts, kubeconfigStep, stepsOf } from "./host-scripts.ts";
export { networkScript, nodeScript } from "./host-steps.ts";
export { certificatesScript, factsOf, initScript } from "./init-step.ts";
export { shownSteps } from "./step-order.ts";
export { containerdArchive, containerdDirectory, containerdSite, containerdVersion } from "./containerd-release.ts";
export { runcChecksums, runcDirectory, runcFile, runcSite, runcVersion } from "./runc-release.ts";
export { machineLines } from "./machine-checks.ts";
export { cgroupLines } from "./newcomer-checks.ts";
export { hostBinaries, runtimeFunctions, stageReleaseScript } from "./install.ts";
export { type HostNeeds, pluginCheckLines, preflightScript } from "./preflight.ts";
export { firewallScript, removeFirewall } from "./firewall-step.ts";
export {
  admitPlannedScript,
  hasPeers,
  keepPeersScript,
  ownPeerScript,
  peersScript,
  type UnplannedPeer,
} from "./peers.ts";
export { pipedStep } from "./piped-step.ts";
export { changedAddressProblem, hasOneHost, movingFile } from "./changed-address.ts";
export { configOf } from "./renewal.ts";
export {
  loginScript,
  offerScript,
  tenantLoginScript,
  replaceStateCredentialScript,
  unfinishedMarker,
} from "./credentials.ts";
