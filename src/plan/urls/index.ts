export { type Entrance, entrances, type EntranceSettings, forwarded } from "./entrances.ts";
export { pageUrls, stackUrls } from "./urls.ts";
