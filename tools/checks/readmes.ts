import { globSync, mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { type Example, examplesIn, readExamples, runExample } from "./examples.ts";
import { inParallel } from "../run.ts";
import { publishedPackages, root, workspacePackages } from "../workspace.ts";

// Runs the examples of the manual and of READMEs against the sources; those of published packages run in test/consume.
// Two run at a time, so no two examples may use the same port.

const condition = "--conditions=@quorate/source";
const binaries = mkdtempSync(join(tmpdir(), "quorate-binaries-"));
writeFileSync(
  join(binaries, "quorate"),
  `#!/bin/sh\nexec "${process.execPath}" ${condition} "${join(root, "apps/node/src/main.ts")}" "$@"\n`,
  { mode: 0o755 },
);

// Folders that are packages in a package.
const nested = globSync("{packages,apps}/*/src/**/README.md", { cwd: root }).map((file) => dirname(file));
const unpublished = workspacePackages().filter(({ manifest }) => manifest.private === true);
const pages = ["README.md", ...globSync("docs/**/*.md", { cwd: root }).toSorted()];

/** Runs an example in `folder`, or else in a temporary project that has the published packages. */
async function check(example: Example, folder?: string): Promise<number> {
  const cwd = folder ?? temporaryProject();
  const ended = await runExample(example, { cwd, binaries, nodeArguments: [condition] });
  if (folder === undefined) rmSync(cwd, { recursive: true, force: true });
  console.log(`${example.place}: ${ended.code === 0 ? "ok" : `exit code ${ended.code}\n${ended.output}`}`);
  return ended.code;
}

function temporaryProject(): string {
  const project = mkdtempSync(join(tmpdir(), "quorate-example-"));
  mkdirSync(join(project, "node_modules/@quorate"), { recursive: true });
  for (const { path, manifest } of publishedPackages()) {
    symlinkSync(join(root, path), join(project, "node_modules", manifest.name));
  }
  return project;
}

const tasks = [
  ...pages.flatMap(examplesIn).map((example) => () => check(example)),
  // The TypeScript examples of a package import its dependencies.
  ...[...unpublished.map(({ path }) => path), ...nested].flatMap((path) =>
    readExamples(path).map((example) => () => check(example, example.language === "ts" ? join(root, path) : undefined)),
  ),
];
const codes = await inParallel(2, tasks);
rmSync(binaries, { recursive: true });
process.exitCode = codes.every((code) => code === 0) ? 0 : 1;
