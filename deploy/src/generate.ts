import { mkdirSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { files } from "./files.ts";

// Writes the generated files to deploy/, or to the directory given as an argument, for comparison.

const target = process.argv[2] ?? join(import.meta.dirname, "..");
for (const [path, text] of files) {
  mkdirSync(dirname(join(target, path)), { recursive: true });
  writeFileSync(join(target, path), text);
}
