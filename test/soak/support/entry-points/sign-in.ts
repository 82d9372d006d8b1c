import { hash } from "node:crypto";
import { expect } from "vitest";
import { parse } from "yaml";
import { blockWith } from "../../../support/code-blocks.ts";
import type { Step } from "../journey/journey.ts";
import type { Story } from "./story.ts";

const site = "https://admin.example.com";

/** The manual's example with oauth2-proxy. A file of passwords takes the place of an account at GitHub. */
export function signInStep(step: Step, { fixture: { shop } }: Story): void {
  step("a visitor who is not signed in does not reach the app, and one who is does", async () => {
    const example = parse(blockWith("docs/apps/ingress.md", "auth-url")) as Record<string, Record<string, object>>;
    const { admin, login } = example["quorum:services"] ?? {};
    const resources = { cpuMillis: 10, memoryMiB: 32, memoryLimitMiB: 256 };
    shop.edit({
      "security/generatedSecrets/login": {},
      "services/admin": { ...admin, image: "web", user: "1000", resources },
      "services/login": { ...login, resources },
    });
    shop.edit({
      "services/login/env/OAUTH2_PROXY_HTPASSWD_FILE": "/etc/login-secrets/htpasswd",
      "services/login/env/OAUTH2_PROXY_HTPASSWD_USER_GROUPS": "example",
      "services/login/secrets/files": { htpasswd: { secure: "unset" } },
    });
    await shop.commit();
    await shop.shown(`echo 'anna:{SHA}${hash("sha1", "open-sesame", "base64")}' | npx quorum secret set htpasswd`);
    await shop.shown("echo secret-of-no-app | npx quorum secret set OAUTH2_PROXY_CLIENT_SECRET\nnpx quorum up");
    await shop.commit();
    const redirectOf = (request: string): Promise<string> => shop.curl(`-o /dev/null -w '%{redirect_url}' ${request}`);
    const start = await redirectOf(`-H 'X-Auth-Request-User: anna' ${site}/user`);
    expect(start).toContain(`${site}/oauth2/start?rd=`);
    const atGitHub = new URL(await redirectOf(`'${start}'`));
    expect([atGitHub.host, atGitHub.searchParams.get("redirect_uri")]).toEqual([
      "github.com",
      `${site}/oauth2/callback`,
    ]);
    expect(decodeURIComponent(atGitHub.searchParams.get("state") ?? "")).toContain(`${site}/user`);
    await redirectOf(`-c ../cookies -d 'username=anna&password=open-sesame' ${site}/oauth2/sign_in`);
    expect(await shop.curl(`-b ../cookies -H 'X-Auth-Request-User: root' ${site}/user`)).toBe("hello, anna");

    // Only the annotation now gives Traefik its connection.
    shop.edit({ "services/login/ingress": undefined });
    await shop.commit();
    await shop.shown("npx quorum up");
    expect(await shop.curl(`-b ../cookies ${site}/user`)).toBe("hello, anna");
    shop.edit({ "services/admin": undefined, "services/login": undefined });
    await shop.commit();
  });
}
