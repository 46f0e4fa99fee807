"use strict";
// The `prepare` script: builds packed/program when npm installs this repository from its git URL. npm then packs the
// `files` of package.json. Uses old syntax, so that any version of Node.js reaches the check in setup.cjs.

var childProcess = require("child_process");
var fs = require("fs");
var path = require("path");
var setup = require("../setup.cjs");

var root = fs.realpathSync(path.join(__dirname, "..", ".."));

/**
 * npm runs `prepare` twice in its temporary clone: after installing the clone's dependencies, and before packing it.
 * Only the second run names the clone as the resolved package. An install in a developer's clone never does.
 */
function isAboutToBePacked() {
  var resolved = process.env.npm_package_resolved;
  return resolved !== undefined && fs.existsSync(resolved) && fs.realpathSync(resolved) === root;
}

/**
 * With --global, npm's first step links the global package to the temporary clone. npm would then unpack the package
 * through that link and delete the clone (npm/cli#6984).
 */
function replaceGlobalLink() {
  if (process.env.npm_config_global !== "true" && process.env.npm_config_location !== "global") return;
  var link = path.join(process.env.npm_config_global_prefix, "lib", "node_modules", process.env.npm_package_name);
  if (!fs.existsSync(link) || fs.realpathSync(link) !== root) return;
  fs.unlinkSync(link);
  fs.mkdirSync(link);
}

function packProgram(setupCode) {
  process.exitCode = setupCode;
  if (setupCode !== 0) return;
  var args = [path.join(__dirname, "whole.ts"), path.join(root, "packed"), "--program"];
  childProcess.execFileSync(process.execPath, args, { stdio: "inherit" });
  process.stderr.write(
    "quorate: built; npm now copies the program into place, which prints nothing until it is done\n",
  );
}

if (isAboutToBePacked()) {
  replaceGlobalLink();
  // The options of the user's install must not reach the install of the build tools.
  Object.keys(process.env).forEach(function (name) {
    if (/^npm_(package_|config_(global|location|omit|production|only)$)/.test(name)) delete process.env[name];
  });
  setup(true, packProgram);
}
