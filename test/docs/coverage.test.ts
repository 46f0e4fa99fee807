import { globSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { describe, expect, it } from "vitest";
import { readManifest, root } from "../../tools/workspace.ts";
import { parseBlocks, readPages } from "./blocks.ts";
import { contexts } from "./contexts.ts";
import { type Step, buildSteps } from "./steps.ts";

// Checks, without running anything, that no example escapes `run-pages.ts`.

const pages = readPages();
const steps = [...pages].flatMap(([page, blocks]) => buildSteps(page, blocks));
const locationsOf = (found: readonly Step[]): readonly string[] => found.map(({ place }) => place);

it("parseBlocks finds fenced, nested and indented code blocks", () => {
  const text = "1. Save:\n\n   ```ts file=a.ts\n   one\n\n       two\n   ```\n\n    three\n\n~~~\nfour\n~~~\n";
  expect(parseBlocks("a.md", text)).toEqual([
    { place: "a.md:3", language: "ts", file: "a.ts", code: "one\n\n    two\n" },
    { place: "a.md:9", language: "", file: undefined, code: "three\n" },
    { place: "a.md:11", language: "", file: undefined, code: "four\n" },
  ]);
});

it("parseBlocks treats a text block that directly follows an example as its expected output", () => {
  const text = "```sh\none\n```\n\n```text\n1\n```\n\n```sh\ntwo\n```\n\nA diagram:\n\n```text\n2\n```\n";
  expect(parseBlocks("a.md", text).map(({ output }) => output)).toEqual(["1\n", undefined, undefined, undefined]);
});

it("no README states the output of a block in prose, where nothing checks it", () => {
  const claim = /^```\n\n(It|This|The (example|program)) prints\b/m;
  const readmes = [...pages.keys()].filter((page) => page.endsWith("README.md"));
  expect(readmes.filter((page) => claim.test(readFileSync(join(root, page), "utf8")))).toEqual([]);
});

it("docs/README.md links to every page of the manual", () => {
  const index = readFileSync(join(root, "docs/README.md"), "utf8");
  expect(globSync("*/*.md", { cwd: join(root, "docs") }).filter((page) => !index.includes(`(${page})`))).toEqual([]);
});

describe("every code block in the docs", () => {
  it("is run, is marked as `text`, or has a reason in contexts.ts for not running", () => {
    expect(locationsOf(steps.filter(({ action }) => action === "unknown"))).toEqual([]);
  });

  it("contains no command if it is marked as `text`", () => {
    const command = /^(\$ )?(quorate|npm|node|curl|grpcurl|docker|kubectl|import|const|await) /m;
    expect(locationsOf(steps.filter(({ action, code }) => action === "text" && command.test(code)))).toEqual([]);
  });

  it("is used by a command on its page if it is saved to a file", () => {
    const unused = [...pages].flatMap(([page, blocks]) => {
      const all = buildSteps(page, blocks);
      const commands = all.flatMap(({ action, before, code, after }) => [before, action === "shell" && code, after]);
      return all.filter(({ file }) => file !== undefined && !commands.join("\n").includes(file));
    });
    expect(locationsOf(unused)).toEqual([]);
  });
});

it("every entry in contexts.ts matches exactly one code block", () => {
  const stale = Object.entries(contexts).flatMap(([page, { blocks = {} }]) => {
    const codes = pages.get(page)?.map(({ code }) => code);
    if (codes === undefined) return [page];
    return Object.entries(blocks).flatMap(([excerpt, { replace }]) => {
      const matching = codes.filter((code) => code.includes(excerpt));
      return matching.length === 1 && matching[0]?.includes(replace?.[0] ?? "") ? [] : [`${page}: ${excerpt}`];
    });
  });
  expect(stale).toEqual([]);
});

describe("shell blocks that are not run", () => {
  const notRun = steps.filter(({ action, language }) => action === "not-run" && language === "sh");

  it("name npm scripts that exist, with flags that their sources declare", () => {
    const { scripts = {} } = readManifest(".");
    const calls = /\bnpm (?:run (?:-s )?|(?=start|test))([\w:]+)([^#\n]*)/g;
    const unknown = notRun.flatMap(({ place, code }) =>
      [...code.matchAll(calls)].flatMap(([, name = "", args = ""]) => {
        const script = scripts[name];
        if (script === undefined) return [`${place}: ${name}`];
        const entry = /launch\.ts (?:--\w+ )?(\w\S+)/.exec(script)?.[1];
        const flags = [...args.matchAll(/ --([a-z-]+)/g)].map(([, flag = ""]) => flag);
        if (entry === undefined || flags.length === 0) return [];
        const sources = readSourcesNear(entry);
        const isDeclared = (flag: string): boolean => new RegExp(`\\b${flag}"?: \\{ type:|"--${flag}\\b`).test(sources);
        return flags.filter((flag) => !isDeclared(flag)).map((flag) => `${place}: ${name} --${flag}`);
      }),
    );
    expect(unknown).toEqual([]);
  });
});

function readSourcesNear(entry: string): string {
  const folder = join(root, dirname(entry).replace(/dist$/, "src"));
  const files = globSync("{,*/}*.ts", { cwd: folder }).filter((file) => !file.endsWith(".test.ts"));
  return files.map((file) => readFileSync(join(folder, file), "utf8")).join("\n");
}
