// The lint rules of this repository. .oxlintrc.json says where each applies.

/** A rule that reports the nodes which match a selector. @param {...{ selector: string, message: string }} patterns */
const forbid = (...patterns) => ({
  create: (context) =>
    Object.fromEntries(
      patterns.map(({ selector, message }) => [selector, (node) => context.report({ node, message })]),
    ),
});

export default {
  meta: { name: "quorum" },
  rules: {
    // Their errors quote the input, which may contain secrets.
    "no-quoting-parser": forbid({
      selector:
        "CallExpression[callee.object.name='JSON'][callee.property.name='parse'], ImportDeclaration[source.value='yaml'] > ImportSpecifier[imported.name=/^parse/]",
      message: "Read with parseJson or parseYaml of src/plan/util: their errors never quote the input.",
    }),
    // A message that is one string cannot lose its value, which may be secret.
    "no-problem-literal": forbid({
      selector:
        "ObjectExpression[properties.length=2]:has(> Property[key.name='key']):has(> Property[key.name='text'])",
      message: "Create a problem with problemAt of src/plan/util, from its value, rule and fix.",
    }),
    // Components must get these as arguments, so that they behave the same in any program and with any engine.
    "no-ambient-input": forbid(
      {
        selector:
          "MemberExpression[object.name='process'][property.name='env'], MemberExpression[object.name='process'][property.value='env']",
        message: "A component reads no environment: take the value as an argument.",
      },
      {
        selector: "NewExpression[callee.property.name='Config'], NewExpression[callee.name='Config']",
        message: "Only src/program/load-config.ts reads the configuration: take the value as an argument.",
      },
      {
        selector:
          "CallExpression[callee.property.name=/^get(Stack|Project)$/], CallExpression[callee.name=/^get(Stack|Project)$/]",
        message: "A component does not know its stack: take the name as an argument.",
      },
      {
        selector: "NewExpression[callee.property.name='Provider'], NewExpression[callee.name=/Provider$/]",
        message: "Providers come through the options and flow by parent.",
      },
    ),
    "no-dynamic-import": forbid({
      selector: "ImportExpression",
      message: "A plan is pure: it loads nothing while it runs.",
    }),
  },
};
