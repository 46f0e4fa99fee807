import { readFileSync } from "node:fs";
import { join } from "node:path";
import { publishedPackages, root } from "../workspace.ts";

/** The import specifiers of the published packages, such as `@quorate/client/tls`, by source file. */
export function entryPoints(): ReadonlyMap<string, string> {
  return new Map(
    publishedPackages().flatMap(({ path, manifest }) =>
      Object.entries(manifest.exports ?? {}).flatMap(([subpath, target]) => {
        const source = (target as Partial<Record<string, string>>)["@quorate/source"];
        // A pattern resolves only in this repository's tests.
        if (source === undefined || subpath.includes("*")) return [];
        return [[join(root, path, source), join(manifest.name, subpath)] as const];
      }),
    ),
  );
}

/** The stability that docs/reference/packages.md declares for each public import specifier. */
export function declaredStability(): ReadonlyMap<string, string> {
  const text = readFileSync(join(root, "docs/reference/packages.md"), "utf8");
  const rows = text.matchAll(/^\| \[?`(@quorate\/[^`]+)`[^|]*\| (stable|advanced) /gm);
  return new Map([...rows].map(([, specifier = "", stability = ""]) => [specifier, stability]));
}

/** The entry points that have a list in `api/`. The subpaths of the protos export subsets of their main entry point. */
export function listedSpecifiers(): readonly string[] {
  return [...declaredStability().keys()].filter((specifier) => !specifier.startsWith("@quorate/protos/"));
}
