import { createRequire } from "node:module";
import { onTestFinished } from "vitest";

type NativeCall = (...args: unknown[]) => unknown;

const binding: Record<string, NativeCall> = createRequire(import.meta.url)("classic-level/binding");

/** The names of the binding's native functions. */
export const nativeCalls: readonly string[] = Object.keys(binding);

/** Wraps a native function until the test ends, or until the result is called. */
export function interceptNative(name: string, wrapper: (call: () => unknown, args: unknown[]) => unknown): () => void {
  const original = binding[name];
  if (original === undefined) throw new Error(`the binding has no function ${name}`);
  binding[name] = (...args) => wrapper(() => original(...args), args);
  const restore = (): void => void (binding[name] = original);
  onTestFinished(restore);
  return restore;
}
