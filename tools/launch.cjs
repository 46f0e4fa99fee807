"use strict";
// Runs a script of this repository in the caller's directory: node tools/launch.cjs SCRIPT [ARGS...]

const { runMain } = require("node:module");
const { join, resolve } = require("node:path");

const mergeSignals = join(__dirname, "signals.cjs");

/** V8 flags for scripts that keep thousands of operations in flight. A node sizes its own heap from its memory limit. */
const heapFlags = /--max[-_]semi[-_]space[-_]size/.test(process.env.NODE_OPTIONS ?? "")
  ? []
  : ["--max-semi-space-size=64", "--no-allocation-site-pretenuring"];

/** Runs `script` in this process, which first re-executes itself if it lacks one of these V8 flags. */
function launch(script, args, flags) {
  // npm changes into the repository before it runs a script, and stores the caller's directory in INIT_CWD.
  if (process.env.INIT_CWD) process.chdir(process.env.INIT_CWD);
  // On Windows, `execve` exists but throws.
  if (!flags.every((flag) => process.execArgv.includes(flag)) && process.platform !== "win32") {
    const argv = [process.execPath, ...flags, ...process.execArgv, ...process.argv.slice(1)];
    process.execve(process.execPath, argv, process.env);
  }
  require(mergeSignals);
  // A node re-executes itself with these arguments.
  process.execArgv.push("--require", mergeSignals);
  process.argv = [process.execPath, resolve(__dirname, "..", script), ...args];
  runMain();
}

module.exports = launch;

if (require.main === module) {
  // As in a node (apps/node/src/start/memory/heap.ts): V8 can abort a long run during a fast API call.
  require("node:v8").setFlagsFromString("--no-turbo-fast-api-calls");
  launch(process.argv[2], process.argv.slice(3), heapFlags);
}
