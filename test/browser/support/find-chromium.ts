import { delimiter, join } from "node:path";

/** The host facilities that the search for a browser needs. */
export interface Machine {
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
export async function findChromium(machine: Machine): Promise<string> {
  const chosen = machine.env["QUORATE_CHROMIUM"];
  if (chosen !== undefined && chosen !== "") {
    if (machine.isExecutable(chosen)) return chosen;
    throw new Error(`QUORATE_CHROMIUM is ${JSON.stringify(chosen)}: no program is there; give the path of a Chromium`);
  }
  return installed(machine) ?? (await install(machine));
}

function installed(machine: Machine): string | undefined {
  return [usualPath, ...usualNames.flatMap((name) => onPath(machine, name))].find(machine.isExecutable);
}

async function install(machine: Machine): Promise<string> {
  const aptGet = onPath(machine, "apt-get").find(machine.isExecutable);
  if (aptGet === undefined || !machine.isRoot) throw new Error(advice("there is none, and it cannot be installed"));
  try {
    await machine.run(aptGet, ["update"], UPDATE_MS);
    await machine.run(aptGet, ["install", "-y", "--no-install-recommends", "chromium"], INSTALL_MS);
  } catch (error) {
    throw new Error(advice(`apt-get failed: ${firstLine(error)}`), { cause: error });
  }
  const path = installed(machine);
  if (path === undefined) throw new Error(advice("apt-get installed none"));
  return path;
}

function onPath(machine: Machine, name: string): readonly string[] {
  const folders = (machine.env["PATH"] ?? "").split(delimiter).filter((folder) => folder !== "");
  return folders.map((folder) => join(folder, name));
}

function advice(why: string): string {
  return `The browser tests need Chromium; ${why}. Install it (apt-get install chromium, as root) or set QUORATE_CHROMIUM to its path.`;
}

function firstLine(error: unknown): string {
  return (error instanceof Error ? error.message : String(error)).split("\n", 1).join("");
}
