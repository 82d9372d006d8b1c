export {
  type QueryResult,
  clusterScript,
  type ControlPlaneStatus,
  type LiveMember,
  type LiveNode,
  parseControlPlaneStatus,
  healthWith,
  votersOf,
} from "./cluster-state.ts";
export { endpointHost, endpointOperation, previousEndpoint } from "./endpoint.ts";
export { type LeavingHost, leavingHosts, movedHosts } from "./leaving-hosts.ts";
export {
  afterUp,
  joiningHosts,
  losesTolerance,
  otherAddresses,
  promotedWorkers,
  resizeAfter,
  resizeBefore,
  type ResizeInput,
  upOutline,
} from "./resize.ts";
export { type LocalVolume, parseDrainBlockers, type DrainBlockers, drainBlockersScript } from "./drain-blockers.ts";
export { formatOperation } from "./format-operation.ts";
export { type FreedDisk, freeDiskScript, parseFreedDisk } from "./free-disk.ts";
export { repairOperation, repairProblems } from "./repair-member.ts";
export { recoverProblems, sourceProblems } from "./recover-problems.ts";
export { joinedOperation, recoverOperation } from "./recover.ts";
export { membersOf, type RecoverySource, survivorOf } from "./recovery.ts";
export { renewOperation } from "./renew.ts";
export { isJoining, machinesOf, missingDirectoriesScript, replaceOperation, replaceProblems } from "./replace.ts";
export { hasRestarted, needsRestartScript, type Restart, restartOperation, restartProblems } from "./restart.ts";
export { upgradeProblems, versionProblems } from "./upgrade-checks.ts";
export { moveOperation, moveProblems, previousAddress } from "./move.ts";
export { runtimeOperation, upgradeCheckScript } from "./upgrade-containerd.ts";
export { upgradeOf, upgradeOperation, upgradeOutline } from "./upgrade.ts";
export { kubeletProbe } from "./leave-scripts.ts";
