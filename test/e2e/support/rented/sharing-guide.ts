import { smallServer } from "./small-shop.ts";
import { blockWith } from "../../../support/code-blocks.ts";

/** A code block of the guide to a shared server, with the test's address. */
export const fromSharing = (text: string): string =>
  blockWith("docs/guides/shared-server.md", text).trimEnd().replace("203.0.113.11", smallServer(1).address);

export const stagingSecrets =
  "DB_PASSWORD=password-of-staging\nPOSTGRES_PASSWORD=password-of-staging\nPAYMENT_KEY=key-of-staging\n";
