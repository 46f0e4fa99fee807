"use strict";
// Preloaded before a script, to deliver a signal only once if it arrives twice within 100 ms. A terminal sends Ctrl-C
// to the entire process group and npm forwards its own copy, while a script treats a second signal as a request to stop
// immediately.

var emit = process.emit;
var lastAt = { SIGINT: 0, SIGTERM: 0, SIGHUP: 0 };

process.emit = function (name) {
  if (Object.prototype.hasOwnProperty.call(lastAt, name)) {
    var repeated = Date.now() - lastAt[name] < 100;
    lastAt[name] = Date.now();
    if (repeated) return true;
  }
  return emit.apply(process, arguments);
};
