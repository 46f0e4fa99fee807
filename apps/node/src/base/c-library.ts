import type * as Ffi from "node:ffi";

/** Returns `node:ffi`, without the warning that it is experimental, on which an operator cannot act. */
export function loadFfi(): typeof Ffi {
  const emitWarning = process.emitWarning.bind(process);
  process.emitWarning = () => {};
  try {
    return process.getBuiltinModule("node:ffi");
  } finally {
    process.emitWarning = emitWarning;
  }
}
