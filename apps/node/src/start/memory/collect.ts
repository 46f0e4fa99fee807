import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";

/** Runs a garbage collection synchronously. A last-resort collection also shrinks the heap. */
export type Collect = (options: { readonly type: "minor" | "major"; readonly flavor?: "last-resort" }) => void;

/** Returns V8's `gc` function without making it a global. */
export function exposeGc(): Collect {
  setFlagsFromString("--expose-gc");
  const collect = runInNewContext("gc") as Collect;
  setFlagsFromString("--no-expose-gc");
  return collect;
}
