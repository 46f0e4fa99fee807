/** Returns `node:ffi`, without the warning that it is experimental, on which an operator cannot act. */
export function loadFfi(): typeof import("node:ffi") {
  const emitWarning = process.emitWarning.bind(process);
  process.emitWarning = () => {};
  try {
    return process.getBuiltinModule("node:ffi");
  } finally {
    process.emitWarning = emitWarning;
  }
}
