import { expect } from "vitest";
import { ownCertificate } from "../../../support/own-certificate.ts";
import type { Step } from "../journey/journey.ts";
import { patiently, type Story } from "./story.ts";

const up = "npx quorum up --yes";
const setCertificate = "cat ../cert.pem ../key.pem | npx quorum secret set certificate";
const redirect = {
  tls: { issuer: "letsencrypt" },
  annotations: { "nginx.ingress.kubernetes.io/from-to-www-redirect": "true" },
};
const service = {
  image: "web",
  port: 8080,
  user: "1000",
  resources: { cpuMillis: 10, memoryMiB: 32, memoryLimitMiB: 256 },
};

/** The hostnames and certificates of a tenant, at the owner's Traefik. */
export function routeSteps(step: Step, { fixture: { shop }, server, blog }: Story): void {
  const writeCertificate = ({ cert, key } = ownCertificate("own.blog.example.com")) =>
    blog.write({ "../cert.pem": cert, "../key.pem": key });
  const visitOwn = () =>
    blog.typed(
      "curl -sS --max-time 20 -o /dev/null -w '%{http_code}' --cacert ../cert.pem https://own.blog.example.com",
    );

  step("the blog cannot take the shop's hostname", async () => {
    const taken = { "services/web/ingress/hostname": "shop.example.com" };
    for (const command of ["preview", "up"])
      expect(await blog.withKeys(taken, () => blog.exits(1, `npx quorum ${command}`))).toContain("shop.example.com");
    expect(await shop.kubectl("get ingresses -n blog-prod")).not.toContain("shop.example.com");
  });

  step("www redirects with a valid certificate in both spellings, and up names a URL without one", async () => {
    blog.edit({
      "services/web/ingress": { ...redirect, hostname: "blog.example.com" },
      "services/edge": {
        ...service,
        ingress: { ...redirect, hostname: ["edge.example.com", "www.edge.example.com"] },
        outbound: [{ subnet: `${server.address}/32`, port: 80 }],
      },
      "services/own": {
        ...service,
        ingress: { hostname: "own.blog.example.com", tls: { certificate: { secure: "unset" } } },
      },
      "services/lost": { ...service, ingress: { hostname: "lost.example.com", tls: redirect.tls } },
    });
    await blog.commit();
    writeCertificate();
    const output = await blog.shown(`${setCertificate}\n${up}`);
    expect(output).toContain("lost.example.com");
    const { workloads } = await blog.status();
    const named = workloads.filter(({ problems, warnings = [] }) =>
      [...problems, ...warnings].join().includes("https://"),
    );
    expect(named.map(({ name }) => name)).toEqual(["lost"]);
    for (const name of ["blog.example.com", "edge.example.com"])
      expect(await blog.curl(`-o /dev/null -w '%{redirect_url}' https://www.${name}/a`)).toBe(`https://${name}/a`);
    // A pod reaches its stack's public hostname.
    const script = 'fetch("http://blog.example.com", { redirect: "manual" }).then(({ status }) => console.log(status))';
    expect(await blog.typed(`npx quorum exec edge -- node -e '${script}'`)).toContain("308");
  });

  step("secret set replaces an own certificate, but not with a wrong one", async () => {
    expect(await visitOwn()).toBe("200");
    writeCertificate(ownCertificate("example.com"));
    expect(await blog.exits(1, setCertificate)).toContain("own.blog.example.com");
    writeCertificate();
    await blog.shown(setCertificate);
    await expect.poll(visitOwn, patiently).toBe("200");
  });

  step("Traefik restarts although a tenant denies it access, and serves that tenant again after its up", async () => {
    await shop.kubectl("delete rolebinding quorum-traefik -n blog-prod");
    await shop.kubectl("rollout restart daemonset/traefik -n ingress");
    await shop.kubectl("rollout status daemonset/traefik -n ingress --timeout=180s");
    await shop.curl("https://shop.example.com");
    blog.edit({
      ...{ "services/edge": undefined, "services/own": undefined, "services/lost": undefined },
      "services/web/ingress/annotations": undefined,
    });
    await blog.commit();
    await blog.shown(up);
    await expect
      .poll(() => blog.curl("-o /dev/null -w '%{http_code}' https://blog.example.com"), patiently)
      .toBe("200");
    expect(await shop.kubectl("get validatingadmissionpolicies -o name")).not.toContain("acme-hold.blog-prod");
  });
}
