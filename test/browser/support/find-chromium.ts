import { delimiter, join } from "node:path";
import { messageOf } from "@quorate/primitives";

/** The host facilities that the search for a browser needs. */
export interface Host {
  readonly env: Readonly<Record<string, string | undefined>>;
  readonly isRoot: boolean;
  /** Whether the file exists and is executable. */
  readonly isExecutable: (path: string) => boolean;
  /** Runs a command to completion. Rejects with its output if it fails or exceeds the deadline. */
  readonly run: (program: string, args: readonly string[], deadlineMs: number) => Promise<void>;
}

const usualPath = "/usr/bin/chromium";
const usualNames = ["chromium", "chromium-browser", "google-chrome", "google-chrome-stable"];
const UPDATE_MS = 120_000;
const INSTALL_MS = 300_000;

/**
 * Returns the path of a Chromium: the one that QUORATE_CHROMIUM names, or else an installed one, or else one that
 * apt-get installs. If all of these fail, rejects with a one-line message that says what to do.
 */
export async function findChromium(host: Host): Promise<string> {
  const chosen = host.env["QUORATE_CHROMIUM"];
  if (chosen !== undefined && chosen !== "") {
    if (host.isExecutable(chosen)) return chosen;
    throw new Error(`QUORATE_CHROMIUM is ${JSON.stringify(chosen)}: no program is there; give the path of a Chromium`);
  }
  return findInstalled(host) ?? (await install(host));
}

function findInstalled(host: Host): string | undefined {
  return [usualPath, ...usualNames.flatMap((name) => pathCandidates(host, name))].find(host.isExecutable);
}

async function install(host: Host): Promise<string> {
  const aptGet = pathCandidates(host, "apt-get").find(host.isExecutable);
  if (aptGet === undefined || !host.isRoot) throw new Error(installAdvice("there is none, and it cannot be installed"));
  try {
    await host.run(aptGet, ["update"], UPDATE_MS);
    await host.run(aptGet, ["install", "-y", "--no-install-recommends", "chromium"], INSTALL_MS);
  } catch (error) {
    throw new Error(installAdvice(`apt-get failed: ${messageOf(error).split("\n")[0]}`), { cause: error });
  }
  const path = findInstalled(host);
  if (path === undefined) throw new Error(installAdvice("apt-get installed none"));
  return path;
}

function pathCandidates(host: Host, name: string): readonly string[] {
  const folders = (host.env["PATH"] ?? "").split(delimiter).filter((folder) => folder !== "");
  return folders.map((folder) => join(folder, name));
}

function installAdvice(why: string): string {
  return `The browser tests need Chromium; ${why}. Install it (apt-get install chromium, as root) or set QUORATE_CHROMIUM to its path.`;
}
