import { expect, it } from "vitest";
import { serverPod } from "../../../src/operations/backup/fill-server.ts";
import { object } from "../../support/engine-objects.ts";

it("the server of a load writes only to the copy, has shared memory, and gets no clients or sidecars", () => {
  const volumeMounts = [
    { name: "data", mountPath: "/var/lib/postgresql" },
    { name: "archive", mountPath: "/archive" },
    { name: "run", mountPath: "/run" },
  ];
  const spec = {
    initContainers: [
      { name: "owner", volumeMounts: volumeMounts.slice(0, 1) },
      { name: "shipper", restartPolicy: "Always" },
    ],
    containers: [{ name: "exporter" }, { name: "db", args: ["-c", "work_mem=8MB"], volumeMounts }],
    volumes: [
      { name: "archive", persistentVolumeClaim: { claimName: "archive" } },
      { name: "run", emptyDir: {} },
    ],
  };
  const workload = object("StatefulSet", "db", {
    spec: {
      template: { metadata: { labels: { app: "db" } }, spec },
      volumeClaimTemplates: [{ metadata: { name: "data" } }],
    },
  });
  const copy = { name: "data", subPath: ".quorum-fill" };
  expect(serverPod({ workload, claim: "data-db-0", database: "postgres", port: 5432 })).toMatchObject({
    metadata: { labels: { app: "load-data-db-0" } },
    spec: {
      initContainers: [{ name: "owner", volumeMounts: [copy] }],
      containers: [
        {
          args: ["-c", "work_mem=8MB"],
          volumeMounts: [copy, { name: "archive", readOnly: true }, { name: "run" }, {}, { mountPath: "/dev/shm" }],
        },
      ],
      volumes: expect.arrayContaining([{ name: "quorum-fill-memory", emptyDir: { medium: "Memory" } }]) as unknown,
    },
  });
});
