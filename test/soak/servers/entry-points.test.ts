import { beforeAll, describe } from "vitest";
import { ensureImages } from "../../../src/local/local-images.ts";
import { smallServer } from "../../e2e/support/rented/small-shop.ts";
import { customerSteps } from "../support/entry-points/customers.ts";
import { dnsSteps } from "../support/entry-points/dns.ts";
import { portSteps } from "../support/entry-points/ports.ts";
import { signInStep } from "../support/entry-points/sign-in.ts";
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

journey("entry-points", fixture, (step) => {
  describe("customers' domains", () => customerSteps(step, story));
  signInStep(step, story);
  describe("certificates by DNS", () => dnsSteps(step, story));
  describe("ports", () => portSteps(step, story));
});
