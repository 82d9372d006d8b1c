export {
  type ToolchainPart,
  packagedParts,
  partDirectory,
  type ToolchainPartName,
  parts,
  partVersion,
} from "./parts.ts";
export {
  announceParts,
  binaryPath,
  ensurePart,
  ensureParts,
  ensureProgram,
  fetchPart,
  goProgram,
  hasParts,
  hostParts,
  partDir,
  partKey,
  partNotNeeded,
} from "./programs.ts";
export { allowCompiling, assertMayCompile, NotCompiledError } from "./compiling.ts";
export { notePackaged, runsPackaged } from "./packaged-kubernetes.ts";
export { istioRelease, publishedFiles } from "./releases.ts";
export { fetchFromCondaForge } from "./conda-forge.ts";
