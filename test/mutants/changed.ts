import { execFileSync } from "node:child_process";
import { existsSync, readFileSync } from "node:fs";
import { join, posix } from "node:path";
import { root } from "../../tools/workspace.ts";
import { profiles } from "../simulation/seed-profiles.ts";
import type { Killer, Mutant } from "./mutant.ts";

/** The files that differ from the point at which the current branch left `ref`, including uncommitted and new ones. */
export function filesChangedSince(ref: string): string[] {
  const git = (...args: string[]): string[] =>
    execFileSync("git", args, { cwd: root, encoding: "utf8", stdio: "pipe" }).split("\0").slice(0, -1);
  return [
    ...git("diff", "-z", "--name-only", "--no-renames", "--merge-base", "--end-of-options", ref, "--"),
    ...git("ls-files", "-z", "--others", "--exclude-standard"),
  ];
}

/**
 * Selects the mutants whose definition, rewritten file or killer is among the changed files. A change to other product
 * code can also let a mutant survive, so a release needs all of them.
 */
export function selectChanged(mutants: readonly Mutant[], changed: readonly string[]): Mutant[] {
  const definitions = changed.filter((file) => file.startsWith("test/mutants/registry/")).map(readIfPresent);
  const verdicts = new Map<string, boolean>();
  const hasChanged = (killer: Killer): boolean => {
    const key = killer.by === "scenario" ? killer.file : JSON.stringify(killer);
    if (!verdicts.has(key)) verdicts.set(key, changed.some(isPartOf(killer)));
    return verdicts.get(key) === true;
  };
  return mutants.filter(
    ({ name, rewrites, killer }) =>
      rewrites.some(({ file }) => changed.includes(file)) ||
      definitions.some((text) => text.includes(`"${name}"`)) ||
      hasChanged(killer),
  );
}

function isPartOf(killer: Killer): (file: string) => boolean {
  if (killer.by === "scenario") {
    const code = testCodeOf(killer.file);
    return (file) => code.has(file);
  }
  const explorer = "packages/simulator/src/explorer/";
  const isSourceIn = (folder: string, file: string) => file.startsWith(folder) && /(?<!\.test)\.ts$/.test(file);
  if (killer.by === "explorer") return (file) => isSourceIn(explorer, file);
  const code = testCodeOf("test/simulation/seed-profiles.ts");
  const folders = ["packages/simulator/src/", "test/simulation/checks"];
  if (profiles[killer.profile].by === "client-simulation") folders.push("test/simulation/", "packages/testing/src/");
  return (file) => code.has(file) || (!file.startsWith(explorer) && folders.some((each) => isSourceIn(each, file)));
}

/** A file, and the test code that it imports, directly or not. */
function testCodeOf(entry: string): ReadonlySet<string> {
  const files = new Set([entry]);
  for (const file of files) {
    for (const [, specifier = ""] of readIfPresent(file).matchAll(/(?:from |import\()"([^"]+)"/g)) {
      const imported = specifier.startsWith(".")
        ? posix.join(posix.dirname(file), specifier)
        : specifier.replace(/^@quorate\/([^/]+)\/(.+)/, "packages/$1/src/$2.ts");
      if (imported.startsWith("test/") || imported.endsWith(".test-support.ts")) files.add(imported);
    }
  }
  return files;
}

function readIfPresent(file: string): string {
  return existsSync(join(root, file)) ? readFileSync(join(root, file), "utf8") : "";
}
