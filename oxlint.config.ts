import type { OxlintConfig, OxlintOverride } from "oxlint";
import { type Folder, commonImports, folders, testImports } from "./tools/layout.ts";

interface Restriction {
  readonly regex: string;
  readonly importNames?: string[];
  readonly message: string;
}

/** Patterns in which every import is forbidden except relative ones and the given packages. */
function forbidAllExcept(names: readonly string[]): string[] {
  const allowed = names.flatMap((name) => (name === "node:*" ? [name, "node:*/**"] : [name, `${name}/**`]));
  return ["*", "@*/*", "!.", "!..", "!./**", "!../**", ...allowed.map((name) => `!${name}`)];
}

/** The deepest that a source file may lie below its layer for the order of layers to be enforced. */
const depthMax = 3;

/** Matches imports of higher layers, and of the files directly in `src`, from `depth` folders below a layer. */
function higherLayerPattern({ layers = [] }: Folder, layer: string, depth: number): Restriction {
  const index = layers.indexOf(layer);
  const higher = layers.slice(index + 1);
  const [parent, child] = layer.split("/");
  const siblings = higher.flatMap((each) => (each.startsWith(`${parent}/`) ? each.split("/").slice(1) : []));
  const outsidePattern = (levels: number, names: readonly string[]) =>
    `(\\.\\./){${levels}}((${names.join("|") || "-"})/|[^/]+$)`;
  const patterns =
    child === undefined
      ? [outsidePattern(depth + 1, higher)]
      : [outsidePattern(depth + 1, siblings), outsidePattern(depth + 2, higher)];
  return {
    regex: `^(${patterns.join("|")})`,
    message: `${layer} may import only the layers below it: ${layers.slice(0, index).join(", ") || "none"}.`,
  };
}

/** Matches the imports, from any depth of a layer, of these folders and files under `src`. */
function forbiddenInTestsPattern(layer: string, paths: readonly string[]): Restriction {
  return {
    regex: `^(\\.\\./)+(${paths.join("|")})[/.]`,
    message: `The tests of ${layer} must not import ${paths.join(", ")}.`,
  };
}

/** Internal modules of the services resolve only under the source export condition, which only tests use. */
const unpublished = { regex: "^@quorate/services/.*/", message: "Import an entry point of @quorate/services." };

/** A package imports its own files by relative path, and other packages only by name. */
function importRule(
  folder: Folder,
  more: readonly string[],
  restrictions: readonly Restriction[] = [],
): NonNullable<OxlintOverride["rules"]> {
  const types = folder.importsTypes ?? [];
  const limited = Object.entries(folder.importsOnly ?? {}).filter(() => !more.includes("node:*"));
  const allowed = [...commonImports, ...folder.imports, ...types, ...limited.map(([name]) => name), ...more];
  const message = `${folder.path} may import only its own files${allowed.map((name) => `, ${name}`).join("")}.`;
  return {
    "eslint/no-restricted-imports": [
      "error",
      {
        patterns: [
          // This pattern must come first, because a negated pattern that allows an import hides the patterns after it.
          { regex: "^\\.\\.?/(.*/)?(src|dist)/", message: "Import another package by its name." },
          ...(more.length === 0 ? [unpublished] : []),
          ...restrictions,
          { group: forbidAllExcept(allowed), message },
        ],
        paths: [
          ...types.map((name) => ({
            name,
            allowTypeImports: true,
            message: `Only types of ${name} may be imported.`,
          })),
          ...limited.map(([name, names]) => ({ name, allowImportNames: [...names] })),
        ],
      },
    ],
  };
}

const impureProperties = [
  { object: "Math", property: "random", message: "Randomness is passed in." },
  { object: "AbortSignal", property: "timeout", message: "Time is passed in." },
];

const admissionProperties = ["gate", "heap"].map((property) => ({
  property,
  message: "Declare the operation's lane and cost instead. The pipeline admits it.",
}));

