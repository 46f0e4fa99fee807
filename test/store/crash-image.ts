import { copyFileSync, linkSync, mkdirSync, readFileSync, readdirSync, rmSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";

/**
 * Copies the directory of an open store as a killed process could have left it. LevelDB's threads keep running. They
 * only append to files, and delete one only after a change to the manifest, so the copy is repeated until none occurs.
 */
export function takeCrashImage(directory: string, image: string): void {
  const manifest = join(directory, readFileSync(join(directory, "CURRENT"), "latin1").trimEnd());
  for (;;) {
    const { size } = statSync(manifest);
    mkdirSync(image);
    if (copyFiles(directory, image) && statSync(manifest).size === size) return;
    rmSync(image, { recursive: true });
  }
}

/** Copies the files of a closed store. Unlike a crash image, the copy does not share its tables. */
export function copyClosedStore(directory: string, image: string): void {
  mkdirSync(image);
  for (const name of readdirSync(directory).filter((each) => each !== "RESERVE"))
    copyFileSync(join(directory, name), join(image, name));
}

/** Returns false if a file disappeared meanwhile. */
function copyFiles(directory: string, image: string): boolean {
  try {
    // The ballast is large, and the store recreates it.
    for (const name of readdirSync(directory).filter((each) => each !== "RESERVE")) {
      const [from, to] = [join(directory, name), join(image, name)];
      if (name.endsWith(".ldb")) linkSync(from, to);
      // Closing a descriptor of the lock file would release LevelDB's lock.
      else writeFileSync(to, name === "LOCK" ? "" : readFileSync(from));
    }
    return true;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "ENOENT") return false;
    throw error;
  }
}
