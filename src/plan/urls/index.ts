export { type AccessPoint, accessPoints, type AccessPointSettings, forwarded } from "./endpoints.ts";
export { pageUrls, stackUrls } from "./urls.ts";
