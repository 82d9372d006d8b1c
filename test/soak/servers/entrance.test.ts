import { beforeAll, describe } from "vitest";
import { ensureImages } from "../../../src/local/local-images.ts";
import { smallServer } from "../../e2e/support/rented/small-shop.ts";
import { customerSteps } from "../support/entrance/customers.ts";
import { dnsSteps } from "../support/entrance/dns.ts";
import { signInStep } from "../support/entrance/sign-in.ts";
import { journey } from "../support/journey/journey.ts";
import { OnServers } from "../support/journey/on-servers.ts";

const server = smallServer(1);
const fixture = new OnServers({
  servers: [server],
  names: ["admin"],
  prepare: (shop) => shop.edit({ edition: 5 }),
});
const story = { fixture, server };

beforeAll(() => ensureImages(["oauth2-proxy"], console.log));

journey("entrance", fixture, (step) => {
  describe("customers' domains", () => customerSteps(step, story));
  signInStep(step, story);
  describe("certificates by DNS", () => dnsSteps(step, story));
});
