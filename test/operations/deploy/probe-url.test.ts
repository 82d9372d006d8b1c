import { once } from "node:events";
import { createServer } from "node:https";
import type { AddressInfo } from "node:net";
import { expect, it } from "vitest";
import { probeUrl } from "../../../src/operations/deploy/probe-url.ts";
import { ownCertificate } from "../../support/own-certificate.ts";

it("it reports a wrong certificate and the errors of a gateway, but no answer of the app", async () => {
  // A certificate from an ACME server may have no subject.
  await using server = createServer(ownCertificate("*.example.com", "/"), ({ url = "" }, response) =>
    response.writeHead(Number(url.slice(1))).end(),
  );
  await once(server.listen(0, "127.0.0.1"), "listening");
  const probe = (url: string) => probeUrl(url, (server.address() as AddressInfo).port);
  expect(await probe("https://shop.example.com/401")).toBeUndefined();
  expect(await probe("https://*.example.com/404")).toBeUndefined();
  expect(await probe("https://shop.example.com/502")).toContain("answers with 502");
  expect(await probe("https://example.com/200")).toContain("is for *.example.com, and not for example.com");
});
