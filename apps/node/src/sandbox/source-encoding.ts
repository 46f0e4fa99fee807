import { isUtf8 } from "node:buffer";
import { fileURLToPath } from "node:url";
import { isUserFile } from "./module-record.ts";

/**
 * Throws unless a module of the user is UTF-8. Node.js would replace the other characters of its strings with U+FFFD.
 * A dependency is loaded as it is, since the user cannot correct it.
 */
export function requireUtf8Source(url: string, source: Uint8Array): void {
  if (!isUserFile(url) || url.endsWith(".wasm") || isUtf8(source)) return;
  throw new Error(`${fileURLToPath(url)} is not UTF-8 text; save it as UTF-8`);
}
