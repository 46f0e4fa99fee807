import { existsSync, mkdtempSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { runPnpm } from "../run.ts";
import { publishedPackages } from "../workspace.ts";

/**
 * Packs every published package into a folder, as it would be uploaded, and returns the absolute paths of the tarballs.
 */
export async function packAll(folder: string): Promise<readonly string[]> {
  const names = publishedPackages().map(({ manifest }) => `--filter=${manifest.name}`);
  const packed = await runPnpm(["--recursive", ...names, "pack", "--pack-destination", folder], {
    deadlineMs: 300_000,
  });
  const tarballs = readdirSync(folder).filter((file) => file.endsWith(".tgz"));
  if (packed.code !== 0 || tarballs.length !== names.length) {
    throw new Error(`pnpm pack made ${tarballs.length} of ${names.length} tarballs:\n${packed.output}`);
  }
  return tarballs.map((file) => join(folder, file));
}

const sharedFolderVariable = "TEST_TARBALLS_DIR";

/** Lets the descendants of this process share the result of {@link packOnce}. */
export function shareTarballs(): void {
  const folder = mkdtempSync(join(tmpdir(), "quorate-tarballs-"));
  process.env[sharedFolderVariable] = folder;
  process.on("exit", () => rmSync(folder, { recursive: true, force: true }));
}

/** Like {@link packAll}, but reuses the tarballs of an earlier check or test in the same run of a suite. */
export async function packOnce(folder: string): Promise<readonly string[]> {
  const shared = process.env[sharedFolderVariable];
  if (shared === undefined) return await packAll(folder);
  const index = join(shared, "index.json");
  if (!existsSync(index)) {
    // Concurrent callers pack into separate folders, and the rename publishes only a complete set.
    const own = mkdtempSync(join(shared, "packed-"));
    writeFileSync(`${own}.json`, JSON.stringify(await packAll(own)));
    renameSync(`${own}.json`, index);
  }
  return JSON.parse(readFileSync(index, "utf8")) as string[];
}
