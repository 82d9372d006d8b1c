import { expect, it } from "vitest";
import { checkouts, hasNamespaces, isolated, module } from "../support/linux-namespaces.ts";

it.skipIf(!hasNamespaces)("a new host links the images that others have unpacked, and writes its own metadata", () => {
  const output = isolated(
    `${checkouts("a")}
    cd /media
    for file in io.containerd.metadata.v1.bolt/meta.db io.containerd.snapshotter.v1.overlayfs/{metadata.db,snapshots/1/fs/bin}; do
      mkdir -p "cache/quorum/unpacked/$(dirname "$file")"
      echo unpacked >"cache/quorum/unpacked/$file"
    done
    echo '{}' >cache/quorum/unpacked/images.json
    ${module(`
      import { linkUnpacked } from "/media/a/src/local/unpacked-images.ts";
      await linkUnpacked("/media/containerd");`)}
    echo "of a host" >containerd/io.containerd.metadata.v1.bolt/meta.db
    echo "of a host" >containerd/io.containerd.snapshotter.v1.overlayfs/metadata.db
    cat containerd/io.containerd.snapshotter.v1.overlayfs/snapshots/1/fs/bin
    stat -c %h containerd/io.containerd.snapshotter.v1.overlayfs/snapshots/1/fs/bin
    cat cache/quorum/unpacked/*/*.db`,
    { XDG_CACHE_HOME: "/media/cache" },
  );
  expect(output.split("\n")).toEqual(["unpacked", "2", "unpacked", "unpacked"]);
});
