import { execFileSync } from "node:child_process";
import { existsSync, mkdirSync, rmSync, writeFileSync } from "node:fs";
import { homedir } from "node:os";
import { join, resolve } from "node:path";
import { pathToFileURL } from "node:url";
import { UsageError } from "../arguments.ts";
import { findTools, firstOutputLine } from "../report/machine-facts.ts";

/** A participant of a comparison. */
export interface ComparedSystem {
  /** As given on the command line. */
  readonly name: string;
  readonly version: string;
  /** The server and client of a quorate build. Undefined for etcd. */
  readonly build: { readonly script: string; readonly clientModule: string } | undefined;
}

const releaseCommits: ReadonlyMap<string, string> = new Map([["0.3.0", "6ac90b2f"]]);
const repository = resolve(import.meta.dirname, "../../../..");
const BUILD_TIMEOUT_MS = 15 * 60_000;

/** Finds a system, and builds it if it is a revision that is not cached. Throws a {@link UsageError} if there is none. */
export function resolveSystem(name: string, log: (line: string) => void): ComparedSystem {
  if (name === "etcd") {
    const version = findTools().etcd;
    if (version === undefined) throw new UsageError("--compare: etcd is not on the PATH (Debian package: etcd-server)");
    return { name, version, build: undefined };
  }
  const checkout = findCheckout(name, log);
  const [script, client] = [join(checkout, "apps/node/dist/main.js"), join(checkout, "packages/client/dist/index.js")];
  if (!existsSync(script) || !existsSync(client))
    throw new UsageError(`--compare: ${checkout} is not a built checkout; run "npm run setup" there`);
  const version = firstOutputLine("git", ["-C", checkout, "describe", "--always", "--dirty"]) ?? "unknown";
  return { name, version, build: { script, clientModule: pathToFileURL(client).href } };
}

function findCheckout(name: string, log: (line: string) => void): string {
  if (name === "current") return repository;
  if (/^[./]/.test(name)) return resolve(name);
  const revision = `${releaseCommits.get(name) ?? name}^{commit}`;
  const commit = firstOutputLine("git", ["-C", repository, "rev-parse", "--verify", "--end-of-options", revision]);
  if (commit !== undefined) return buildCommit(commit, log);
  const expected = `"current", "etcd", a release or revision in this clone's history, or a path that starts with / or .`;
  throw new UsageError(`--compare: a system must be ${expected}, got ${JSON.stringify(name)}`);
}

/** The cache is outside the repository, where the workspace's tools would find a second copy of every package. */
function buildCommit(commit: string, log: (line: string) => void): string {
  const checkout = join(process.env["XDG_CACHE_HOME"] || join(homedir(), ".cache"), "quorate-bench", commit);
  const builtMarker = join(checkout, ".git", "built");
  if (existsSync(builtMarker)) return checkout;
  log(`building ${commit} in ${checkout}`);
  rmSync(checkout, { recursive: true, force: true });
  mkdirSync(checkout, { recursive: true });
  const run = (command: string, ...args: string[]): void =>
    void execFileSync(command, args, {
      cwd: checkout,
      timeout: BUILD_TIMEOUT_MS,
      stdio: ["ignore", "ignore", "inherit"],
    });
  run("git", "clone", "--quiet", "--no-checkout", repository, ".");
  run("git", "checkout", "--quiet", "--detach", commit);
  run(process.execPath, "tools/setup.cjs");
  writeFileSync(builtMarker, "");
  return checkout;
}
