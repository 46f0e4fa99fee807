import { mkdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { root } from "../../tools/workspace.ts";
import { compile } from "../released/support/interfaces.ts";
import { createProject } from "../released/support/release.ts";
import { type CodeBlock, readPages } from "./blocks.ts";
import { contexts } from "./contexts.ts";
import { sourceOf } from "./script.ts";
import { buildSteps } from "./steps.ts";

type SourceFile = readonly [name: string, code: string];

/** The modules that a page's setup writes or copies for its examples to import. */
function setupFiles(setup: string): readonly SourceFile[] {
  const written = [...setup.matchAll(/cat >(\S+\.ts) <<'END'\n([^]*?)\nEND/g)];
  const copied = [...setup.matchAll(/cp "\$REPOSITORY\/(\S+\.ts)" \./g)];
  return [
    ...written.map(([, name = "", code = ""]): SourceFile => [name, code]),
    ...copied.map(([, path = ""]): SourceFile => [basename(path), readFileSync(join(root, path), "utf8")]),
  ];
}

/** The TypeScript files of a page. A block that is not saved, or is overwritten later, is named after its line. */
function pageFiles(page: string, blocks: readonly CodeBlock[]): readonly SourceFile[] {
  const steps = buildSteps(page, blocks).filter(({ language }) => language === "ts");
  const examples = steps.map((step, index): SourceFile => {
    const saved = steps.slice(index + 1).some(({ file }) => file === step.file) ? undefined : step.file;
    return [saved ?? `line-${step.place.slice(page.length + 1)}.ts`, sourceOf(step)];
  });
  return [...setupFiles(contexts[page]?.setup ?? ""), ...examples];
}

it("every TypeScript example in the manual and the READMEs compiles with --strict", async () => {
  const project = await createProject();
  onTestFinished(() => rmSync(project, { recursive: true, force: true }));
  symlinkSync(join(root, "packages/harness"), join(project, "node_modules/@quorate/harness"));
  const files: string[] = [];
  for (const [page, blocks] of readPages()) {
    for (const [name, code] of pageFiles(page, blocks)) {
      const file = join(project, page, name);
      mkdirSync(dirname(file), { recursive: true });
      writeFileSync(file, code);
      files.push(file);
    }
  }
  const { code, output } = await compile(project, files);
  expect(code, output).toBe(0);
});
