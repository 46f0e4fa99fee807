import { globSync, mkdirSync, mkdtempSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { createTempDirectory } from "@quorate/harness";
import { transformSync } from "esbuild";
import { captureOutput } from "../../../tools/run.ts";
import type { Manifest } from "../../../tools/workspace.ts";

/** Unpacks an archive into a folder. */
export async function unpack(archive: string, folder: string, flags: readonly string[] = []): Promise<void> {
  await captureOutput("tar", ["-xzf", archive, "-C", folder, ...flags]);
}

/** Packs the contents of a directory into an archive. */
export async function pack(folder: string, archive: string): Promise<void> {
  await captureOutput("tar", ["-czf", archive, "-C", folder, "."]);
}

/** Packs the JavaScript that a node or gateway needs, in the layout of `node_modules`. */
export async function packPackages(tarballs: readonly string[], archive: string): Promise<void> {
  const work = createTempDirectory("keep").path;
  const folders = new Map<string, string>();
  for (const tarball of tarballs) {
    const folder = mkdtempSync(join(work, "whole-"));
    await unpack(tarball, folder, ["--strip-components=1"]);
    folders.set(readPackage(folder).name, folder);
  }
  // The programs and their transitive dependencies: iterating over a set also visits what is added meanwhile.
  const running = new Set(["@quorate/node", "@quorate/etcd"]);
  for (const name of running) {
    const needed = Object.keys(readPackage(folders.get(name) ?? "").dependencies ?? {});
    for (const dependency of needed) if (folders.has(dependency)) running.add(dependency);
  }
  for (const [name, folder] of [...folders].filter(([each]) => running.has(each))) {
    const files = ["package.json", "dist/**/*.js", "**/*.proto"];
    for (const file of globSync(files, { cwd: folder, exclude: ["dist/web/**"] })) {
      const target = join(work, "slim", name, file);
      mkdirSync(dirname(target), { recursive: true });
      writeFileSync(target, minifyFile(file, readFileSync(join(folder, file), "utf8")));
    }
  }
  await pack(join(work, "slim"), archive);
}

/** Reads the manifest of a package outside the workspace. */
export function readPackage(folder: string): Manifest {
  const manifest: Manifest = JSON.parse(readFileSync(join(folder, "package.json"), "utf8"));
  return manifest;
}

function minifyFile(file: string, text: string): string {
  if (file.endsWith(".js")) return transformSync(text, { minifyWhitespace: true, minifySyntax: true }).code;
  // The archive has no TypeScript sources, so remove their export condition.
  return file === "package.json" ? text.replace(/^ *"@quorate\/source":.*\n/gm, "") : text;
}
