import { describe, expect, it } from "vitest";
import { join } from "node:path";
import { extractProgram } from "../../src/local/packages.ts";
import { temporaryDirectory } from "../support/temporary-files.ts";
import { checkouts, hasNamespaces, isolated, module } from "../support/linux-namespaces.ts";

/** A root file system with one file that has distinctive content. */
const programs = `
  mkdir -p /media/bin /media/rootfs/usr/bin
  printf '#!/bin/sh\\nprintf "busybox\\\\nsh\\\\n"\\n' >/media/rootfs/usr/bin/busybox
  cat >/media/bin/mmdebstrap <<'END'
#!/bin/bash
tar -C /media/rootfs -cf "\${!#}" ./usr/bin/busybox
END
  chmod +x /media/bin/* /media/rootfs/usr/bin/*
  export PATH=/media/bin:$PATH`;

describe.skipIf(!hasNamespaces)("a locally built image", () => {
  it("has a static busybox regardless of the machine's, and is reproducible", () => {
    const built = isolated(
      `${checkouts("a")}
      ${programs}
      ${module(`
        import { writeFileSync } from "node:fs";
        import { ensureImages } from "/media/a/src/local/local-images.ts";
        import { FakeRegistry } from "/media/a/test/support/fake-registry.ts";
        const digests = [];
        for (const time of [1, 2]) {
          const registry = await FakeRegistry.start({ port: 5000 });
          await ensureImages(["busybox"], () => undefined);
          const { content } = registry.manifests.get("library/busybox 1.35.0");
          const [layer] = JSON.parse(content).layers;
          digests.push(layer.digest);
          writeFileSync("/media/layer", registry.blobs.get("library/busybox " + layer.digest));
          registry.stop();
        }
        console.log(digests[0] === digests[1]);`)}
      tar --numeric-owner -tvzf /media/layer`,
      { XDG_CACHE_HOME: "/media/cache" },
    );
    const [isSame, ...files] = built.split("\n");
    expect(isSame).toBe("true");
    expect(files.map((line) => line.replace(/ +\d+ 1970-01-01 00:00/, ""))).toEqual([
      "drwxr-xr-x 0/0 ./",
      "drwxr-xr-x 0/0 ./bin/",
      "-rwxr-xr-x 0/0 ./bin/busybox",
      "lrwxrwxrwx 0/0 ./bin/sh -> /bin/busybox",
    ]);
  });
});

describe.skipIf(!hasNamespaces)("an image of Debian's packages", () => {
  it("hides what the published image lacks, also if an earlier recipe has built it already", () => {
    const built = isolated(
      `${checkouts("a")}
      ${programs}
      mkdir /media/rootfs/usr/sbin
      touch /media/rootfs/usr/bin/{bash,sh} /media/rootfs/usr/sbin/{haproxy,keepalived}
      sed -i 's,./usr/bin/busybox,./usr,' /media/bin/mmdebstrap
      ${module(`
        import { writeFileSync } from "node:fs";
        import { recipes } from "/media/a/src/local/image-recipes.ts";
        import { ensureImages } from "/media/a/src/local/local-images.ts";
        import { FakeRegistry } from "/media/a/test/support/fake-registry.ts";
        const registry = await FakeRegistry.start({ port: 5000 });
        const current = recipes.keepalived;
        for (const recipe of [{ ...current, published: undefined }, current]) {
          recipes.keepalived = recipe;
          await ensureImages(["keepalived"], () => undefined);
        }
        const { layers } = JSON.parse(registry.manifests.get("osixia/keepalived 2.2.7").content);
        writeFileSync("/media/layer", registry.blobs.get("osixia/keepalived " + layers.at(-1).digest));
        registry.stop();`)}
      tar -tzf /media/layer | grep -v '/$'`,
      { XDG_CACHE_HOME: "/media/cache" },
    );
    expect(built.split("\n")).toEqual([
      "./etc/ssl/.wh.certs",
      "./usr/bin/.wh.bash",
      "./usr/bin/busybox",
      "./usr/bin/sh",
      "./usr/sbin/.wh.haproxy",
    ]);
  });
});

