// A server at Hetzner with its firewall and DNS record, and the app of Pulumi.prod.yaml behind HTTPS. It has run only with mocks.
// Set HCLOUD_TOKEN and the two values at the top of that file. Your SSH agent must have the key.
import * as hcloud from "@pulumi/hcloud";
import * as pulumi from "@pulumi/pulumi";
import { deploy } from "quorum/stack";

const settings = new pulumi.Config();
const zone = settings.require("zone");

const firewall = new hcloud.Firewall("shop", {
  rules: ["22", "80", "443", "6443"].map((port) => ({
    direction: "in",
    protocol: "tcp",
    port,
    sourceIps: ["0.0.0.0/0"],
  })),
});

const server = new hcloud.Server(
  "shop",
  {
    serverType: "cx33",
    location: "nbg1",
    image: "debian-13",
    sshKeys: [settings.require("sshKey")],
    firewallIds: [firewall.id.apply(Number)],
  },
  // A change of these inputs would replace the server, and with it the disk that has all data.
  { protect: true, ignoreChanges: ["image", "userData", "sshKeys"] },
);

const record = new hcloud.ZoneRrset("shop", {
  zone,
  name: "shop",
  type: "A",
  ttl: 300,
  records: [{ value: server.ipv4Address }],
});

export = () =>
  deploy({
    config: {
      controlPlane: { hosts: { "server-1": { address: server.ipv4Address } } },
      services: { web: { ingress: { hostname: `shop.${zone}` } } },
    },
    // The certificate is issued only once the name resolves to the server.
    dependsOn: [record],
  });
