"use strict";
// Runs a script of this repository on the pinned Node.js, in the caller's directory: node tools/launch.cjs SCRIPT
// [ARGS...]
// Uses old syntax, so that any version of Node.js gets as far as reporting that it is too old.

var childProcess = require("child_process");
var fs = require("fs");
var path = require("path");

var root = path.join(__dirname, "..");
var mergeSignals = path.join(__dirname, "signals.cjs");

/**
 * V8 flags for scripts that keep thousands of operations in flight. A node sizes its own heap from its memory limit.
 */
var FLAGS = /--max[-_]semi[-_]space[-_]size/.test(process.env.NODE_OPTIONS || "")
  ? []
  : ["--max-semi-space-size=64", "--no-allocation-site-pretenuring"];

/**
 * Returns the Node.js binary that the lockfile pins for this platform, or else the running one if it is new enough, or
 * else undefined.
 */
function findNode() {
  var pinned = path.join(root, "node_modules", "node-" + process.platform + "-" + process.arch, "bin", "node");
  if (fs.existsSync(pinned)) return fs.realpathSync(pinned);
  return isSupported(process.versions.node) ? process.execPath : undefined;
}

/** Whether a version of Node.js can run the server, according to `engines` in apps/node. */
function isSupported(version) {
  var parts = version.split(".").map(Number);
  return parts[0] >= 24 || (parts[0] === 22 && parts[1] >= 18) || (parts[0] === 23 && parts[1] >= 8);
}

/**
 * Replaces this process with `script`, or runs it as a child, with these V8 flags. Either way stdin, stdout and the
 * exit code pass through unchanged.
 */
function launch(script, args, flags) {
  var node = findNode();
  if (node === undefined) {
    process.stderr.write(
      "quorate: Node.js must be 22.18 or later (23.x: 23.8 or later), got " + process.versions.node + "\n",
    );
    process.exitCode = 1;
    return;
  }
  var file = path.resolve(root, script);
  // npm changes into the repository before it runs a script, and stores the caller's directory in INIT_CWD.
  if (process.env.INIT_CWD) process.chdir(process.env.INIT_CWD);
  if (fs.realpathSync(process.execPath) !== node) {
    spawn(node, flags.concat(process.argv.slice(1)));
    return;
  }
  var isFlagged = flags.every(function (flag) {
    return process.execArgv.indexOf(flag) >= 0;
  });
  // On Windows, `execve` exists but throws.
  if (!isFlagged && process.execve && process.platform !== "win32") {
    process.execve(node, [node].concat(flags, process.execArgv, process.argv.slice(1)), process.env);
  }
  require(mergeSignals);
  // A node re-executes itself with these arguments.
  process.execArgv.push("--require", mergeSignals);
  process.argv = [process.execPath, file].concat(args);
  require("module").runMain();
}

function spawn(node, args) {
  require(mergeSignals);
  var child = childProcess.spawn(node, args, { stdio: "inherit" });
  var signals = ["SIGINT", "SIGTERM", "SIGHUP", "SIGQUIT", "SIGUSR2"];
  signals.forEach(function (signal) {
    process.on(signal, function () {
      child.kill(signal);
    });
  });
  child.on("error", function (error) {
    process.stderr.write("quorate: cannot run " + node + ": " + error.message + "\n");
    process.exit(1);
  });
  child.on("exit", function (code, signal) {
    if (signal === null) process.exit(code);
    signals.forEach(function (name) {
      process.removeAllListeners(name);
    });
    process.kill(process.pid, signal);
  });
}

module.exports = launch;
module.exports.findNode = findNode;
module.exports.isSupported = isSupported;

if (require.main === module) launch(process.argv[2], process.argv.slice(3), FLAGS);
