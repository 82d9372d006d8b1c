export { encryptionDirectory, memberFileLines, oldFileLines, type Volume } from "./api-server-files.ts";
export { startEncryption, encryptScript, firstReads, memberReads, sealEncryption, settleScript } from "./encryption.ts";
export { hardeningProblems } from "./hardening-checks.ts";
export { hardeningOf, hardeningWarnings } from "./hardening-summary.ts";
export { etcdFlags, type Flag } from "./hardening.ts";
export { certificateDocuments, initDocuments, joinDocument, toYaml } from "./kubeadm-config.ts";
export { servingLines, signingLines } from "./kubelet-certificates.ts";
export {
  asksForServing,
  kernelSettings,
  kubeletDocument,
  kubeletPatch,
  protectsKernel,
  reservedByHand,
  reservedLines,
  shutdownLines,
} from "./kubelet-config.ts";
export { ballast, diskReserveLines, isSingleServer, reserveGiB } from "./disk-reserve.ts";
export { releaseLeasesLines } from "./leader-election.ts";
export { watchHostLines, watchUnit } from "./watch-host.ts";
