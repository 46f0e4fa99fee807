import { fileURLToPath, pathToFileURL } from "node:url";
import type { ModuleRecord } from "./module-record.ts";
import { compile } from "./typescript.ts";

const commonJsSigns = /outside a module|Unexpected token 'export'/;

/** The message of an error that occurred while machine files loaded, with its file and line if they are known. */
export function describeLoadError(error: unknown, modules: ModuleRecord): string {
  if (!(error instanceof Error)) return String(error);
  const { message } = error;
  const isLocated = modules.userFiles.some((path) => lineNumberAfter(path, message) !== undefined);
  const location = isLocated ? undefined : (locateInStack(error, modules) ?? locateSyntaxError(error, modules));
  const hint = commonJsSigns.test(message)
    ? '; a .js file needs "type": "module" in its package.json, or the extension .mjs'
    : "";
  return `${message}${location === undefined ? "" : ` at ${location}`}${hint}`;
}

/** The file and line of the first import of `specifier` in a module; undefined if the specifier is computed. */
export function locateImport(specifier: string, parentUrl: string, modules: ModuleRecord): string | undefined {
  const lines = modules.image.texts[parentUrl]?.split("\n") ?? [];
  const literals = ['"', "'"].map((quote) => Buffer.from(`${quote}${specifier}${quote}`).toString("latin1"));
  const index = lines.findIndex((line) => literals.some((literal) => line.includes(literal)));
  return index < 0 ? undefined : `${fileURLToPath(parentUrl)}:${index + 1}`;
}

/** The innermost frame in the user's code. Frames in libraries, such as that of `defineMachine`, do not help. */
function locateInStack({ stack = "" }: Error, { userFiles }: ModuleRecord): string | undefined {
  for (const frame of stack.split("\n")) {
    for (const path of userFiles) {
      const line = lineNumberAfter(path, frame) ?? lineNumberAfter(pathToFileURL(path).href, frame);
      if (line !== undefined) return `${path}:${line}`;
    }
  }
  return undefined;
}

/** Node.js does not expose the position of a syntax error in a JavaScript module, so the compiler finds it. */
function locateSyntaxError(error: Error, { userFiles, image }: ModuleRecord): string | undefined {
  if (!(error instanceof SyntaxError)) return undefined;
  const { texts } = image;
  for (const path of userFiles.filter((each) => /\.[cm]?js$/.test(each))) {
    const url = pathToFileURL(path).href;
    try {
      compile(Buffer.from(texts[url] ?? "", "latin1").toString(), url);
    } catch (found) {
      return `${path}:${lineNumberAfter(path, (found as Error).message)}`;
    }
  }
  return undefined;
}

function lineNumberAfter(file: string, text: string): string | undefined {
  return /^\d+/.exec(text.split(`${file}:`)[1] ?? "")?.[0];
}
