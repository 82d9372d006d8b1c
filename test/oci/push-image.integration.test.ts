import { execFileSync } from "node:child_process";
import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { expect, onTestFinished, test } from "vitest";
import { pushImage } from "../../src/oci/push-image.ts";
import { describeBlob, manifestType, Repository } from "../../src/oci/repository.ts";
import { blobFile } from "../../src/oci/stored-image.ts";
import { forwardTo } from "../support/company-proxy.ts";
import { startDistribution } from "../support/real-distribution.ts";
import { temporaryDirectory } from "../support/temporary-files.ts";

const base = [randomBytes(2 ** 19), ...Array.from({ length: 8 }, (_, index) => Buffer.from(`layer ${index}`))];

function imageOf(contents: readonly Buffer[]) {
  const directory = temporaryDirectory();
  const store = (type: string, bytes: Buffer) => {
    const blob = describeBlob(`application/vnd.oci.image.${type}`, bytes);
    writeFileSync(blobFile(directory, blob), bytes);
    return blob;
  };
  const layers = contents.map((bytes) => store("layer.v1.tar+gzip", bytes));
  const config = store("config.v1+json", Buffer.from(JSON.stringify({ layers })));
  const manifest = { schemaVersion: 2, mediaType: manifestType, config, layers } as const;
  return { directory, manifest, digest: "", tag: "", diffIds: [] };
}

async function registry() {
  const distribution = await startDistribution();
  const requests: string[] = [];
  const gateway = { failsFor: "nothing" };
  const server = createServer((request, response) => {
    const { method, url = "" } = request;
    requests.push(`${method} ${url.split("/").slice(2, 4).join(" ")}`);
    if (method === "PUT" && url.includes(gateway.failsFor)) response.destroy();
    else forwardTo(`127.0.0.1:${distribution.port}`)(request, response);
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => void server.close().closeAllConnections());
  const at = (path: string) => new Repository(`127.0.0.1:${(server.address() as AddressInfo).port}`, path);
  /** Also pulls the image again. */
  const push = async (path: string, contents: readonly Buffer[], others: readonly string[] = []) => {
    requests.length = 0;
    const sent = await pushImage(imageOf(contents), "latest", {
      repository: at(path),
      others: others.map(at),
      report: () => undefined,
    });
    const asked = requests.toSorted();
    const { layers = [] } = (await at(path).manifest("latest"))?.manifest ?? {};
    const pulled = await Promise.all(layers.map(({ digest }) => at(path).blob(digest)));
    expect(Buffer.concat(pulled).equals(Buffer.concat(contents))).toBe(true);
    return { sent: sent.length, asked };
  };
  return { ...distribution, push, at, gateway };
}

test("unchanged layers cost no request", async () => {
  const { push } = await registry();
  expect((await push("web", [...base, Buffer.from("one")])).sent).toBe(10);
  const twice = (request: string) => [request, request];
  expect(await push("web", [...base, Buffer.from("two")])).toEqual({
    sent: 1,
    asked: ["POST web blobs", "PUT web blobs", "PUT web manifests"].flatMap(twice),
  });
  expect(await push("web", [...base, Buffer.from("one")])).toEqual({ sent: 0, asked: ["PUT web manifests"] });
});

test("layers of other repositories are mounted, and a repeated layer is sent once", async () => {
  const { push } = await registry();
  await push("web", base.slice(0, 5));
  await push("worker", base.slice(3));
  const own = Buffer.from("own");
  expect((await push("staging", [...base, own, own], ["web", "empty", "worker"])).sent).toBe(1);
});

test("layers that the garbage collection has deleted are sent again", async () => {
  const { push, at, program, config } = await registry();
  await push("web", base);
  await at("web").deleteManifest((await at("web").manifest("latest"))?.descriptor.digest ?? "");
  execFileSync(program, ["garbage-collect", config], { stdio: "ignore" });
  expect((await push("web", base)).sent).toBe(9);
});

test("an interrupted push leaves no image, and continues with the layers that are left", async () => {
  const { push, at, gateway } = await registry();
  const last = randomBytes(2 ** 19);
  gateway.failsFor = describeBlob("", last).digest.replace("sha256:", "");
  await expect(push("web", [...base, last])).rejects.toThrow("is unreachable");
  expect(await at("web").manifest("latest")).toBeUndefined();
  gateway.failsFor = "nothing";
  expect((await push("web", [...base, last])).sent).toBe(1);
});
