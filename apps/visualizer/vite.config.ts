import { readFileSync, readdirSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { gzipSync } from "node:zlib";
import { type Plugin, defineConfig } from "vite";

let folder = "";

/** Writes a gzipped copy beside each built file, so that a node does not have to compress static files at run time. */
const compressed: Plugin = {
  name: "compressed",
  apply: "build",
  configResolved({ root, build }) {
    folder = resolve(root, build.outDir);
  },
  closeBundle() {
    for (const name of readdirSync(folder, { recursive: true, encoding: "utf8" })) {
      if (!/\.(html|css|js)$/.test(name)) continue;
      const file = join(folder, name);
      writeFileSync(`${file}.gz`, gzipSync(readFileSync(file), { level: 9 }));
    }
  },
};

// All paths are relative, because the page is served both from the root of a file server and from /ui on every node.
export default defineConfig({
  base: "./",
  plugins: [compressed],
  resolve: { conditions: ["@quorate/source", "module", "browser", "development|production"] },
  worker: { format: "es" },
  build: { outDir: "dist/web", target: "es2023", sourcemap: false, chunkSizeWarningLimit: 1000 },
});
