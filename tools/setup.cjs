"use strict";
// Installs the locked dependencies and, unless --no-build is given, builds every package. Prints nothing if everything
// is up to date. Uses old syntax, so that any version of Node.js can report that it is too old.

var childProcess = require("child_process");
var path = require("path");

var root = path.join(__dirname, "..");

/** Matches the output of pnpm or turbo when they start to install or build something. */
var WORK = /^(Packages: |Progress: |Downloading |Recreating )|: cache (miss|bypass),/m;

/**
 * Runs the setup and calls `done` with its exit code. The log is shown once there is work to do, or on failure. It goes
 * to stderr, because stdout belongs to the command that follows.
 */
function setup(build, done) {
  if (process.platform === "win32") {
    process.stderr.write("quorate: the repository's scripts need Linux or macOS; on Windows, use WSL\n");
    done(1);
    return;
  }
  if (parseInt(process.versions.node, 10) < 26) {
    process.stderr.write("quorate: Node.js must be 26 or later, got " + process.versions.node + "\n");
    done(1);
    return;
  }
  var pnpm = require("../package.json").packageManager;
  var install = "pnpm install --frozen-lockfile --prefer-offline --reporter=append-only";
  // Without --prefer-offline, npx waits a long time for the registry when there is no network.
  var child = childProcess.spawn(
    "npx",
    ["--prefer-offline", "--yes", "--package=" + pnpm, "--call=" + install + (build ? " && pnpm run -s build" : "")],
    { cwd: root, stdio: ["ignore", "pipe", "pipe"] },
  );
  var held = "";
  var isShown = false;
  function show() {
    isShown = true;
    process.stderr.write(held);
  }
  function take(text) {
    if (isShown) {
      process.stderr.write(text);
      return;
    }
    held += text;
    if (WORK.test(held)) show();
  }
  child.stdout.setEncoding("utf8").on("data", take);
  child.stderr.setEncoding("utf8").on("data", take);
  child.on("error", function (error) {
    process.stderr.write("quorate: cannot run npx: " + error.message + "\n");
    done(1);
  });
  child.on("close", function (code) {
    // After a spawn error, `close` reports a negative code.
    if (code !== null && code < 0) return;
    if (code !== 0 && !isShown) show();
    done(code === null ? 1 : code);
  });
}

module.exports = setup;

if (require.main === module) {
  setup(process.argv[2] !== "--no-build", function (code) {
    process.exitCode = code;
  });
}
