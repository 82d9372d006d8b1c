import type { Session } from "../../engine/session/session.ts";
import type { Outcome } from "../../engine/runtime/monitor.ts";
import type { Registration } from "../../engine/runtime/registration.ts";
import { ImageProvider } from "../../engine/images/image.ts";
import { secretReader } from "../../engine/stack-file/stack-secrets.ts";
import { mapStrings } from "../../plan/util/index.ts";
import { placeholderProviders } from "../../engine/session/render-program.ts";

/**
 * Finds the images of a deployable render by their content, which `up` and `--push` give them as a tag. The stack's own tag is never used:
 * it moves.
 */
export class DeliveryImages {
  /** One for each image that the registry does not have. */
  readonly problems: string[] = [];
  readonly #maker: ImageProvider;
  readonly #secrets: ReturnType<typeof secretReader>;

  constructor({ workspace, config, tools, pushed, log }: Session, push: boolean) {
    this.#maker = new ImageProvider({ workspace, preview: !push, log, docker: () => tools.docker(), pushed });
    this.#secrets = secretReader(workspace, "quorum", { stack: config.stack, secrets: "available" });
  }

  async make(resource: Registration): Promise<Outcome> {
    const outcome = await this.#maker.make({ ...resource, inputs: this.#inputsOf(resource) });
    const result = this.#maker.results.find(({ name }) => name === resource.name);
    if (result?.reference !== undefined) return outcome;
    const name = resource.name.replace(/-image$/, "");
    const fix = `run render with --push, or set quorum:images.builds.${name}.digest`;
    this.problems.push(
      result?.fault === undefined
        ? `image ${name} of this commit was never pushed; ${fix}`
        : `image ${name}: ${result.fault}`,
    );
    // The rest of the stack is still checked.
    return placeholderProviders.image(resource);
  }

  #inputsOf({ inputs }: Registration): Registration["inputs"] {
    const { registry, ...others } = this.#withSecrets(inputs) as Record<string, unknown>;
    const { password } = (registry ?? {}) as { readonly password?: unknown };
    // Without the stack's own credentials, those of `docker login` are used.
    const isMissing = typeof password === "string" && password.startsWith("unset:");
    return registry === undefined || isMissing ? others : { ...others, registry };
  }

  /** Builds need the values of credentials and arguments, of which the render only has placeholders. */
  #withSecrets(value: unknown): unknown {
    return mapStrings(value, (text) =>
      text.startsWith("unset:") ? this.#secrets.resolve({ secure: "" }, text.slice("unset:".length)) : text,
    );
  }
}
