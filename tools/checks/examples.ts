import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { type RunResult, run } from "../run.ts";
import { root } from "../workspace.ts";

/** A runnable example of a README: a fenced block whose info string is `ts run` or `sh run`. */
export interface Example {
  readonly language: "ts" | "sh";
  readonly code: string;
  /** The file and line of the opening fence, such as "packages/synod/README.md:12". */
  readonly place: string;
}

/** Returns the runnable examples in the README of a folder relative to the repository, or none if it has no README. */
export function readExamples(path: string): readonly Example[] {
  const file = join(path, "README.md");
  if (!existsSync(join(root, file))) return [];
  return parseExamples(readFileSync(join(root, file), "utf8"), file);
}

/** Parses the runnable examples of a Markdown text. `file` is used in their `place`. */
export function parseExamples(text: string, file: string): readonly Example[] {
  return [...text.matchAll(/^```(ts|sh) run\n(.*?)^```$/gms)].map((match) => ({
    language: match[1] === "sh" ? "sh" : "ts",
    code: match[2] ?? "",
    place: `${file}:${text.slice(0, match.index).split("\n").length}`,
  }));
}

/** The packages that an example imports by a bare name, without built-in modules. */
export function importedPackages(example: Example): readonly string[] {
  if (example.language === "sh") return [];
  const names = [...example.code.matchAll(/(?:from|import) "((?:@[^/"]+\/)?[^./"][^/"]*)[^"]*"/g)];
  return [...new Set(names.map((match) => match[1] ?? ""))].filter((name) => !name.startsWith("node:"));
}

/** The environment of an example. Imports resolve from `cwd`, and `binaries` is a folder that comes first on PATH. */
export interface ExampleEnvironment {
  readonly cwd: string;
  readonly binaries: string;
  readonly nodeArguments: readonly string[];
}

/** Runs an example. It fails with a non-zero exit code, or times out after 90 s. */
export function runExample(example: Example, environment: ExampleEnvironment): Promise<RunResult> {
  const options = {
    cwd: environment.cwd,
    deadlineMs: 90_000,
    env: { PATH: `${environment.binaries}:${process.env["PATH"] ?? ""}`, INIT_CWD: environment.cwd },
    input: example.code,
  };
  return example.language === "sh"
    ? run("bash", ["-euo", "pipefail", "-s"], options)
    : run(process.execPath, [...environment.nodeArguments, "--input-type=module-typescript", "-"], options);
}
