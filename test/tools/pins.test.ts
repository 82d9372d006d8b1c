import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { expect, onTestFinished, test } from "vitest";
import { allPins, chartPin, filePin, imagePin, pinProblems } from "../../tools/commands/pins.ts";

const index = (...architectures: string[]) =>
  JSON.stringify({
    schemaVersion: 2,
    mediaType: "application/vnd.oci.image.index.v1+json",
    manifests: architectures.map((architecture) => ({
      mediaType: "application/vnd.oci.image.manifest.v1+json",
      digest: `sha256:${"a".repeat(64)}`,
      size: 1,
      platform: { os: "linux", architecture },
    })),
  });

test("a pin is reported if it is missing, or lacks an architecture", async () => {
  const published: Record<string, string> = {
    "/v2/app/manifests/both": index("amd64", "arm64"),
    "/v2/app/manifests/one": index("amd64"),
    "/charts/index.yaml": "entries: { base: [{ version: 1.0.0 }] }",
    "/file": "",
  };
  const server = createServer(({ url = "" }, response) => {
    const headers = { "content-type": "application/vnd.oci.image.index.v1+json" };
    response.writeHead(url in published ? 200 : 404, headers).end(published[url]);
  });
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  onTestFinished(() => void server.close());
  const host = `127.0.0.1:${(server.address() as AddressInfo).port}`;
  const pins = [
    ...["both", "one", "none"].map((tag) => imagePin(`${host}/app:${tag}`)),
    ...["1.0.0", "2.0.0"].map((version) => chartPin({ name: "base", version, repository: `http://${host}/charts` })),
    ...["file", "gone"].map((name) => filePin(`http://${host}/${name}`)),
  ];
  expect(await pinProblems(pins)).toEqual([
    `${host}/app:one: has no image for arm64`,
    `${host}/app:none: does not exist`,
    `http://${host}/charts/base 2.0.0: does not exist`,
    `http://${host}/gone: answers 404`,
  ]);
});

test("the pins have their publishers' names", () => {
  const names = allPins().map(({ name }) => name);
  for (const pattern of [
    /^docker\.io\/istio\/pilot:/,
    /^https:\/\/blob\.istio\.io\/istio-release\/charts\/istiod /,
    /\/windows\/amd64\/kubectl\.exe\.sha256$/,
    /\/containerd-[\d.]+-linux-arm64\.tar\.gz\.sha256sum$/,
    /\/runc\/releases\/download\/v[\d.]+\/runc\.arm64$/,
    /\/otelcol-contrib_[\d.]+_linux_arm64\.tar\.gz\.sha256$/,
  ])
    expect(names).toContainEqual(expect.stringMatching(pattern));
});