describe.skipIf(!hasNamespaces)("a third-party image", () => {
  it("keeps its digest in Debian's registry, although its source has only this machine's platform", async () => {
    const program = join(temporaryDirectory(), "docker-registry");
    expect(await extractProgram("docker-registry", program)).toMatch(/^\d/);
    const output = isolated(
      `${checkouts("a")}
      ${module(`
        import { ensureImages } from "/media/a/src/local/local-images.ts";
        import { startRegistry } from "/media/a/src/local/local-registry.ts";
        import { Repository } from "/media/a/src/oci/repository.ts";
        import { machineArch } from "/media/a/src/roots/platform.ts";
        import { FakeRegistry } from "/media/a/test/support/fake-registry.ts";
        await startRegistry("${program}", "127.0.0.2");
        const published = await FakeRegistry.start();
        const own = published.image("q/tool", "own", ["layer"]);
        const manifests = [[machineArch, own], ["s390x", "sha256:" + "0".repeat(64)]].map(([architecture, digest]) =>
          ({ mediaType: "application/vnd.oci.image.manifest.v1+json", digest, size: 1, platform: { os: "linux", architecture } }));
        const mediaType = "application/vnd.oci.image.index.v1+json";
        const index = published.manifest("q/tool", "1", mediaType, { schemaVersion: 2, mediaType, manifests });
        console.log(await ensureImages(["tool"], console.error, { tool: { image: published.host + "/q/tool", tag: "1" } }));
        const local = new Repository("127.0.0.1:5000", "q/tool");
        for (const [name, digest] of [["1", index], [index, index], [own, own]])
          console.log((await local.manifest(name))?.descriptor.digest === digest);
        published.stop();`)}`,
      { XDG_CACHE_HOME: "/media/cache" },
    );
    expect(output.split("\n")).toEqual(["[]", "true", "true", "true"]);
  });

  it("is copied to the local registry without Docker, and a missing one does not block others", () => {
    const output = isolated(
      `${checkouts("a")}
      ${module(`
        import { ensureImages } from "/media/a/src/local/local-images.ts";
        import { FakeRegistry } from "/media/a/test/support/fake-registry.ts";
        process.env.PATH = "";
        const [local, published] = [await FakeRegistry.start({ port: 5000 }), await FakeRegistry.start()];
        published.image("q/tool", "1", ["layer"]);
        const catalog = { gone: { image: published.host + "/q/gone", tag: "1" }, tool: { image: published.host + "/q/tool", tag: "1" } };
        const lines = [];
        for (const time of [1, 2]) console.log(await ensureImages(["gone", "tool"], (line) => lines.push(line), catalog));
        console.log([...local.manifests.keys()].filter((key) => !key.includes("sha256")).join());
        console.log(lines.join("\\n").replaceAll(published.host, "HOST"));
        [local, published].forEach((one) => one.stop());`)}`,
      { XDG_CACHE_HOME: "/media/cache" },
    );
    const left =
      "image HOST/q/gone:1 is neither available nor can it be built; components that need it are skipped (HOST does not have it)";
    expect(output.replace(/in \d+ s/, "in 0 s").split("\n")).toEqual([
      "[ 'gone' ]",
      "[ 'gone' ]",
      "q/tool 1,q/tool upstream",
      left,
      "  image q/tool:1 copied from its registry in 0 s",
      left,
    ]);
  });
});

describe.skipIf(!hasNamespaces)("an optional image", () => {
  it("leaves no unfinished task in the output if its build fails", () => {
    const output = isolated(
      `${checkouts("a")}
      ${programs}
      echo 'exit 1' >>/media/bin/mmdebstrap
      ${module(`
        import { ensureImages } from "/media/a/src/local/local-images.ts";
        import { displayTasks } from "/media/a/src/system/progress.ts";
        import { FakeRegistry } from "/media/a/test/support/fake-registry.ts";
        const registry = await FakeRegistry.start({ port: 5000 });
        const display = displayTasks({ show() {}, close() {}, finish: ({ name }) => console.log(name) });
        await ensureImages(["busybox"], () => undefined).catch(() => console.log("not built"));
        display[Symbol.dispose]();
        registry.stop();`)}`,
      { XDG_CACHE_HOME: "/media/cache" },
    );
    expect(output).toBe("not built");
  });
});
