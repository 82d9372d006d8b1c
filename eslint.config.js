import { existsSync } from "node:fs";
import { join } from "node:path";
import { defineConfig, globalIgnores } from "eslint/config";
import tseslint from "typescript-eslint";

/** Their errors quote the input, which may contain secrets. */
const quotingParsers = [
  {
    selector:
      "CallExpression[callee.object.name='JSON'][callee.property.name='parse'], ImportDeclaration[source.value='yaml'] > ImportSpecifier[imported.name=/^parse/]",
    message: "Read with parseJson or parseYaml of src/plan/util: their errors never quote the input.",
  },
];

/** A message that is one string cannot lose its value, which may be secret. */
const problemLiteral = {
  selector: "ObjectExpression[properties.length=2]:has(> Property[key.name='key']):has(> Property[key.name='text'])",
  message: "Create a problem with problemAt of src/plan/util, from its value, rule and fix.",
};

/** Components must get these as arguments, so that they behave the same in any program and with any engine. */
const outsideComponents = [
  ...quotingParsers,
  problemLiteral,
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
];

const environmentModules = {
  group: ["process", "node:process"],
  message: "A component reads no environment: take the value as an argument.",
};

/** Anything that would make a plan impure. */
const outsidePlans = [
  {
    group: ["@pulumi/*"],
    message: "A plan is pure: it decides, and a component makes.",
  },
  {
    regex: "^(node:)?(fs|fs/promises|net|http|https|http2|tls|dns|dgram|child_process|worker_threads|os)$",
    message: "A plan is pure: no files, no network, no processes.",
  },
];

/** Type-aware rules need the page's packages, which `npm run check -- pages` installs. */
const page = existsSync(join(import.meta.dirname, "src/dashboards-ui/node_modules"))
  ? ["src/dashboards-ui/src/**/*.tsx"]
  : [];

export default defineConfig(
  globalIgnores([
    "test/compat/first-release/",
    "node_modules/",
    "**/node_modules/",
    "**/dist/",
    "coverage/",
    ".quorum/",
  ]),
  {
    // Without type-aware rules: the examples import the built package.
    files: ["**/*.{js,mjs,cjs}", "examples/**/*.ts"],
    extends: [tseslint.configs.recommended],
    rules: { eqeqeq: "error", "@typescript-eslint/no-require-imports": "off" },
  },
  {
    ignores: ["examples/**"],
    files: ["**/*.ts", ...page],
    extends: [tseslint.configs.recommendedTypeChecked],
    languageOptions: { parserOptions: { projectService: true, tsconfigRootDir: import.meta.dirname } },
    linterOptions: { reportUnusedDisableDirectives: "error" },
    rules: {
      eqeqeq: "error",
      "no-console": "off",
      "@typescript-eslint/consistent-type-imports": ["error", { fixStyle: "inline-type-imports" }],
      "@typescript-eslint/no-floating-promises": "error",
      "@typescript-eslint/no-import-type-side-effects": "error",
      "@typescript-eslint/no-unused-vars": ["error", { ignoreUsingDeclarations: true }],
      "@typescript-eslint/require-await": "off",
      "@typescript-eslint/switch-exhaustiveness-check": ["error", { considerDefaultExhaustiveForUnions: true }],
    },
  },
  {
    // Cluster responses and recorded inputs are untyped; the assertions check them.
    files: ["test/**/*.ts"],
    rules: {
      "@typescript-eslint/no-base-to-string": "off",
      "@typescript-eslint/no-unsafe-argument": "off",
      "@typescript-eslint/no-unsafe-assignment": "off",
      "@typescript-eslint/no-unsafe-call": "off",
      "@typescript-eslint/no-unsafe-member-access": "off",
      "@typescript-eslint/no-unsafe-return": "off",
    },
  },
  {
    files: ["src/**/*.ts"],
    ignores: ["src/dashboards-ui/**"],
    rules: { "no-restricted-syntax": ["error", ...quotingParsers, problemLiteral] },
  },
  {
    files: ["components/**/*.ts"],
    rules: {
      "no-restricted-imports": ["error", { patterns: [environmentModules] }],
      "no-restricted-syntax": ["error", ...outsideComponents],
    },
  },
  {
    files: ["src/plan/**/*.ts"],
    rules: {
      "no-restricted-imports": ["error", { patterns: [environmentModules, ...outsidePlans] }],
      "no-restricted-syntax": [
        "error",
        ...outsideComponents,
        { selector: "ImportExpression", message: "A plan is pure: it loads nothing while it runs." },
      ],
    },
  },
  { files: ["src/plan/util/*.ts"], rules: { "no-restricted-syntax": "off" } },
);
