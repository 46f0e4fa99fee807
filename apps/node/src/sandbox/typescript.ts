import { realpathSync } from "node:fs";
import { createRequire } from "node:module";
import { dirname, join } from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";
import type * as Tsconfig from "get-tsconfig";
import { pathsInAncestors } from "./module-record.ts";
import { absentStamp, fileStampOf } from "./file-stamp.ts";

// Node only strips types: it rejects enums and namespaces, keeps imports of types, and needs exact file names in imports.

/** The compiler that Node itself uses. It has no type declarations. */
interface Amaro {
  transformSync(source: string, options: object): { readonly code: string; readonly map: string };
}

/** The value that the compiler throws, which is not an Error. */
interface Diagnostic {
  readonly message?: string;
  readonly startLine?: number;
}

const require = createRequire(import.meta.url);

/** Compiles one TypeScript module. Throws a SyntaxError that names the file and line. */
export function compile(source: string, url: string): string {
  const amaro = require("amaro") as Amaro;
  try {
    const transform = { verbatimModuleSyntax: false };
    const { code, map } = amaro.transformSync(source, { mode: "transform", sourceMap: true, filename: url, transform });
    return `${code}\n//# sourceMappingURL=data:application/json;base64,${Buffer.from(map).toString("base64")}`;
  } catch (cause) {
    const { message = String(cause), startLine = 1 } = cause as Diagnostic;
    throw new SyntaxError(`${message} at ${fileURLToPath(url)}:${startLine}`, { cause });
  }
}

/**
 * Applies TypeScript's resolution rules to an import that Node cannot resolve, and returns the file's URL. Calls
 * `dependOn` with each path whose creation or change could alter the result.
 */
export function findImport(specifier: string, parentUrl: string, dependOn: (path: string) => void): string | undefined {
  const isPath = isPathSpecifier(specifier);
  if (!isPath) for (const path of packageDefinitionFiles(specifier, parentUrl)) dependOn(path);
  const paths = isPath ? [fileURLToPath(new URL(specifier, parentUrl))] : resolvePathAliases(specifier, parentUrl);
  const found = paths.flatMap(candidateFilesOf).find((path) => {
    dependOn(path);
    return fileStampOf(path) !== absentStamp;
  });
  return found === undefined ? undefined : pathToFileURL(realpathSync(found)).href;
}

/** Whether a specifier is a relative or absolute path, rather than the name of a package or an alias. */
export function isPathSpecifier(specifier: string): boolean {
  return /^(\.\.?(\/|$)|\/)/.test(specifier);
}

/** The files that can define a bare specifier: an installed package, `imports` in package.json, or an alias. */
function packageDefinitionFiles(specifier: string, parentUrl: string): readonly string[] {
  const name = specifier.split("/", specifier.startsWith("@") ? 2 : 1).join("/");
  const names = [join("node_modules", name, "package.json"), "package.json", "tsconfig.json"];
  return names.flatMap((each) => pathsInAncestors(fileURLToPath(parentUrl), each));
}

/** Applies `paths` and `baseUrl` of the nearest tsconfig.json. */
function resolvePathAliases(specifier: string, parentUrl: string): readonly string[] {
  const { getTsconfig, createPathsMatcher } = require("get-tsconfig") as typeof Tsconfig;
  const tsconfig = getTsconfig(dirname(fileURLToPath(parentUrl)));
  return (tsconfig && createPathsMatcher(tsconfig)?.(specifier)) ?? [];
}

function candidateFilesOf(path: string): readonly string[] {
  const completed = [path, join(path, "index")].flatMap((base) => [`${base}.ts`, `${base}.js`]);
  return [path, path.replace(/\.([cm]?)js$/, ".$1ts"), ...completed, `${path}.json`];
}
