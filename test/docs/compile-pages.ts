import { mkdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import type { RunResult } from "../../tools/run.ts";
import { root } from "../../tools/workspace.ts";
import { compile } from "../released/support/compile.ts";
import { createProject } from "../released/support/release.ts";
import type { Page } from "./pages.ts";
import { sourceOf } from "./script.ts";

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
function pageFiles(page: Page): readonly SourceFile[] {
  const steps = page.steps.filter(({ language }) => language === "ts");
  const examples = steps.map((step, index): SourceFile => {
    const saved = steps.slice(index + 1).some(({ file }) => file === step.file) ? undefined : step.file;
    return [saved ?? `line-${step.place.slice(page.path.length + 1)}.ts`, sourceOf(step)];
  });
  return [...setupFiles(page.setup), ...examples];
}

/** Compiles the TypeScript examples of the pages against the current packages. */
export async function compilePages(pages: readonly Page[]): Promise<RunResult> {
  const project = await createProject();
  try {
    symlinkSync(join(root, "packages/harness"), join(project, "node_modules/@quorate/harness"));
    const files: string[] = [];
    for (const page of pages) {
      for (const [name, code] of pageFiles(page)) {
        const file = join(project, page.path, name);
        mkdirSync(dirname(file), { recursive: true });
        writeFileSync(file, code);
        files.push(file);
      }
    }
    return await compile(project, files);
  } finally {
    rmSync(project, { recursive: true, force: true });
  }
}
