export { type Entrance, entrances, type EntranceSettings, forwarded } from "./endpoints.ts";
export { pageUrls, stackUrls } from "./urls.ts";
