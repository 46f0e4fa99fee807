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
  const { createProject, releases } = await import("../released/support/release.ts");
  // The packages of earlier releases are not kept.
  const supported = releases.slice(releases.indexOf("0.7.0"));
  if (!supported.includes(release)) {
    throw new UsageError(`--release must be one of ${supported.join(", ")}, got ${JSON.stringify(release)}`);
  }
  const folder = join(await createProject(release), "node_modules", name);
  const released = (await import(pathToFileURL(join(folder, "dist/index.js")).href)) as {
    openLevelStore: typeof openLevelStore;
  };
  return { release, openStore: released.openLevelStore, manifest: join(folder, "package.json") };
}
