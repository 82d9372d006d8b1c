import { isProduction } from "../../../policy/check-policy.ts";
import { valueAt } from "../../plan/util/index.ts";
import { stringsOf } from "../compose/compose-file.ts";
import { publicImage } from "../images/builds.ts";
import { isOwnCode, type Service } from "../images/built-image.ts";
import { isForPrograms } from "../images/known-images.ts";
import { publicImageFacts } from "../images/public-images.ts";
import { networksOf } from "../network/call-graph.ts";
import type { App } from "./app.ts";

const subnet = "0.0.0.0/0";
const installs =
  /\b(apk add|(apt|apt-get|yum|dnf)( -\S+)* install|(npm|pnpm|yarn|pip3?|bundle|composer) (install|ci|i))\b/;

/**
 * `outbound` of a service or a job. Built code can have any URL, as it can have the name of any service. In a stack for production, where the
 * policy is mandatory, the exception is left to the user.
 */
export function outboundOf(service: Service, { project, files, stack, report }: App): object[] {
  const { label, keys } = service;
  const isInternal = (network: string) => valueAt(project.content, ["networks", network, "internal"]) === "true";
  const networks = networksOf(keys);
  if ((networks.length > 0 && networks.every(isInternal)) || keys["network_mode"] === "none") return [];
  const { Entrypoint, Cmd } = service.image?.built?.own ?? {};
  const command = [keys["entrypoint"] ?? Entrypoint, keys["command"] ?? Cmd].flatMap(stringsOf).join(" ");
  if ((installs.test(command) || isOwnCode(service, files)) && !isProduction(stack))
    return [80, 443].map((port) => ({ subnet, port, reason: "as in Docker" }));
  const image = publicImage(keys, files);
  const { outbound = [] } = publicImageFacts(image);
  if (outbound.length === 0 && !isForPrograms(image))
    report(
      undefined,
      `unlike in Docker, {} cannot connect to the internet; add to each that needs to: outbound: [{ subnet: ${subnet}, port: 443, reason: it calls other sites }]`,
      label,
    );
  return outbound.map((written) => {
    const [port, protocol] = String(written).split("/");
    return { subnet, port: Number(port), ...(protocol !== undefined && { protocol }) };
  });
}
