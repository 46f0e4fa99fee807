import { execFileSync } from "node:child_process";
import { existsSync, mkdirSync, rmSync, writeFileSync } from "node:fs";
import { homedir } from "node:os";
import { join, resolve } from "node:path";
import { pathToFileURL } from "node:url";
import { UsageError } from "./arguments.ts";
import { firstOutputLine } from "./output-line.ts";

/** A participant of a comparison. */
export interface System {
  /** As given on the command line. */
  readonly name: string;
  readonly version: string;
  readonly kind: "quorate" | "gateway" | "etcd" | "restate";
  /** The `quorate` script of a build, and the URL of its client module. */
  readonly script?: string;
  readonly clientModule?: string;
  readonly restate?: RestateInstallation;
}

/** The paths of Restate's server binary and TypeScript SDK. */
export interface RestateInstallation {
  readonly server: string;
  readonly sdk: string;
}

/** The commit of the previous release, which the system `previous` denotes. */
const previousRelease = "97826ce0";
const repository = resolve(import.meta.dirname, "../../..");
/** The cache is outside the repository, where the workspace's tools would find a second copy of every package. */
const cache = join(process.env["XDG_CACHE_HOME"] || join(homedir(), ".cache"), "quorate-bench");
const BUILD_TIMEOUT_MS = 15 * 60_000;

/** Every name that is not reserved for another system denotes a build of quorate. */
export function kindOf(name: string): System["kind"] {
  if (name === "member") return "gateway";
  return name === "gateway" || name === "etcd" || name === "restate" ? name : "quorate";
}

/** Finds a system, and builds it if it is a revision that is not cached. Throws a {@link UsageError} if there is none. */
export function resolveSystem(name: string, log: (line: string) => void): System {
  if (name === "etcd") {
    const version = firstOutputLine("etcd", ["--version"]);
    if (version === undefined) throw new UsageError("--compare: etcd is not on the PATH (Debian package: etcd-server)");
    return { name, version, kind: "etcd" };
  }
  if (name === "restate") return findRestate();
  const checkout = findCheckout(name, log);
  const [script, client] = [join(checkout, "apps/node/dist/main.js"), join(checkout, "packages/client/dist/index.js")];
  if (!existsSync(script) || !existsSync(client))
    throw new UsageError(`--compare: ${checkout} is not a built checkout; run "npm run setup" there`);
  const version = firstOutputLine("git", ["-C", checkout, "describe", "--always", "--dirty"]) ?? "unknown";
  return { name, version, kind: kindOf(name), script, clientModule: pathToFileURL(client).href };
}

function findRestate(): System {
  const folder = resolve(process.env["BENCH_RESTATE_DIR"] || join(cache, "restate"));
  const scope = join(folder, "node_modules/@restatedev");
  const server = join(scope, `restate-server-${process.platform}-${process.arch}/bin/restate-server`);
  const sdk = join(scope, "restate-sdk");
  const version = firstOutputLine(server, ["--version"]);
  if (version !== undefined && existsSync(sdk))
    return { name: "restate", version, kind: "restate", restate: { server, sdk } };
  const packages = "@restatedev/restate-server@1.8.1 @restatedev/restate-sdk@1.17.2";
  throw new UsageError(
    `--compare: Restate is not installed; run: npm install --ignore-scripts --prefix "${folder}" ${packages}`,
  );
}

function findCheckout(name: string, log: (line: string) => void): string {
  if (name === "current" || kindOf(name) === "gateway") return repository;
  if (/^[./]/.test(name)) return resolve(name);
  const revision = `${name === "previous" ? previousRelease : name}^{commit}`;
  const commit = firstOutputLine("git", ["-C", repository, "rev-parse", "--verify", "--end-of-options", revision]);
  if (commit !== undefined) return buildCommit(commit, log);
  const expected = `"current", "previous", "gateway", "member", "etcd", "restate", a revision in this clone's history, or a path that starts with / or .`;
  throw new UsageError(`--compare: a system must be ${expected}, got ${JSON.stringify(name)}`);
}

function buildCommit(commit: string, log: (line: string) => void): string {
  const checkout = join(cache, commit);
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
  run("npm", "run", "--silent", "setup");
  writeFileSync(builtMarker, "");
  return checkout;
}
