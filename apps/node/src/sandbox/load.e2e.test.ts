import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { runCommand } from "@quorate/harness";
import { afterAll, describe, expect, it } from "vitest";

// This folder has no node_modules above it, so `@quorate/machine` can only resolve to the node's own copy.
const folder = mkdtempSync(join(tmpdir(), "quorate-machines-"));
afterAll(() => rmSync(folder, { recursive: true }));

const counterSource = (name: string) =>
  `defineMachine({ name: "${name}", initial: 0, transitions: { add: { apply: (state: number) => ({ state: state + 1 }) } } })`;

function writeSource(name: string, content: string): string {
  const path = join(folder, name);
  mkdirSync(join(path, ".."), { recursive: true });
  writeFileSync(path, content);
  return path;
}

interface Loaded {
  readonly names?: string[];
  readonly error?: string;
  readonly fingerprints?: string[];
}

const load = async (...files: string[]): Promise<Loaded | undefined> => (await loadEach([files]))[0];

/** Loads each set of files in a child process, because the test runner resolves modules differently. */
async function loadEach(deployments: readonly (readonly string[])[]): Promise<readonly Loaded[]> {
  const loader = new URL("./load.ts", import.meta.url).href;
  const fingerprint = new URL("../../../../packages/services/src/actors/transitions/fingerprint.ts", import.meta.url)
    .href;
  const script = `
    import { loadMachines } from ${JSON.stringify(loader)};
    import { fingerprintOf } from ${JSON.stringify(fingerprint)};
    const answers = [];
    for (const files of ${JSON.stringify(deployments)}) {
      try {
        const machines = await loadMachines(files, files.some((file) => file.includes("endless")) ? 300 : undefined);
        const fingerprints = [...machines.values()].map(fingerprintOf);
        answers.push({ names: [...machines.keys()], fingerprints });
      } catch (error) {
        answers.push({ error: error.message });
      }
    }
    console.log(JSON.stringify(answers));`;
  const options = ["--conditions=@quorate/source", "--input-type=module", "--eval", script];
  const { code, stdout, stderr } = await runCommand(process.execPath, options);
  expect(code, stderr).toBe(0);
  return JSON.parse(stdout) as Loaded[];
}