const purity: NonNullable<OxlintOverride["rules"]> = {
  "eslint/no-restricted-properties": ["error", ...impureProperties],
  "eslint/no-restricted-globals": [
    "error",
    { name: "Date", message: "Time is passed in." },
    ...["globalThis", "process", "performance", "crypto", "fetch", "setTimeout", "setInterval", "setImmediate"].map(
      (name) => ({ name, message: "What the platform offers is passed in." }),
    ),
  ],
};

const testFiles = ["*.test.ts", "*.test-support.ts"];

const processes = {
  regex: "^(node:child_process|@quorate/harness|playwright-core)$",
  message: "Name a test that starts processes *.e2e.test.ts.",
};
const needsIo = "Name a test that uses sockets or writes to disk *.io.test.ts.";
const sockets = {
  regex: "^(node:(dgram|http|http2|https|net|tls)|@quorate/harness/(network|ports))$",
  message: needsIo,
};
const disk = { regex: "^node:os$", importNames: ["tmpdir"], message: needsIo };

/** What the tests of each tier must not import. A later entry overrides an earlier one. */
const tiers = Object.entries({
  "*.test.ts": [processes, sockets, disk],
  "*.io.test.ts": [processes],
  "*.e2e.test.ts": [],
}).map(([name, banned]) => ({ name, patterns: banned.map((pattern) => ({ ...pattern, allowTypeImports: true })) }));

const pollingRule: NonNullable<OxlintOverride["rules"]> = {
  "eslint/no-restricted-properties": [
    "error",
    { object: "expect", property: "poll", message: "Use eventually from @quorate/harness/wait." },
    { object: "vi", property: "waitFor", message: "Use eventually from @quorate/harness/wait." },
    { object: "vi", property: "waitUntil", message: "Use eventually from @quorate/harness/wait." },
  ],
};

const importsOfTests = (folder: Folder): string[] => [folder.name, ...testImports, ...(folder.inTests ?? [])];

const perFolder: OxlintOverride[] = folders.flatMap((folder) => [
  {
    files: [`${folder.path}/**/*.{ts,tsx}`],
    rules: { ...importRule(folder, []), ...(folder.pure ? purity : {}) },
  },
  ...Object.entries(folder.importsOfFile ?? {}).map(([file, names]) => ({
    files: [`${folder.path}/${file}`],
    rules: importRule({ ...folder, imports: [...folder.imports, ...names] }, []),
  })),
  // A later override wins, so a layer must come before its subfolders.
  ...(folder.layers ?? []).toReversed().flatMap((layer) =>
    Array.from({ length: depthMax + 1 }, (_, depth) => ({
      files: [`${folder.path}/src/${layer}/${"*/".repeat(depth)}*.ts`],
      rules: importRule(folder, [], [higherLayerPattern(folder, layer, depth)]),
    })),
  ),
  {
    files: [...testFiles.map((name) => `${folder.path}/**/${name}`), `${folder.path}/examples/**/*.ts`],
    rules: {
      ...importRule(folder, importsOfTests(folder)),
      ...pollingRule,
      "eslint/no-restricted-globals": "off",
    },
  },
  ...tiers.map(({ name, patterns }) => ({
    files: [`${folder.path}/**/${name}`],
    rules: importRule(folder, importsOfTests(folder), patterns),
  })),
  ...Object.entries(folder.forbiddenInTests ?? {}).flatMap(([layer, paths]) =>
    [{ name: "*.test-support.ts", patterns: [] }, ...tiers].map(({ name, patterns }) => ({
      files: [`${folder.path}/src/${layer}/**/${name}`],
      rules: importRule(folder, importsOfTests(folder), [...patterns, forbiddenInTestsPattern(layer, paths)]),
    })),
  ),
]);

