import { X509Certificate } from "node:crypto";
import type { RentedServer } from "../../../e2e/support/rented/servers.ts";
import type { OnServers } from "../journey/on-servers.ts";

/** What the steps of `servers/entry-points` share. */
export interface Story {
  readonly fixture: OnServers;
  readonly server: RentedServer;
}

/** The certificate that the server presents for a name, whatever DNS says. */
export async function presented({ fixture, server }: Story, hostname: string): Promise<X509Certificate> {
  const connect = `openssl s_client -connect ${server.address}:443 -servername ${hostname} </dev/null 2>/dev/null`;
  return new X509Certificate(await fixture.shop.typed(`${connect} | openssl x509`));
}

/** The first page of a name, for a client that trusts only Pebble, whatever DNS says. */
export const visit = ({ fixture, server }: Story, hostname: string): Promise<string> =>
  fixture.shop.curl(`--resolve ${hostname}:443:${server.address} https://${hostname}`);
