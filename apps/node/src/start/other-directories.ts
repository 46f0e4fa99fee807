import { readdirSync } from "node:fs";
import { hostname } from "node:os";
import { basename, dirname, join, sep } from "node:path";
import { shellQuote } from "@quorate/primitives";
import { ExitCode } from "../base/exit-code.ts";
import { StartRefusal } from "../base/start-refusal.ts";
import { tryOrUndefined } from "../base/try.ts";
import { isEmptyDirectory } from "./settings/bootstrap-mode.ts";
import { type StartOptions, nodeNameFromHost } from "./settings/options.ts";

const suffix = ".quorate";

/**
 * The default data directory is named after the host, so a renamed host would start empty. Throws a {@link
 * StartRefusal} if a node is about to create that directory beside others. It does not pick one of them, because they
 * may belong to other nodes.
 */
export function rejectRenamedHost(
  { name, dataDirectory, bootstrapMode }: Pick<StartOptions, "name" | "dataDirectory" | "bootstrapMode">,
  host: string = hostname(),
): void {
  // A member list names this node, so its name is no accident.
  if (name !== nodeNameFromHost(host) || bootstrapMode.kind === "initial-cluster") return;
  if (basename(dataDirectory) !== name + suffix || !isEmptyDirectory(dataDirectory)) return;
  const others = (tryOrUndefined(() => readdirSync(dirname(dataDirectory), { withFileTypes: true })) ?? [])
    .filter((entry) => entry.name.endsWith(suffix) && !entry.isFile())
    .map((entry) => join(entry.parentPath, entry.name))
    .filter((path) => !isEmptyDirectory(path));
  if (others.length === 0) return;
  const flags = others.map((path) => `--name ${shellQuote(basename(path, suffix))}`).join(" or ");
  const message =
    `the data directory ${dataDirectory}, which is named after this host, is empty, but there is data in ${others.join(", ")}.\n` +
    `If this host was renamed, start the node with ${flags}. To start a new node, give it another --name or --data-dir.`;
  throw new StartRefusal(ExitCode.notHealthy, "STORE_MISMATCH", message);
}

/** Returns a warning if the data directory is in an existing folder named `~`. */
export function describeUnexpandedHome(dataDirectory: string): string | undefined {
  if (!hasUnexpandedHome(dataDirectory)) return undefined;
  return `the data directory is ${dataDirectory}, in a folder named "~": only a shell expands "~" to the home directory; stop the node, move the directory, and give its absolute path`;
}

/** Whether a folder named `~` is part of a path. */
export function hasUnexpandedHome(path: string): boolean {
  return path.split(sep).includes("~");
}