const config: OxlintConfig = {
  plugins: ["typescript", "import", "oxc", "unicorn", "promise", "node", "vitest"],
  categories: { correctness: "error", suspicious: "error" },
  env: { node: true, es2026: true },
  options: { typeAware: true, denyWarnings: true, reportUnusedDisableDirectives: "error" },
  // The code samples shown on the page are separate programs that use globals from its runtime. A test compiles them.
  ignorePatterns: ["**/node_modules/**", "**/dist/**", "**/src/gen/**", "apps/visualizer/src/texts/shown/**"],
  rules: {
    "eslint/eqeqeq": "error",
    "eslint/max-lines-per-function": ["error", { max: 70, skipComments: true }],
    "eslint/no-console": "error",
    "eslint/no-var": "error",
    "eslint/prefer-const": "error",
    "import/no-cycle": ["error", { ignoreTypes: false }],
    // Components import their style sheets.
    "import/no-unassigned-import": ["error", { allow: ["**/*.css"] }],
    "typescript/consistent-type-imports": "error",
    "typescript/no-explicit-any": "error",
    "typescript/no-floating-promises": "error",
    "typescript/no-misused-promises": "error",
    "typescript/no-non-null-assertion": "error",
    "typescript/only-throw-error": "error",
    "typescript/prefer-promise-reject-errors": "error",
    "typescript/return-await": ["error", "error-handling-correctness-only"],
    "typescript/switch-exhaustiveness-check": ["error", { considerDefaultExhaustiveForUnions: true }],
    "unicorn/prefer-node-protocol": "error",
    "vitest/valid-expect": ["error", { maxArgs: 2 }],
    // Branded ids and decoded bytes need assertions; the compiler finds missing returns; the rest is a matter of taste.
    "eslint/no-new": "off",
    "eslint/no-shadow": "off",
    "eslint/no-underscore-dangle": "off",
    "eslint/no-unmodified-loop-condition": "off",
    "import/no-named-as-default-member": "off",
    "promise/always-return": "off",
    "promise/no-callback-in-promise": "off",
    "typescript/consistent-return": "off",
    "typescript/no-meaningless-void-operator": "off",
    "typescript/no-unnecessary-type-parameters": "off",
    "typescript/no-unsafe-class-instance-assignment": "off",
    "typescript/no-unsafe-never": "off",
    "typescript/no-unsafe-type-assertion": "off",
    "unicorn/consistent-function-scoping": "off",
    "unicorn/require-module-specifiers": "off",
  },
  overrides: [
    {
      files: [...testFiles.map((name) => `**/${name}`), "test/**/*.ts"],
      rules: {
        ...pollingRule,
        // Random tests print their seed.
        "eslint/no-console": "off",
        // Hooks and helper functions also contain assertions.
        "vitest/expect-expect": "off",
        "vitest/no-conditional-expect": "off",
        "vitest/no-standalone-expect": "off",
        "vitest/require-to-throw-message": "off",
        "eslint/max-lines-per-function": "off",
        "typescript/no-non-null-assertion": "off",
      },
    },
    // These files export test suites that take the test runner as an argument.
    { files: ["packages/*/src/testing/**"], rules: { "eslint/max-lines-per-function": "off" } },
    { files: ["tools/**", "test/**", "apps/demo/**", "examples/**"], rules: { "eslint/no-console": "off" } },
    // A transaction has a `then` list, both in its JSON document and in the CLI command.
    {
      files: ["**/txn*.ts", "test/cluster/transactions.e2e.test.ts", "test/simulation/{calls.test,progress-calls}.ts"],
      rules: { "unicorn/no-thenable": "off" },
    },
    ...tiers.map(
      ({ name, patterns }): OxlintOverride => ({
        files: [`{test,tools}/**/${name}`],
        rules: { "eslint/no-restricted-imports": ["error", { patterns }] },
      }),
    ),
    ...perFolder,
    {
      files: ["packages/services/src/api/operations/*.ts"],
      excludeFiles: ["**/*.test.ts"],
      rules: { "eslint/no-restricted-properties": ["error", ...impureProperties, ...admissionProperties] },
    },
  ],
};

export default config;
