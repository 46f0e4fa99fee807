import { createHash } from "node:crypto";
import { appendFileSync, readFileSync } from "node:fs";
import { basename } from "node:path";
import { type Plugin, build } from "esbuild";

// Bundles the client commands into dist/cli/bundle.cjs. Loading their 130 modules one by one would take most of the time
// of a `quorate get`. `quorate start`, `quorate dev` and the library entry point do not use the bundle.

/** The packages that every client command loads. All others stay external, and are loaded by the commands that use them. */
const inlined = /^(commander|@quorate\/(client(\/tls)?|protos\/calls|machine|primitives|varint|services\/values))$/;

const externals: Plugin = {
  name: "externals",
  setup(bundler) {
    // The server locates files relative to its own modules, so those modules must not be bundled.
    bundler.onResolve({ filter: /\/run-(node|dev|check)\.js$/ }, ({ path }) => ({
      path: `./${basename(path)}`,
      external: true,
    }));
    bundler.onResolve({ filter: /^[^./]/ }, ({ path }) => (inlined.test(path) ? undefined : { path, external: true }));
  },
};

const license = readFileSync(new URL("LICENSE", import.meta.resolve("commander")), "utf8");

const outfile = `${import.meta.dirname}/dist/cli/bundle.cjs`;

await build({
  absWorkingDir: import.meta.dirname,
  entryPoints: ["./dist/cli/main.js"],
  outfile,
  bundle: true,
  platform: "node",
  // In CommonJS, the external imports of a command are loaded only when it runs. In an ES module they would be hoisted.
  format: "cjs",
  // load-bundle.ts runs the bundle as a script, which cannot use import().
  supported: { "dynamic-import": false },
  define: { "import.meta.url": "bundleUrl" },
  banner: {
    js: `/*! Includes commander:\n\n${license}*/\n"use strict";\nconst bundleUrl = require("node:url").pathToFileURL(__filename).href;`,
  },
  plugins: [externals],
});

// The trailing hash is the key of the compile cache.
appendFileSync(outfile, `// ${createHash("sha256").update(readFileSync(outfile)).digest("hex")}`);
