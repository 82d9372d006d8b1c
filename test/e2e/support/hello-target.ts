import { dockerHost } from "../../../src/local/tools.ts";
import { shellQuote } from "../../../src/plan/util/index.ts";
import { type Proof, proofKubectl, proofNamespaces, withFileBackend, withoutLogin, withProofKeys } from "./proof.ts";
import { kubeconfig, kubectl } from "./quorum.ts";
import { RealCli } from "./real-engine/real-cli.ts";
import { withKeys } from "./rented/prod-stack.ts";

type Variables = Record<string, string | undefined>;

/** The cluster and the Pulumi CLI with which the README's story runs. */
export interface HelloTarget {
  readonly namespaces: { readonly apps: string; readonly monitoring: string };
  readonly initOptions: string;
  /** The URL that `up` must print, if it is known in advance. */
  readonly url?: string;
  /** The variables of the user's shell. */
  variables(): Promise<Variables>;
  /** The variables that `pulumi login` adds. */
  logIn(): Promise<Variables>;
  adaptStack(text: string): string;
  kubectl(args: readonly string[]): Promise<string>;
  stop(): void;
}

/** The cluster of `npm start`, and conda-forge's Pulumi CLI with stand-ins for its providers. @param backend a directory */
export function localCluster(backend: string): HelloTarget {
  const cli = new RealCli("packaged");
  return {
    namespaces: { apps: "hello-dev", monitoring: "hello-dev-monitoring" },
    initOptions: "",
    url: "http://127.0.0.1:8080",
    variables: async () => ({ KUBECONFIG: kubeconfig, DOCKER_HOST: await dockerHost() }),
    logIn: async () => {
      await cli.start("stand-in");
      return { ...cli.env, PULUMI_BACKEND_URL: `file://${backend}` };
    },
    adaptStack: (text) => text,
    kubectl: (args) => kubectl(args),
    stop: () => cli.stop(),
  };
}

/** The context of `npm run prove`, and the installed Pulumi CLI. */
export function givenContext(proof: Proof): HelloTarget {
  const { context = "", registry } = proof;
  const options = [`--context=${context}`, ...(registry === undefined ? [] : [`--registry=${registry}`])];
  return {
    namespaces: proofNamespaces,
    initOptions: options.map(shellQuote).join(" "),
    variables: () => Promise.resolve(withoutLogin(proof)),
    logIn: () => Promise.resolve(withFileBackend(proof)),
    adaptStack: (text) => withKeys(withProofKeys(text, proof), { namespaces: proofNamespaces }),
    kubectl: (args) => proofKubectl(proof, args),
    stop: () => undefined,
  };
}
