export {
  diskText,
  type DiskUsage,
  fullPercent,
  type HostReport,
  readHostReport,
  reportAnnotation,
  sizeText,
} from "./host-report.ts";
export { outdatedKubernetes } from "./outdated-kubernetes.ts";