describe("loadMachines", () => {
  it("loads every exported machine from TypeScript and JavaScript files in any directory", async () => {
    const typescript = writeSource(
      "deep/two.ts",
      `import { defineMachine } from "@quorate/machine";
       export default ${counterSource("first")};
       export const second = ${counterSource("second")};
       export const unrelated: number = 5;`,
    );
    const javascript = writeSource(
      "one.mjs",
      `import { defineMachine } from "@quorate/machine"; export const third = ${counterSource("third").replace(": number", "")};`,
    );
    await expect(load(typescript, javascript)).resolves.toMatchObject({ names: ["first", "second", "third"] });
  });

  it("loads a TypeScript file as an ES module even in a CommonJS package", async () => {
    writeSource("npm/package.json", '{ "type": "commonjs" }');
    writeSource("npm/name.ts", 'export const called: string = "modern";');
    const machine = writeSource(
      "npm/machine.ts",
      `import { defineMachine } from "@quorate/machine"; import { called } from "./name.ts";
       export default ${counterSource("x").replace('"x"', "called")};`,
    );
    await expect(load(machine)).resolves.toMatchObject({ names: ["modern"] });
    const javascript = writeSource("npm/machine.js", "export const one = 1;");
    expect((await load(javascript))?.error).toContain('"type": "module"');
  });

  it("supports enums, namespaces, path aliases, JSON and extensionless imports", async () => {
    writeSource("app/tsconfig.json", '{ "compilerOptions": { "paths": { "@/*": ["./src/*"] } } /* comment */ }');
    writeSource("app/src/bare.ts", "export enum Bare { Name = 'a' } export interface Shape { readonly name: string }");
    writeSource("app/src/as-js.ts", "export namespace Names { export const b = 'b' }");
    writeSource("app/src/as-mjs.mts", "export class Named { constructor(readonly name: string) {} }");
    writeSource("app/src/folder/index.ts", 'export * from "../order.model";');
    writeSource("app/src/order.model.ts", "export const enum Model { Name = 'd' }");
    writeSource("app/src/aliased.ts", "export default <string>'e';");
    writeSource("app/src/data.json", '{ "name": "f" }');
    writeSource("app/src/plain.js", "export const plain = 'g';");
    writeSource("app/src/types.d.ts", "export type Name = string;");
    const machine = writeSource(
      "app/src/machine.ts",
      `import { defineMachine, AnyMachine } from "@quorate/machine";
       import { Bare, Shape } from "./bare";
       import { Names } from "./as-js.js";
       import { Named } from "./as-mjs.mjs";
       import { Model } from "./folder";
       import aliased from "@/aliased";
       import data from "./data.json";
       import { plain } from "./plain";
       import { Name } from "./types";
       const shape: Shape = new Named("c");
       const name: Name = [Bare.Name, Names.b, shape.name, Model.Name, aliased, data.name, plain].join("");
       export const machine: AnyMachine = ${counterSource("x").replace('"x"', "name")};`,
    );
    await expect(load(machine)).resolves.toMatchObject({ names: ["abcdefg"] });
  });

  it("includes extensionless imports in the fingerprint, also behind a symbolic link", async () => {
    const writeDeployment = (limit: number) => {
      writeSource(`linked-${limit}/limit.ts`, `export enum Limit { Max = ${limit} }`);
      const machine = writeSource(
        `linked-${limit}/machine.ts`,
        `import { defineMachine } from "@quorate/machine"; export * from "./limit"; export default ${counterSource("m")};`,
      );
      const link = join(folder, `link-${limit}.ts`);
      symlinkSync(machine, link);
      return [link];
    };
    const [one, two] = await loadEach([writeDeployment(1), writeDeployment(2)]);
    expect([one?.names, two?.names]).toEqual([["m"], ["m"]]);
    expect(one?.fingerprints).not.toEqual(two?.fingerprints);
  });

  it("reports errors with the line of the TypeScript source", async () => {
    const machine = writeSource(
      "lines.ts",
      `interface Unused {\n}\n\nenum A { B, C, D }\nexport const fail = () => {\n  throw new Error(new Error().stack);\n};\nfail();`,
    );
    expect((await load(machine))?.error).toContain("lines.ts:6:");
  });

  it("times out and names the file if a top-level await never resolves", async () => {
    const endless = writeSource("endless.ts", "await new Promise(() => {}); export default 1;");
    const { error } = (await load(endless)) ?? {};
    expect(error).toContain(`--machines ${endless}: cannot be loaded: importing the module timed out after 300ms`);
  });

  it("loads a machine once if it is exported under two names", async () => {
    const twice = writeSource(
      "twice.ts",
      `import { defineMachine } from "@quorate/machine"; export const a = ${counterSource("once")}; export default a;`,
    );
    await expect(load(twice, twice)).resolves.toMatchObject({ names: ["once"] });
  });

  it("computes a fingerprint that is independent of the directory and changes with any imported file", async () => {
    const writeDeployment = (folder: string, limit: string, unrelated = "") => {
      writeSource(`${folder}/lib/limits.ts`, `export const limit: number = ${limit};`);
      writeSource(`${folder}/lib/index.ts`, 'export * from "./limits.ts";');
      const machine = writeSource(
        `${folder}/machine.ts`,
        `import { defineMachine } from "@quorate/machine"; import { limit } from "./lib/index.ts";
         export default defineMachine({ name: "m", initial: 0, transitions: {
           add: { apply: (state: number) => ({ state: Math.min(limit, state + 1) }) } } });`,
      );
      const other = writeSource(
        `${folder}/other.ts`,
        `import "./lib/index.ts"; ${unrelated}
        import { defineMachine } from "@quorate/machine"; export default ${counterSource("other")};`,
      );
      return [other, machine];
    };
    const loaded = await loadEach([
      writeDeployment("a", "10"),
      writeDeployment("b", "10"),
      writeDeployment("c", "20"),
      writeDeployment("d", "10", "// changed"),
    ]);
    const [a, b, c, d] = loaded.map(({ fingerprints = [] }) => fingerprints);
    expect(a).toEqual([expect.stringMatching(/^[\w-]{22}$/), expect.stringMatching(/^[\w-]{22}$/)]);
    expect(b).toEqual(a);
    expect(c?.[0]).not.toBe(a?.[0]);
    expect(c?.[1]).not.toBe(a?.[1]);
    // A change to a file that a machine does not import leaves its fingerprint unchanged.
    expect(d?.[0]).not.toBe(a?.[0]);
    expect(d?.[1]).toBe(a?.[1]);
  });

  it.each([
    [
      "a duplicate machine name",
      `import { defineMachine } from "@quorate/machine"; export default ${counterSource("same")};`,
      '"same" is already loaded',
    ],
    ["no exported machine", "export const answer = 42;", "exports no state machine (it exports answer)"],
    [
      "an XState machine without its adapter",
      "export const chart = { __xstatenode: true };",
      '"chart" with fromXState',
    ],
    ["a syntax error", "\nexport default {;", "refused.ts:2"],
    ["a missing import", 'import "./absent";', "Cannot find module"],
    ["a top-level exception", 'throw new Error("no luck");', "cannot be loaded: no luck"],
    [
      "an invalid machine definition",
      'import { defineMachine } from "@quorate/machine"; export default defineMachine({ name: "" });',
      "cannot be loaded",
    ],
  ])("rejects a file with %s, and names the file", async (_, content, message) => {
    const first = writeSource(
      "same-1.ts",
      `import { defineMachine } from "@quorate/machine"; export default ${counterSource("same")};`,
    );
    const second = writeSource("refused.ts", content);
    const { error } = (await load(first, second)) ?? {};
    expect(error).toContain(`--machines ${second}: `);
    expect(error).toContain(message);
  });

  it("rejects a missing file, and names it", async () => {
    await expect(load("/nowhere/m.ts")).resolves.toEqual({ error: "--machines /nowhere/m.ts: no such file" });
  });
});
