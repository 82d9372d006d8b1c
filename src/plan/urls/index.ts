export {
  type AccessPoint,
  accessPoints,
  type AccessPointSettings,
  forwarded,
  type ForwardTarget,
  forwardTargets,
  localPortOf,
} from "./access-points.ts";
export { fallbackHost, ingressUrl, pageUrls, stackUrls, urlOf, type UrlSettings } from "./urls.ts";
