/** Claim templates in the order of these names, unless they have others. */
export function withClaimOrder<Template extends { readonly metadata?: { readonly name?: unknown } }>(
  templates: readonly Template[],
  names: readonly string[],
): Template[] {
  const ordered = names.flatMap((name) => templates.find(({ metadata }) => metadata?.name === name) ?? []);
  return ordered.length === templates.length ? ordered : [...templates];
}
