import { expect, onTestFinished } from "vitest";
import type { Step } from "../journey/journey.ts";
import { onServer } from "../journey/on-servers.ts";
import type { Story } from "./story.ts";

const [wrapper, keys] = ["/usr/local/sbin/kubeadm", "/home/debian/.ssh/authorized_keys"];

/** The server's logins then last 50 seconds instead of hours. */
const shortenLogins = `real=$(command -v kubeadm)
cat >${wrapper} <<END
#!/bin/bash
exec $real "\\\${@/#4h/50s}"
END
chmod +x ${wrapper}`;

export function colleagueStep(step: Step, { fixture: { shop }, server }: Story): void {
  step(
    "a colleague whose key was removed is refused once the credential ends, and another notices nothing",
    async () => {
      const [leaver, stayer] = [await shop.quickClone(), await shop.quickClone()];
      onTestFinished(async () => void (await onServer(server, `rm -f ${wrapper}`)));
      await leaver.shell(
        "git config user.email leaver@example.com && ssh-keygen -q -t ed25519 -N '' -C leaver -f ../key",
      );
      await onServer(server, `${shortenLogins}\necho '${leaver.read("../key.pub").trim()}' >>${keys}`);
      const asLeaver = (line: string) => leaver.typed(`ssh-agent sh -c 'ssh-add -q ../key && ${line}' 2>&1`);
      const readKey = "npx quorum exec web -- printenv PAYMENT_KEY";

      await asLeaver(readKey);
      expect(await onServer(server, "grep -h /exec /var/log/kubernetes/audit/*.log | tail -n 1")).toContain(
        '"username":"ssh:leaver@example.com"',
      );
      const { credential } = JSON.parse(leaver.read(".quorum/prod.kubeconfig.login.json"));
      leaver.write({ "../kept.pem": credential.clientCertificateData + credential.clientKeyData });
      const withKeptCopy = () => leaver.kubectl("--client-certificate ../kept.pem --client-key ../kept.pem get nodes");
      expect(await withKeptCopy()).toContain("server-1");
      await onServer(server, `sed -i '/ leaver$/d' ${keys}`);

      // This command outlasts its credential.
      expect(await stayer.typed("npx quorum exec db -- sh -c 'sleep 55; echo done'")).toBe("done\n");
      expect(await stayer.kubectl("get nodes -o name 2>&1")).toBe("node/server-1\n");
      expect(await stayer.typed("npx quorum status --json 2>&1")).not.toMatch(/ssh|login|kubeconfig/i);

      await expect(asLeaver(readKey)).rejects.toThrow(/Permission denied/);
      await expect(withKeptCopy()).rejects.toThrow(/must be logged in/);
      expect(await leaver.shell("grep -rlE 'PRIVATE KEY|client-key-data|token:' .quorum || true")).toBe("");
    },
  );
}
