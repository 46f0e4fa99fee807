import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { type RunResult, run } from "../../../tools/run.ts";
import { root } from "../../../tools/workspace.ts";

/** Compiles files of a project with the strictest settings that a user may have. */
export async function compile(project: string, files: readonly string[]): Promise<RunResult> {
  const compilerOptions = {
    noEmit: true,
    strict: true,
    exactOptionalPropertyTypes: true,
    allowImportingTsExtensions: true,
    skipLibCheck: true,
    target: "es2026",
    module: "nodenext",
    types: ["node"],
    typeRoots: [join(root, "node_modules/@types")],
  };
  writeFileSync(join(project, "tsconfig.json"), JSON.stringify({ compilerOptions, files }));
  return await run(join(root, "node_modules/.bin/tsc"), ["-p", project], { cwd: project, deadlineMs: 60_000 });
}
