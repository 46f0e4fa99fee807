import { createRequire } from "node:module";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { openLevelStore } from "@quorate/store-level";
import { UsageError } from "../../tools/arguments.ts";

/** The implementation of the store that a run tests. */
export interface Subject {
  /** The archived release. Undefined for this workspace. */
  readonly release: string | undefined;
  readonly openStore: typeof openLevelStore;
  /** The path of its package.json. */
  readonly manifest: string;
}

const name = "@quorate/store-level";

export const currentStore: Subject = {
  release: undefined,
  openStore: openLevelStore,
  manifest: createRequire(import.meta.url).resolve(`${name}/package.json`),
};

/** Unpacks and loads the store of a release in test/released. */
export async function loadReleasedStore(release: string): Promise<Subject> {
  // Loaded on demand, because its modules would make every garbage collection of a run slower.
  const { createProject, previousRelease } = await import("../released/support/release.ts");
  if (release !== previousRelease) {
    throw new UsageError(
      `--release must be ${previousRelease}, whose packages are archived, got ${JSON.stringify(release)}`,
    );
  }
  const folder = join(await createProject(release), "node_modules", name);
  const released = (await import(pathToFileURL(join(folder, "dist/index.js")).href)) as {
    openLevelStore: typeof openLevelStore;
  };
  return { release, openStore: released.openLevelStore, manifest: join(folder, "package.json") };
}
