import { type ResolveFnOutput, createRequire, isBuiltin, registerHooks } from "node:module";
import { pathToFileURL } from "node:url";
import { tryOrUndefined } from "../base/try.ts";
import { isTypeScriptFile, isUserFile } from "./module-record.ts";
import { findImport, isPathSpecifier } from "./typescript.ts";

// The sandbox and the bundler both resolve modules here, so that a file means the same however it is loaded. The rules of
// Node.js come first, then those of TypeScript, and then those of `require`, on which code written for bundlers relies.

interface ModuleRequest {
  readonly specifier: string;
  readonly parentUrl: string | undefined;
  /** Receives each path whose creation or change could alter the result. */
  readonly dependOn?: (path: string) => void;
}

let isBypassed = false;

/** Runs the sandbox's own code, such as the compiler, whose modules do not belong in the image. */
export function withoutHooks<Result>(run: () => Result): Result {
  const wasBypassed = isBypassed;
  isBypassed = true;
  try {
    return run();
  } finally {
    isBypassed = wasBypassed;
  }
}

/** Whether module hooks must pass a request on unchanged. */
export function areHooksBypassed(): boolean {
  return isBypassed;
}

/** Finds a module on disk. Throws the error of `resolveAsNode` if no rule finds it. */
export function resolveModule(request: ModuleRequest, resolveAsNode: () => ResolveFnOutput): ResolveFnOutput {
  try {
    return resolveAsNode();
  } catch (error) {
    const url = withoutHooks(() => findByOtherRules(request));
    if (url === undefined) throw error;
    return { url, shortCircuit: true };
  }
}

/** Resolves a `require` without running it. */
export function resolveRequire(specifier: string, parentUrl: string): ResolveFnOutput {
  return resolveModule({ specifier, parentUrl }, () => ({ url: findRequired(specifier, parentUrl) }));
}

/** Resolves an `import` without running it. Only a hook can ask Node.js to resolve on behalf of another module. */
export function resolveImport(specifier: string, parentUrl: string): ResolveFnOutput {
  return resolveModule({ specifier, parentUrl }, () => {
    let [resolved, failure]: [ResolveFnOutput?, unknown?] = [];
    const hooks = registerHooks({
      resolve(_, context, next) {
        try {
          resolved = next(specifier, { ...context, parentURL: parentUrl });
        } catch (error) {
          // `import.meta.resolve` would hide that a file is missing.
          failure = error;
        }
        return { url: parentUrl, shortCircuit: true };
      },
    });
    try {
      import.meta.resolve(parentUrl);
    } finally {
      hooks.deregister();
    }
    if (resolved === undefined) throw failure;
    return resolved;
  });
}

function findByOtherRules({ specifier, parentUrl = "", dependOn = () => {} }: ModuleRequest): string | undefined {
  if (!parentUrl.startsWith("file:")) return undefined;
  // The user's aliases do not apply to installed packages.
  const isTypeScript = (isTypeScriptFile(parentUrl) && isPathSpecifier(specifier)) || isUserFile(parentUrl);
  const found = isTypeScript ? findImport(specifier, parentUrl, dependOn) : undefined;
  return found ?? tryOrUndefined(() => findRequired(specifier, parentUrl));
}

function findRequired(specifier: string, parentUrl: string): string {
  const path = withoutHooks(() => createRequire(parentUrl).resolve(specifier));
  return isBuiltin(path) ? path.replace(/^(node:)?/, "node:") : pathToFileURL(path).href;
}
