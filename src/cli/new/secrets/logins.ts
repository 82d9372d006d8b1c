import type { ComposeService } from "../app.ts";
import type { App } from "../compose-service.ts";
import { publicImage } from "../images/builds.ts";
import { isDataTool, portsOf } from "../images/image-ports.ts";
import { isLogin, isOfConnection } from "./secret-names.ts";

/** Says how to read the generated values that people or their own programs sign in with. */
export function reportLogins({ name, keys }: ComposeService, isExposed: boolean, app: App): void {
  const { services, secrets, builds, files, namespace, report } = app;
  const isDatabase = portsOf(publicImage(keys, files))?.internal === true;
  const isAdministered = services.some((item) => isDataTool(publicImage(item.keys, files)));
  if (isDatabase && !isAdministered) return;
  const hasUsers = isDatabase || isExposed || (builds.has(name) && services.length === 1);
  for (const [variable, source] of Object.entries(secrets.services.get(name)?.generated ?? {})) {
    const isShared = [...secrets.services].some(
      ([other, { generated }]) => other !== name && Object.values(generated).includes(source),
    );
    // MinIO has a console, for the same password as that of its clients.
    const isOfConsole = isDatabase || (!builds.has(name) && variable === "MINIO_ROOT_PASSWORD");
    const isForClients = isShared && isOfConnection(variable) && !isOfConsole;
    if (
      !isLogin(variable) &&
      !(hasUsers && /pass|pwd|^(api_?keys?|(api_?|auth_|access_)?token)$/i.test(variable) && !isForClients)
    )
      continue;
    const [secret = "", key = ""] = source.split("/");
    const read = `kubectl get secret ${secret} -n ${namespace} -o jsonpath='{.data.${key}}' | base64 -d`;
    report(
      ["services", name, "environment", variable],
      `${variable} of {} is generated; to sign in, read it with: ${read}`,
      name,
    );
  }
}
