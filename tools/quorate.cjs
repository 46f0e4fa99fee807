"use strict";
// Runs the CLI from a clone: `npm run -s quorate -- ARGS`. Installs and builds on first use.

var fs = require("fs");
var path = require("path");

var main = path.join(__dirname, "..", "apps", "node", "dist", "main.js");
var dependencies = path.join(__dirname, "..", "node_modules", ".modules.yaml");

function run(setupCode) {
  process.exitCode = setupCode;
  if (setupCode === 0) require("./launch.cjs")(main, process.argv.slice(2), []);
}

if (fs.existsSync(main) && fs.existsSync(dependencies)) run(0);
else require("./setup.cjs")(true, run);
