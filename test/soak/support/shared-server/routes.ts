import { expect, test } from "vitest";
import type { RentedServer } from "../../../e2e/support/rented/servers.ts";
import type { SmallShop } from "../../../e2e/support/rented/small-shop.ts";
import { ownCertificate } from "../../../support/own-certificate.ts";
import type { Blog } from "./blog.ts";

const up = "npx quorum up --stack prod --yes";
const setCertificate = "cat ../cert.pem ../key.pem | npx quorum secret set certificate --stack prod";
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
const patience = { timeout: 120_000, interval: 2000 };

/** The hostnames and certificates of a tenant, at the owner's Traefik. */
export function routeTests({ server, shop, blog }: { server: RentedServer; shop: SmallShop; blog: Blog }): void {
  let original = "";
  const writeCertificate = ({ cert, key } = ownCertificate("own.blog.example.com")) =>
    blog.write({ "../cert.pem": cert, "../key.pem": key });
  const visitOwn = () =>
    blog.typed(
      "curl -sS --max-time 20 -o /dev/null -w '%{http_code}' --cacert ../cert.pem https://own.blog.example.com",
    );

  test("the blog cannot take the shop's hostname", async () => {
    original = blog.read("Pulumi.prod.yaml");
    blog.edit({ "services/web/ingress/hostname": "shop.example.com" });
    const output = await blog
      .shown("! npx quorum preview --stack prod")
      .finally(() => blog.write({ "Pulumi.prod.yaml": original }));
    expect(output).toMatch(/claims shop.example.com, but stack prod of shop\S* serves/);
  });

  test("www redirects with a valid certificate in both spellings, and up names a URL without one", async () => {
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
    expect(output).toContain("HTTPS for lost.example.com follows by itself");
    expect(output).not.toMatch(/warning: .*https:/);
    expect(await blog.shown("npx quorum status --stack prod")).toContain("certificate of https://lost.example.com");
    for (const name of ["blog.example.com", "edge.example.com"])
      expect(await blog.curl(`-o /dev/null -w '%{redirect_url}' https://www.${name}/a`)).toBe(`https://${name}/a`);
  });

  test("a pod reaches its stack's public hostname", async () => {
    const script = 'fetch("http://blog.example.com", { redirect: "manual" }).then(({ status }) => console.log(status))';
    expect(await blog.typed(`npx quorum exec edge --stack prod -- node -e '${script}'`)).toContain("308");
  });

  test("secret set replaces an own certificate, but not with a wrong one", async () => {
    expect(await visitOwn()).toBe("200");
    writeCertificate(ownCertificate("example.com"));
    expect(await blog.shown(`! ${setCertificate}`)).toContain("and not for own.blog.example.com");
    writeCertificate();
    await blog.shown(setCertificate);
    await expect.poll(visitOwn, patience).toBe("200");
  });

  test("Traefik restarts although a tenant denies it access, and serves that tenant again after its up", async () => {
    await shop.kubectl("delete rolebinding quorum-traefik -n blog-prod");
    await shop.kubectl("rollout restart daemonset/traefik -n ingress");
    await shop.kubectl("rollout status daemonset/traefik -n ingress --timeout=180s");
    await shop.curl("https://shop.example.com");
    blog.write({ "Pulumi.prod.yaml": original });
    await blog.commit();
    await blog.shown(up);
    await expect.poll(() => blog.curl("-o /dev/null -w '%{http_code}' https://blog.example.com"), patience).toBe("200");
    expect(await shop.kubectl("get validatingadmissionpolicies -o name")).not.toContain("acme-hold.blog-prod");
  });
}
