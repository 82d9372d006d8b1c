import * as pulumi from "@pulumi/pulumi";

/** A value, or settings of which some are outputs of other resources. */
type Given<Known> = pulumi.Input<{ readonly [Key in keyof Known]: pulumi.Input<Known[Key]> }>;

const isPlain = (value: unknown) => !pulumi.Output.isInstance(value) && !(value instanceof Promise);

/** Derives a value from arguments: directly if all of them are plain, so that a preview shows it and errors are thrown immediately. */
export function derive<Known, Result>(given: Given<Known>, by: (known: Known) => Result): pulumi.Input<Result> {
  const values: readonly unknown[] = typeof given === "object" ? Object.values(given as object) : [];
  if ([given, ...values].every(isPlain)) return by(given as Known);
  const output: pulumi.Output<unknown> = pulumi.output<unknown>(given);
  return output.apply<Result>((known) => by(known as Known));
}

/** A name that makes its users depend on these resources. Unlike `dependsOn` of a component, it reaches the component's children. */
export function nameAfter(name: pulumi.Input<string>, resources: readonly pulumi.Resource[]): pulumi.Output<string> {
  return pulumi.all([name, pulumi.all(resources.map(({ urn }) => urn))]).apply(([known]) => known);
}
