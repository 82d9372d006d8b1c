import type * as pulumi from "@pulumi/pulumi";
import type { SignInSettings } from "../../src/plan/catalog/index.ts";

/** An OpenID Connect provider, its client for a component, and which of its users have access. */
export interface SignInArgs extends Omit<SignInSettings, "scopes" | "groups" | "admins"> {
  /** Secret of the client at the provider. */
  readonly clientSecret: pulumi.Input<string>;
  /** Requested scopes; some providers only return groups for the scope `groups`. @default openid, profile and email */
  readonly scopes?: readonly string[] | undefined;
  /** Groups with access. @default everyone who can sign in */
  readonly groups?: readonly string[] | undefined;
  /** Groups that administer Grafana; they also have access. @default none */
  readonly admins?: readonly string[] | undefined;
}

/** The settings with their defaults. */
export function signInSettings(args: SignInArgs): SignInSettings {
  const { scopes = ["openid", "profile", "email"], groups = [], admins = [] } = args;
  return { ...args, scopes, groups, admins };
}
