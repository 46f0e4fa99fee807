// Preloaded with --expose-internals. Prints every call that could start a garbage collection inside one of V8's fast API
// calls (docs/internals/assumptions.md), with its caller.

const { arrayBufferViewHasBuffer } = require("internal/test/binding").internalBinding("util");

const isOnHeap = (value) => ArrayBuffer.isView(value) && value.byteLength > 0 && !arrayBufferViewHasBuffer(value);
const isOnHeapOrText = (value) => isOnHeap(value) || typeof value === "string";

function observe(owner, names, allocates = isOnHeap) {
  for (const name of names) {
    const original = owner[name];
    owner[name] = function (...args) {
      if ([this, ...args].some(allocates)) console.log(`${name} allocates ${new Error().stack.split("\n")[2].trim()}`);
      return original.apply(this, args);
    };
  }
}

observe(Buffer, ["compare"]);
observe(Buffer.prototype, ["compare", "equals", "copy", "indexOf", "lastIndexOf", "includes"]);
observe(Buffer.prototype, ["utf8Write", "latin1Write", "asciiWrite", "write"]);
observe(require("node:buffer"), ["isUtf8", "isAscii"]);
observe(require("node:crypto"), ["timingSafeEqual"]);
observe(require("node:zlib"), ["crc32"], isOnHeapOrText);
require("node:module").syncBuiltinESMExports();
