import { pathToFileURL } from "node:url";
import { brotliCompressSync, brotliDecompressSync, constants } from "node:zlib";
import { bundleBytesMax } from "@quorate/services/values";
import * as v from "valibot";
import { tryOrUndefined } from "../base/try.ts";
import { type CodeImage, copyImage, emptyImage, extendImage, importKey } from "./code-image.ts";
import { isTypeScriptFile } from "./module-record.ts";

/** Every sandbox process holds all sources, within its memory limit. */
const unpackedBytesMax = 16 * 1024 * 1024;

/** The directory that the modules have in stack traces. It need not exist. */
const root = "/quorate-bundle/";

export interface BundledModule {
  /** Relative to the common directory of all modules. */
  readonly path: string;
  readonly format: "module" | "commonjs" | "json";
  /** JSON or JavaScript. TypeScript is compiled, and has an inline source map. */
  readonly source: string;
  readonly imports: readonly { readonly specifier: string; readonly isRequire: boolean; readonly path: string }[];
}

interface Bundle {
  /** The paths of the modules that export state machines. */
  readonly entries: readonly string[];
  readonly modules: readonly BundledModule[];
}

const schema = v.object({
  format: v.literal(1),
  entries: v.pipe(v.array(v.string()), v.minLength(1)),
  modules: v.array(
    v.object({
      path: v.string(),
      format: v.picklist(["module", "commonjs", "json"]),
      source: v.string(),
      imports: v.array(v.object({ specifier: v.string(), isRequire: v.boolean(), path: v.string() })),
    }),
  ),
});

export function urlInBundle(path: string): string {
  return pathToFileURL(root + path).href;
}

/** Throws if the bundle exceeds a size limit. */
export function encodeBundle(bundle: Bundle): Uint8Array {
  const json = Buffer.from(JSON.stringify({ format: 1, ...bundle }));
  checkSize("uncompressed", json, unpackedBytesMax);
  const packed = brotliCompressSync(json, { params: { [constants.BROTLI_PARAM_QUALITY]: 9 } });
  checkSize("compressed", packed, bundleBytesMax);
  return packed;
}

function checkSize(form: string, { length }: Uint8Array, bytesMax: number): void {
  if (length <= bytesMax) return;
  const advice = "load packages that only effect handlers need with import()";
  throw new Error(`the ${form} bundle must be at most ${bytesMax} bytes, got ${length}; ${advice}`);
}

/** Converts a bundle to a code image and the files to load from it. Throws if it is malformed. */
export function decodeBundle(packed: Uint8Array): { readonly files: readonly string[]; readonly image: CodeImage } {
  const bundle = tryOrUndefined(() =>
    v.parse(schema, JSON.parse(brotliDecompressSync(packed, { maxOutputLength: unpackedBytesMax }).toString())),
  );
  if (bundle === undefined) throw new Error("the bundle is malformed; create it with `quorate machines bundle`");
  const image = copyImage(emptyImage);
  const formats = new Map(bundle.modules.map(({ path, format }) => [path, format]));
  for (const { path, format, source, imports } of bundle.modules) {
    const url = urlInBundle(path);
    const resolutions = imports.map(({ specifier, isRequire, path: target }) => [
      importKey(url, specifier, !isRequire),
      { url: urlInBundle(target), format: formats.get(target) },
    ]);
    extendImage(image, {
      texts: { [url]: Buffer.from(source).toString("latin1") },
      formats: { [url]: format },
      compiled: isTypeScriptFile(path) ? { [url]: source } : {},
      resolutions: Object.fromEntries(resolutions),
    });
  }
  return { files: bundle.entries.map((path) => root + path), image };
}
