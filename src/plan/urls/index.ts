export { type AccessPoint, accessPoints, type AccessPointSettings, forwarded } from "./access-points.ts";
export { pageUrls, stackUrls } from "./urls.ts";
