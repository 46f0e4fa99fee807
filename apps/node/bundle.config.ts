import { createHash } from "node:crypto";
import { appendFileSync, readFileSync } from "node:fs";
import { findPackageJSON, isBuiltin } from "node:module";
import { join, relative, sep } from "node:path";
import { pathToFileURL } from "node:url";
import { type Plugin, build } from "esbuild";

// Bundles the program twice: for the client commands, and for `quorate start` and `quorate dev`. Loading their modules one
// by one would take most of the time of a `quorate get`, and half the time of a node's start. The library entry point and
// the sandbox process are not bundled.

const dist = join(import.meta.dirname, "dist");
const outdir = join(dist, "cli");

/** The packages that every client command loads. All others stay external, and are loaded by the commands that use them. */
const inClient =
  /^(commander|@quorate\/(client(\/local|\/tls)?|protos\/(calls|compression)|machine|membership(\/internal)?|primitives|synod(\/store)?|varint|services\/values))$/;
/** Third-party packages stay external, so that users can update them. The visualizer locates its own files. */
const inServer = /^(commander$|@quorate\/(?!visualizer$))/;

/** Loads the matching modules of this package from their own files. */
function excludeModules(filter: RegExp): Plugin {
  return {
    name: "exclude-modules",
    setup(bundler) {
      bundler.onResolve({ filter: /^\./ }, ({ path, resolveDir }) => {
        const file = relative(dist, join(resolveDir, path));
        return filter.test(file) ? { path: `../${file}`, external: true } : undefined;
      });
    },
  };
}

/** Keeps each module's own URL, from which it locates files such as the sandbox program. */
const moduleUrls: Plugin = {
  name: "module-urls",
  setup(bundler) {
    bundler.onLoad({ filter: /\.js$/, namespace: "file" }, ({ path }) => {
      if (!path.startsWith(dist + sep)) return undefined;
      const url = `new URL(${JSON.stringify(relative(outdir, path))}, bundleUrl).href`;
      return { contents: readFileSync(path, "utf8").replaceAll("import.meta.url", url) };
    });
  },
};

function readManifestOf(file: string): { readonly name: string; readonly dependencies: object } {
  return JSON.parse(readFileSync(findPackageJSON(pathToFileURL(file)) as string, "utf8"));
}

/** Keeps all other packages external. An indirect dependency is resolved from the package that declares it. */
function inlineOnly(inlined: RegExp): Plugin {
  const direct = Object.keys(readManifestOf(import.meta.filename).dependencies);
  return {
    name: "inline-only",
    setup(bundler) {
      bundler.onResolve({ filter: /^[^./]/ }, ({ path, importer }) => {
        if (inlined.test(path)) return undefined;
        if (isBuiltin(path) || direct.some((name) => `${path}/`.startsWith(`${name}/`)))
          return { path, external: true };
        return { path, namespace: "indirect", pluginData: readManifestOf(importer).name };
      });
      bundler.onLoad({ filter: /./, namespace: "indirect" }, ({ path, pluginData: owner }) => ({
        contents: `const { createRequire } = require("node:module");
          module.exports = createRequire(createRequire(bundleUrl).resolve("${owner}"))("${path}");`,
      }));
    },
  };
}

async function bundle(name: string, plugins: readonly Plugin[]): Promise<string> {
  const outfile = join(outdir, name);
  const license = readFileSync(new URL("LICENSE", import.meta.resolve("commander")), "utf8");
  await build({
    absWorkingDir: import.meta.dirname,
    entryPoints: ["./dist/cli/main.js"],
    outfile,
    bundle: true,
    platform: "node",
    // In CommonJS, the external imports of a command are loaded only when it runs. In an ES module they would be hoisted.
    format: "cjs",
    // load-bundle.ts runs a bundle as a script, which cannot use import().
    supported: { "dynamic-import": false },
    // V8 keeps the source in memory, with two bytes per character if one comment has a character outside Latin-1.
    minifyWhitespace: true,
    lineLimit: 200,
    define: { "import.meta.url": "bundleUrl" },
    logOverride: { "empty-import-meta": "error" },
    banner: {
      js: `/*! Includes commander:\n\n${license}*/\n"use strict";\nconst bundleUrl = require("node:url").pathToFileURL(__filename).href;`,
    },
    plugins: [...plugins, moduleUrls],
  });
  return outfile;
}

// main.ts installs signal handlers before it loads the bundle. A second copy of their module could not remove them.
await bundle("server.cjs", [excludeModules(/^(start\/signals|cli\/run-bundler)\.js$/), inlineOnly(inServer)]);

const client = await bundle("bundle.cjs", [
  excludeModules(/^cli\/run-(node|dev|check|bundler)\.js$/),
  inlineOnly(inClient),
]);
// The trailing hash is the key of the compile cache.
appendFileSync(client, `// ${createHash("sha256").update(readFileSync(client)).digest("hex")}`);
