import { expect, it } from "vitest";
import { knownImage } from "../../../src/plan/images/known-images.ts";
import { knownImages } from "../../../src/config/read-known-images.ts";

it.each([
  ["postgres:18", 5432, "999:999"],
  ["docker.io/library/postgres:17.2-alpine", 5432, "70:70"],
  ["redis:8", 6379, "999:999"],
  ["valkey/valkey:8-alpine", 6379, "999:1000"],
  ["nginx:1.29-alpine", 80, "101:101"],
  ["pgvector/pgvector:pg17", 5432, "999:999"],
  ["apache/kafka:4.1.0", 9092, "1000:1000"],
])("%s is known in any spelling", (image, port, user) => {
  expect(knownImage(image, knownImages())).toMatchObject({ port, user });
});

it("an image of another registry is known too, and has no port if its workers have none", () => {
  expect(knownImage("docker.n8n.io/n8nio/n8n:1.110.1", knownImages())).toEqual({
    portFrom: ["N8N_PORT"],
    web: true,
    user: "1000:1000",
  });
});

it.each(["ghcr.io/example/postgres:18", "bitnami/postgres:18", "constructor:1", "app"])("%s is not", (image) => {
  expect(knownImage(image, knownImages())).toBeUndefined();
});
