import * as pulumi from "@pulumi/pulumi";
import { secretHashAsync } from "../../src/plan/util/index.ts";

/**
 * A hash of secrets that is not secret itself: otherwise the whole pod template would be secret, and no preview could show its changes.
 * It reveals no more than secretHash does.
 *
 * @param scope the owner of the secrets, so that equal secrets of two owners have different hashes
 */
export function publicHash(
  secrets: Readonly<Record<string, pulumi.Input<string>>> | pulumi.Output<Record<string, string>>,
  scope: pulumi.Input<string>,
): pulumi.Output<string> {
  const strings: pulumi.Input<Record<string, string>> = pulumi.output(secrets);
  return pulumi.unsecret(pulumi.all([strings, scope]).apply(([content, of]) => secretHashAsync(content, of)));
}
