import { describe, expect, it } from "vitest";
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

describe.skipIf(!hasNamespaces)("a third-party image", () => {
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
