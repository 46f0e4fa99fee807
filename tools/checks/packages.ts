import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, join } from "node:path";
import { mapConcurrently } from "@quorate/primitives";
import { packOnce } from "../pack/pack.ts";
import { run } from "../run.ts";
import { root } from "../workspace.ts";

// Packs every published package and checks the tarballs as a consumer sees them: entry points, types, license, README.

const options = { deadlineMs: 600_000 };

async function checkTarball(tarball: string): Promise<string> {
  const binPath = (name: string): string => join(root, "node_modules/.bin", name);
  const linted = await run(binPath("publint"), [tarball, "--strict"], options);
  const typed = await run(binPath("attw"), [tarball, "--profile", "esm-only", "--no-emoji"], options);
  const listed = await run("tar", ["-tzf", tarball], options);
  const files = listed.stdout.split("\n");
  const missing = ["package/LICENSE", "package/README.md"].filter((file) => !files.includes(file));
  const stray = files.filter((file) => /\.test[.-]|\.tsbuildinfo$/.test(file));
  return [
    linted.code === 0 ? "" : linted.output,
    typed.code === 0 ? "" : typed.output,
    ...missing.map((file) => `${file} is missing\n`),
    ...stray.map((file) => `${file} must not be in the package\n`),
  ].join("");
}

const folder = mkdtempSync(join(tmpdir(), "quorate-pack-"));
try {
  const tarballs = await packOnce(folder);
  const found = await mapConcurrently(tarballs, 2, async (tarball) => {
    const text = await checkTarball(tarball);
    console.log(`${basename(tarball)}: ${text === "" ? "ok" : `\n${text}`}`);
    return text;
  });
  process.exitCode = found.every((text) => text === "") ? 0 : 1;
} finally {
  rmSync(folder, { recursive: true });
}
