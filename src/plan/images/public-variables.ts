/** The prefixes with which Next.js, Vite, Create React App, Nuxt, Gatsby, Expo, Vue CLI, SvelteKit and Astro mark variables for the browser. */
const publicPrefix = /^(NEXT_PUBLIC|VITE|REACT_APP|NUXT_PUBLIC|GATSBY|EXPO_PUBLIC|VUE_APP|PUBLIC)_\w/;

/** Whether a framework writes a variable's value into its pages, during the build. */
export const isPublicVariable = (name: string): boolean => publicPrefix.test(name);

/** The arguments that instructions of a Dockerfile can read: an `ARG` ends with its stage, and one before `FROM` is only for that line. */
export function usableArguments(dockerfile: string): string[] {
  const lines = dockerfile.replace(/^[ \t]*#.*\n/gm, "").replace(/\\[ \t]*\r?\n/g, " ");
  const [, ...stages] = lines.split(/^[ \t]*FROM\s/im);
  return stages.flatMap((stage) =>
    [...stage.matchAll(/^[ \t]*ARG[ \t]+(.*)/gim)].flatMap(({ 1: words = "", index }) =>
      // The stage may be the base of a later one, which inherits its arguments.
      /^[ \t]*(RUN|ENV)\s/im.test(stage.slice(index)) || isBaseOfAnother(stage, stages)
        ? (words.match(/(?<=^|\s)[A-Za-z_]\w*(?==|\s|$)/g) ?? [])
        : [],
    ),
  );
}

function isBaseOfAnother(stage: string, stages: readonly string[]): boolean {
  const name = /^.*\sAS[ \t]+(\S+)/i.exec(stage)?.[1]?.toLowerCase();
  return stages.some((other) => /^(?:\s*--\S+)*\s*(\S+)/.exec(other)?.[1]?.toLowerCase() === name);
}
