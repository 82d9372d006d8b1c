import { type Files, imported, type Importing } from "./imported.ts";

/**
 * Translates a Compose file whose project has these files, before its images are read, and for production, where built code gets no
 * `outbound`. `remarks` has the comments, except those that most apps get.
 */
export function translateText(text: string, files: Files = {}, options: Importing = {}) {
  const app = imported(
    { "compose.yaml": text, ...files },
    { stack: "prod", images: undefined, hasRegistry: false, ...options },
  );
  const common =
    /^(unlike in Docker, .* cannot connect|the files that it writes are lost|no port is known|Compose gives others no fixed port|\{?\S*Dockerfile does not exist)/;
  return { ...app, remarks: app.todos.map((todo) => todo.text).filter((one) => !common.test(one)) };
}

/** Those of a service that is built from the user's code. */
export const resources = { requests: { memory: "128Mi" }, limits: { memory: "4Gi" } };
