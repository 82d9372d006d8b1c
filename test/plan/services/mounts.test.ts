import { describe, expect, it } from "vitest";
import { sourceProblems } from "../../../src/plan/objects/source-problems.ts";
import { type MountedDirectories, mountProblems } from "../../../src/plan/services/mount-checks.ts";

const key = "quorum:jobs.web";
const output = (one: MountedDirectories, checked = false) =>
  mountProblems(key, "web", one, checked).map((problem) => `${problem.key} ${problem.text}`);

describe("a container's mounts", () => {
  it("include the image's /tmp only if the image is writable", () => {
    const mounts = { scratch: { mountPath: "/tmp" } };
    expect(output({ tmp: "image", writable: ["/"], mounts })).toEqual([]);
    expect(output({ tmp: "image" })).toEqual([
      `${key}.tmp is image, but writable does not include the image; add / to writable, or remove tmp`,
    ]);
  });

  it("can be nested, but cannot share a path, regardless of their kind", () => {
    const volumes = { data: { mountPath: "/data" }, more: { mountPath: "/data/more" } };
    const config = { "/data/app.conf": "", "app.yaml": "" };
    expect(
      output({ volumes, mounts: { shm: { mountPath: "/dev/shm" } }, writable: ["/", "/tmp", "/run"], config }),
    ).toEqual([]);
    const clashes = {
      volumes: { data: { mountPath: "/data" } },
      mounts: { logs: { mountPath: "/data" }, scratch: { mountPath: "/tmp" }, own: { mountPath: "/etc/web" } },
      writable: ["/data"],
      config: { "app.yaml": "", "/run/key": "" },
      secrets: { files: { "/run/key": "" } },
    };
    const fix = "set another, or remove one of them";
    expect(output(clashes)).toEqual([
      `${key}.volumes.logs.mountPath is "/data", but ${key}.volumes.data.mountPath already has that path; ${fix}`,
      `${key}.volumes.scratch.mountPath is "/tmp", but every pod has that by default; ${fix}`,
      `${key}.volumes.own.mountPath is "/etc/web", but it contains the files of config; ${fix}`,
      `${key}.writable.0 is "/data", but ${key}.volumes.data.mountPath already has that path; ${fix}`,
      `${key}.secrets.files./run/key is "/run/key", but ${key}.config./run/key already has that path; ${fix}`,
    ]);
  });

  it("are not reported again if the service's claims were already checked", () => {
    const volumes = { data: { mountPath: "/data" }, again: { mountPath: "/data" } };
    expect(output({ volumes })).toHaveLength(1);
    expect(output({ volumes }, true)).toEqual([]);
  });
});

it("external volume sources are validated against Kubernetes' types", () => {
  const problems = sourceProblems("quorum:services.web", {
    envValueFrom: {
      HOST_IP: { fieldRef: { path: "status.hostIP" } },
      OK: { fieldRef: { fieldPath: "metadata.name" } },
    },
    envFrom: [{ secretRef: { name: "shop" } }, { secretReference: { name: "shop" } }],
    mounts: { files: { source: { nfs: { server: "nfs.example.com", path: "/x", readonly: true } } } },
  });
  expect(problems.map((one) => `${one.key} ${one.text}`)).toEqual([
    expect.stringMatching(
      /^quorum:services\.web\.env\.HOST_IP\.valueFrom\.fieldRef\.path is not a field of ObjectFieldSel/,
    ),
    expect.stringMatching(
      /^quorum:services\.web\.envFrom\.1\.secretReference is not a field of EnvFromSource; it has configMapRef/,
    ),
    expect.stringMatching(
      /^quorum:services\.web\.volumes\.files\.nfs\.readonly is not a field of NFS.*did you mean readOnly/,
    ),
  ]);
});
