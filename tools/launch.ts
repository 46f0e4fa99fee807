import { spawn } from "node:child_process";
import { existsSync, readFileSync } from "node:fs";
import { join, resolve } from "node:path";

// The entry point of the npm scripts. It needs only Node.js and npm.
//
//   launch.ts [--install | --build] [SCRIPT [ARGS...]]   installs the locked dependencies, and with --build builds every
//                                                        package. Then runs the script in the caller's directory
//   launch.ts --cli [ARGS...]                            runs the CLI, which it builds only on first use

const root = join(import.meta.dirname, "..");
const cli = "apps/node/dist/main.js";

/** Matches the output of pnpm or turbo when they start to install or build something. */
const startsWork = /^(Packages: |Progress: |Downloading |Recreating )|: cache (miss|bypass),/m;

function fail(message: string): never {
  process.stderr.write(`quorate: ${message}\n`);
  return process.exit(1);
}

function checkPlatform(): void {
  if (process.platform === "win32") fail("the repository's scripts need Linux or macOS; on Windows, use WSL");
  const [major = 0, minor = 0] = process.versions.node.split(".").map(Number);
  if (major < 26 || (major === 26 && minor < 14)) fail(`Node.js must be 26.14 or later, got ${process.versions.node}`);
}

/**
 * Resolves with the exit code. The log is shown once there is work to do, or on failure. It goes to stderr, because
 * stdout belongs to the script that follows.
 */
function setUp(builds: boolean): Promise<number> {
  const { packageManager }: { packageManager: string } = JSON.parse(readFileSync(join(root, "package.json"), "utf8"));
  const install = "pnpm install --frozen-lockfile --prefer-offline --reporter=append-only";
  const commands = builds ? `${install} && pnpm run -s build` : install;
  // Without --prefer-offline, npx waits a long time for the registry when there is no network.
  const args = ["--prefer-offline", "--yes", `--package=${packageManager}`, `--call=${commands}`];
  const child = spawn("npx", args, { cwd: root, stdio: ["ignore", "pipe", "pipe"] });
  let held = "";
  let isShown = false;
  const take = (text: string): void => {
    held += text;
    isShown ||= startsWork.test(held);
    if (!isShown) return;
    process.stderr.write(held);
    held = "";
  };
  for (const pipe of [child.stdout, child.stderr]) pipe.setEncoding("utf8").on("data", take);
  child.on("error", (error) => fail(`cannot run npx: ${error.message}`));
  return new Promise((done) => {
    child.on("close", (code) => {
      if (code !== 0) process.stderr.write(held);
      done(code ?? 1);
    });
  });
}

/** V8 flags for scripts that keep thousands of operations in flight. The CLI sets its own. */
function scriptFlags(): readonly string[] {
  const isSized = /--max[-_]semi[-_]space[-_]size/.test(process.env["NODE_OPTIONS"] ?? "");
  const heap = isSized ? [] : ["--max-semi-space-size=64", "--no-allocation-site-pretenuring"];
  // V8 can abort a long run during a fast API call (docs/internals/assumptions.md).
  return [...heap, "--no-turbo-fast-api-calls"];
}

/** Replaces this process with the script, which preloads this file to merge its signals. */
function execute(script: string, args: readonly string[], flags: readonly string[]): void {
  // npm changes into the repository before it runs a script, and stores the caller's directory in INIT_CWD.
  process.chdir(process.env["INIT_CWD"] || ".");
  const options = [...flags, ...process.execArgv, "--require", import.meta.filename];
  process.execve?.(process.execPath, [process.execPath, ...options, resolve(root, script), ...args], process.env);
}

/**
 * Delivers a signal only once if it arrives twice within 100 ms. A terminal sends Ctrl-C to the entire process group and
 * npm forwards its own copy, while a script treats a second signal as a request to stop immediately.
 */
function mergeSignals(): void {
  const emitter: NodeJS.EventEmitter = process;
  const emit = emitter.emit.bind(process);
  const lastAtMs = new Map<unknown, number>(["SIGINT", "SIGTERM", "SIGHUP"].map((name) => [name, 0]));
  emitter.emit = (name, ...args) => {
    const previousMs = lastAtMs.get(name);
    if (previousMs === undefined) return emit(name, ...args);
    lastAtMs.set(name, Date.now());
    return Date.now() - previousMs < 100 || emit(name, ...args);
  };
}

async function main(argv: readonly string[]): Promise<void> {
  checkPlatform();
  const mode = ["--install", "--build", "--cli"].find((name) => name === argv[0]);
  const rest = argv.slice(mode === undefined ? 0 : 1);
  const isReady =
    mode === "--cli" ? [cli, "node_modules/.modules.yaml"].every((file) => existsSync(join(root, file))) : !mode;
  const code = isReady ? 0 : await setUp(mode !== "--install");
  if (code !== 0) process.exitCode = code;
  else if (mode === "--cli") execute(cli, rest, []);
  else if (rest[0] !== undefined) execute(rest[0], rest.slice(1), scriptFlags());
}

// Not awaited, because --require cannot load a module that has a top-level await.
if (import.meta.main) void main(process.argv.slice(2));
else mergeSignals();
