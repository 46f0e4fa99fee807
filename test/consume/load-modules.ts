import { globSync, readFileSync } from "node:fs";
import { createRequire, isBuiltin } from "node:module";
import { join } from "node:path";
import { pathToFileURL } from "node:url";

// Loads every module that the built files of the given packages, and of the quorate packages bundled in them, load on
// demand, and prints the specifiers. It runs inside an installation, so it can import only built-in modules.

/** Matches `import("x")`, `require("x")`, and calls of the result of `createRequire`, also as the bundler writes them. */
const loadCall =
  /(?:\b(?<keyword>import|require)\d*|(?:\.resolve\("(?<owner>[^"]+)"\)|bundleUrl|import\.meta\.url)\))\("(?<specifier>[^"]+)"\)/g;
/** The visualizer's modules are for a browser. */
const builtFiles = ["dist/**/*.{js,cjs}", "node_modules/@quorate/!(visualizer)/dist/**/*.js"];

for (const file of process.argv
  .slice(2)
  .flatMap((cwd) => globSync(builtFiles, { cwd }).map((path) => join(cwd, path)))) {
  const require = createRequire(file);
  // The bundler wraps long lines, also within strings.
  const source = readFileSync(file, "utf8").replaceAll(/\\\n|(?<=[(.])\n/g, "");
  for (const { groups = {} } of source.matchAll(loadCall)) {
    const { keyword, owner, specifier = "" } = groups;
    if (isBuiltin(specifier)) continue;
    if (keyword === "import") await import(import.meta.resolve(specifier, pathToFileURL(file).href));
    else (owner === undefined ? require : createRequire(require.resolve(owner)))(specifier);
    console.log(specifier);
  }
}
