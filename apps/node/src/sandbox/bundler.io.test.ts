import { randomBytes } from "node:crypto";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { FailureLog, type MachineSource } from "@quorate/services/internal";
import { systemClock } from "@quorate/transport-grpc/system";
import { expect, it, onTestFinished } from "vitest";
import { MachineFiles, createBundleSource } from "./machine-files.ts";
import { bundleMachines } from "./bundler.ts";

type Project = Readonly<Record<string, string>>;

const log = { debug() {}, info() {}, warn() {}, error() {} };
const options = { operationMs: 60_000, log, failureLog: new FailureLog(systemClock, log) };

const bundleProject = (files: Project, warn?: (message: string) => void) =>
  withProject(files, (main) => bundleMachines([main], warn));
const load = (bundle: Uint8Array) => loadSource(createBundleSource(bundle, "hash", options));

/** Passes `main.ts` of a project to `use`, and deletes the project. */
async function withProject<Result>(files: Project, use: (main: string) => Promise<Result>): Promise<Result> {
  const folder = mkdtempSync(join(tmpdir(), "quorate bundle é-"));
  try {
    for (const [name, text] of Object.entries(files)) {
      mkdirSync(dirname(join(folder, name)), { recursive: true });
      writeFileSync(join(folder, name), text);
    }
    return await use(join(folder, "main.ts"));
  } finally {
    rmSync(folder, { recursive: true });
  }
}

async function loadSource(source: MachineSource) {
  const machines = await source.load();
  onTestFinished(() => source.release?.(machines, true));
  return machines;
}

it("a bundle runs without its files, keeps variable names, and does not depend on its directory", async () => {
  const project = {
    "tsconfig.json": '{ "compilerOptions": { "paths": { "~/*": ["./lib/*"] } } }',
    "lib/colors.ts": 'export enum Color { red = "rød" }; export const named = 1;',
    "lib/types.ts": "export type Unused = 1;",
    "data.json": '{ "size": "json" }',
    "node_modules/legacy/index.js": 'module.exports = require("./inner");',
    "node_modules/legacy/inner.js": `try { require("optional") } catch {}
      exports.named = require("path").basename("/é"); exports.lazy = () => require("./lazy.json");`,
    "node_modules/legacy/lazy.json": '"lazy"',
    "main.ts": `import { defineMachine } from "@quorate/machine";
      import { Color } from "~/colors";
      import { Unused } from "./missing-types";
      export * from "./lib/types.js";
      import data from "./data.json";
      import again from "./data.json" with { type: "json" };
      import { named, lazy } from "legacy";
      export const handler = (_: Unused) => import("only-on-workers");
      const migrate = () => [Color.red, data.size, again.size, named, lazy(), String(()=>named)];
      export default defineMachine({ name: "m", version: 2, initial: [], migrate, transitions: { run: { apply: (state) => ({ state }) } } });`,
  };
  const bundle = await bundleProject(project);
  expect(await bundleProject(project)).toEqual(bundle);
  const migrated = await (await load(bundle)).get("m")?.migrated("1", { state: "[]", version: 1 });
  expect(migrated).toMatchObject({ state: JSON.stringify(["rød", "json", "json", "é", "lazy", "()=>named"]) });
});

it("resolves every module as the sandbox does for files", async () => {
  const project = {
    "tsconfig.json": '{ "compilerOptions": { "paths": { "shared": ["./alias.ts"], "~/*": ["./*"] } } }',
    "alias.ts": 'export default "alias";',
    "node_modules/shared/index.js": 'module.exports = "package";',
    "node_modules/shared/deep.js": 'module.exports = "deep";',
    "node_modules/dual/package.json": '{ "exports": { "import": "./a.mjs", "require": "./b.cjs" } }',
    "node_modules/dual/a.mjs": 'export { default } from "./loose";',
    "node_modules/dual/loose.js": 'module.exports = "imported";',
    "node_modules/dual/b.cjs": 'module.exports = "required";',
    "x.js": 'module.exports = "js";',
    "x.ts": 'export default "ts";',
    "data.json": '"json"',
    "late.js": 'module.exports = "late";',
    "esm/package.json": '{ "type": "module" }',
    "esm/bare.js": "globalThis.seen = typeof module;",
    "calls.cjs": `exports.run = () => [require("./x"), require("dual"), require("~/late")];
      exports.never = () => require("absent");`,
    "main.ts": `import { defineMachine } from "@quorate/machine";
      import shared from "shared";
      import deep from "shared/deep";
      import dual from "dual";
      import exact from "./x.js";
      import bare from "./x";
      import data from "./data";
      import "./esm/bare.js";
      import { run } from "./calls.cjs";
      const migrate = () => [shared, deep, dual, exact, bare, data, globalThis.seen, ...run()].join();
      export default defineMachine({ name: "m", version: 2, initial: "", migrate, transitions: { run: { apply: (state) => ({ state }) } } });`,
  };
  const warnings: string[] = [];
  const deployed = await load(await bundleProject(project, (line) => warnings.push(line)));
  const fromFiles = await withProject(project, (main) => loadSource(new MachineFiles({ ...options, files: [main] })));
  for (const machines of [fromFiles, deployed]) {
    const migrated = await machines.get("m")?.migrated("1", { state: '""', version: 1 });
    expect(migrated).toMatchObject({ state: '"package,deep,imported,js,ts,json,undefined,js,required,late"' });
  }
  expect(warnings).toEqual([expect.stringContaining('calls.cjs:2: Could not resolve "absent"')]);
});

it.each([
  [/main\.ts:2/, { "main.ts": "\nconst = ;" }],
  [/main\.ts:1: Could not resolve "absent"/, { "main.ts": 'import "absent";' }],
  [
    /native addon fast cannot/,
    { "main.ts": 'import "fast";', "node_modules/fast/index.js": 'require("bindings")("fast")' },
  ],
  [
    /native addon @a\/b cannot/,
    {
      "main.ts": 'import "@a/b";',
      "node_modules/@a/b/index.js": 'try { require("./b") } catch {}',
      "node_modules/@a/b/b.node": "",
    },
  ],
  [
    /must be at most 1048576 bytes/,
    { "main.ts": 'import "./big.json";', "big.json": `"${randomBytes(1_100_000).toString("base64")}"` },
  ],
  [/style\.css: only TypeScript/, { "main.ts": 'import "./style.css";', "style.css": "" }],
  [/broken at \/quorate-bundle\/main\.ts:3/, { "main.ts": 'export type T = 1;\n\nthrow new Error("broken");' }],
])("rejects code with the error %s", async (expected, files) => {
  await expect(bundleProject(files).then(load)).rejects.toThrow(expected);
});

it("rejects bytes that are not a bundle", async () => {
  await expect(load(Buffer.from("export default 1"))).rejects.toThrow("the bundle is malformed");
});

it("warns of a computed module name, and leaves out the files that could match it", async () => {
  const project = {
    "main.ts": 'import "./texts.cjs";',
    "texts.cjs": 'exports.load = (name) => require("./texts/" + name);',
    "texts/README.md": "# Texts",
    "texts/LICENSE": "Apache License 2.0",
  };
  const warnings: string[] = [];
  const withSecret = (secret: string) =>
    bundleProject({ ...project, "texts/private.json": secret }, (line) => warnings.push(line));
  expect(await withSecret("1")).toEqual(await withSecret("2"));
  expect(warnings[0]).toContain("texts.cjs computes the module name ./texts/");
});
