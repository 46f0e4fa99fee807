import { readdirSync } from "node:fs";
import { hostname } from "node:os";
import { basename, dirname, join, sep } from "node:path";
import { tryOrUndefined } from "../base/try.ts";
import { isEmptyDirectory } from "./settings/bootstrap-mode.ts";
import { type StartOptions, nodeNameFromHost } from "./settings/options.ts";

const suffix = ".quorate";

/**
 * The default data directory is named after the host, so a renamed host would start empty. Returns a warning if a node
 * is about to create that directory beside others.
 */
export function describeOtherDirectories(
  { name, dataDirectory }: Pick<StartOptions, "name" | "dataDirectory">,
  host: string = hostname(),
): string | undefined {
  if (name !== nodeNameFromHost(host) || basename(dataDirectory) !== name + suffix || !isEmptyDirectory(dataDirectory))
    return undefined;
  const others = (tryOrUndefined(() => readdirSync(dirname(dataDirectory), { withFileTypes: true })) ?? [])
    .filter((entry) => entry.name.endsWith(suffix) && !entry.isFile())
    .map((entry) => join(entry.parentPath, entry.name))
    .filter((path) => !isEmptyDirectory(path));
  if (others.length === 0) return undefined;
  const flags = others.map((path) => `--name ${basename(path, suffix)}`).join(" or ");
  return `starting with the empty data directory ${dataDirectory}, but there is data in ${others.join(", ")}; if this host was renamed, stop the node and start it with ${flags}`;
}

/**
 * Returns a warning if a `~` that no shell expanded is part of the data directory's path. Expanding it here would start
 * the node without the data that an earlier release stored there, or without that of this release after a rollback.
 */
export function describeUnexpandedHome(dataDirectory: string): string | undefined {
  if (!hasUnexpandedHome(dataDirectory)) return undefined;
  return `the data directory is ${dataDirectory}, in a folder named "~": only a shell expands "~" to the home directory; stop the node, move the directory, and give its absolute path`;
}

/** Whether a folder named `~` is part of a path. */
export function hasUnexpandedHome(path: string): boolean {
  return path.split(sep).includes("~");
}
