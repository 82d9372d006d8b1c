import { expect } from "vitest";
import type { RentedServer } from "../../../e2e/support/rented/servers.ts";
import type { OnServers } from "../journey/on-servers.ts";
import type { Shop } from "../journey/shop.ts";
import type { Blog } from "./blog.ts";

/** What the steps of the journey `one-server` share. */
export interface Story {
  readonly fixture: OnServers;
  readonly server: RentedServer;
  readonly blog: Blog;
}

export const patiently = { timeout: 300_000, interval: 2000 };

/** Waits for the first page of a name below example.com. */
export const expectPage = (shop: Shop, name: string, text: string): Promise<void> =>
  expect.poll(() => shop.curl(`https://${name}.example.com`), patiently).toBe(text);

/** The names of the orders in a copy of the shop. */
export const ordersAt = async (shop: Shop, name: string): Promise<string[]> =>
  JSON.parse(await shop.curl(`https://${name}.example.com/orders`)) as string[];
