import { type DeliveredObject, placeholderKeys, Placeholders } from "../../../src/plan/delivery/index.ts";

export const object = (apiVersion: string, kind: string, name: string, namespace?: string): DeliveredObject => ({
  apiVersion,
  kind,
  metadata: { name, ...(namespace !== undefined && { namespace }) },
});

const keys = placeholderKeys({ a: ["unset:monitoring.x.url", { b: "unset:monitoring.x.url2" }], c: "set" });
export const placeholders = new Placeholders(keys);
export const secret = (texts: Readonly<Record<string, string>>): DeliveredObject => ({
  ...object("v1", "Secret", "config", "monitoring"),
  data: Object.fromEntries(Object.entries(texts).map(([key, text]) => [key, Buffer.from(text).toString("base64")])),
});
