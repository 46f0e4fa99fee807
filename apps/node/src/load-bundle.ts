import { existsSync, mkdirSync, readFileSync, renameSync, rmSync, statSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { dirname, join } from "node:path";
import { Script } from "node:vm";

/** bundle.config.ts ends the bundle with a SHA-256 hash of its content, in hexadecimal. */
const hashLength = 64;

/**
 * Runs a CommonJS bundle and returns its exports, or undefined if it does not exist.
 *
 * V8's compiled code is cached for each command when the process exits. `module.enableCompileCache` would save it before
 * it runs, and so leave out the functions that V8 compiles lazily.
 */
export function loadBundle(bundle: string, command: string): unknown {
  if (!existsSync(bundle)) return undefined;
  const source = readFileSync(bundle);
  // V8 rejects cached code from another Node.js version, but compares only the length of the source, so the cache is
  // keyed by its hash.
  const hash = source.subarray(-hashLength);
  const file = cacheFileOf(command);
  const cachedData = file === undefined ? undefined : readCache(file, hash);
  const script = new Script(`(function (module, require, __filename) {${source.toString()}\n})`, {
    filename: bundle,
    cachedData,
  });
  if (file !== undefined && (cachedData === undefined || script.cachedDataRejected === true)) {
    process.once("exit", (code) => code === 0 && writeCache(file, Buffer.concat([hash, script.createCachedData()])));
  }
  const module = { exports: {} };
  (script.runInThisContext() as (...scope: unknown[]) => void)(module, createRequire(bundle), bundle);
  return module.exports;
}

/** Like {@link loadBundle}, without the cache, because a damaged cache file must not prevent a node from starting. */
export function requireBundle(bundle: string): unknown {
  return existsSync(bundle) ? createRequire(bundle)(bundle) : undefined;
}

/** The cache holds code, so its directory must belong to this user. Under sudo, the home directory may not. */
function cacheFileOf(command: string): string | undefined {
  const { XDG_CACHE_HOME, HOME, NODE_DISABLE_COMPILE_CACHE } = process.env;
  const base = XDG_CACHE_HOME || HOME || "";
  if (NODE_DISABLE_COMPILE_CACHE || !existsSync(base) || statSync(base).uid !== process.getuid?.()) return undefined;
  return join(base, XDG_CACHE_HOME ? "quorate" : ".cache/quorate", /^[a-z]+$/.test(command) ? command : "other");
}

function readCache(file: string, hash: Buffer): Buffer | undefined {
  try {
    const content = readFileSync(file);
    return hash.equals(content.subarray(0, hashLength)) ? content.subarray(hashLength) : undefined;
  } catch {
    return undefined;
  }
}

/** The write is atomic, because V8 does not verify the content. A failure only makes the next start slower. */
function writeCache(file: string, content: Buffer): void {
  const temporaryFile = `${file}.${process.pid}`;
  try {
    mkdirSync(dirname(file), { recursive: true, mode: 0o700 });
    writeFileSync(temporaryFile, content, { flag: "wx", flush: true });
    renameSync(temporaryFile, file);
  } catch {
    if (existsSync(temporaryFile)) rmSync(temporaryFile);
  }
}
