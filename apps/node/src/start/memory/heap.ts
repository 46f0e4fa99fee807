import { setFlagsFromString } from "node:v8";
import { allocatorSettings } from "./allocator.ts";
import { budgetOf } from "../../base/memory-budget.ts";
import { memoryBytes } from "../../base/memory-limit.ts";
import { replaceProcess } from "./replace-process.ts";

const mebibyte = 1024 * 1024;
/** With less the rest of a node takes a larger share. */
const narrowMebibytes = 1024;
/** With more V8's own limit for the old generation leaves enough for the rest. */
const wideMebibytes = 4096;

/**
 * Turns this process into the same one (same pid, arguments, descriptors) with a heap that suits a node and its memory,
 * and an allocator that gives back what is large.
 * What an operator chose, by a flag or by NODE_OPTIONS, stands. Does nothing where a process cannot be replaced
 * (Windows) or may not be (`--permission`). V8 takes none of these flags once it runs.
 */
export async function sizeHeap(): Promise<void> {
  const memory = memoryBytes();
  const flags = heapFlags(memory, `${process.execArgv.join(" ")} ${process.env["NODE_OPTIONS"] ?? ""}`);
  const settings = allocatorSettings(memory, process.env);
  if ((flags.length === 0 && Object.keys(settings).length === 0) || !isReplaceable()) return;
  Object.assign(process.env, settings);
  await replaceProcess([...flags, ...process.execArgv, ...process.argv.slice(1)]);
}

/**
 * Whether the young generation grows with what survives in it, as V8 lets it from the beginning on. A start loads code
 * that stays; a heap grown by that has 30 MB more, and V8 gives none of it back while a node has little to do.
 */
export function letYoungGrow(grows: boolean): void {
  setFlagsFromString(`--semi-space-growth-factor=${grows ? 2 : 1}`);
}

/**
 * The flags that are still missing for this much memory.
 *
 * By default V8 has a young generation too small for thousands of operations in flight, so that what they hold is
 * copied again and again; and from a burst it learns to put such objects into the old generation right away, where they
 * keep everything alive that they refer to until the next full collection. Both together cost up to a third of the
 * processor time of a write. The young generation takes up to three times the size of its half-space.
 */
export function heapFlags(memory: number, chosen: string): string[] {
  const mebibytes = Math.floor(memory / mebibyte);
  const flags: string[] = [];
  if (!/--max[-_]semi[-_]space[-_]size/.test(chosen)) {
    const { young } = budgetOf(memory, false);
    flags.push(`--max-semi-space-size=${young / mebibyte}`, "--no-allocation-site-pretenuring");
  }
  if (mebibytes < wideMebibytes && !/--max[-_](old[-_]space|heap)[-_]size/.test(chosen)) {
    flags.push(`--max-old-space-size=${Math.floor(mebibytes * (mebibytes < narrowMebibytes ? 0.4 : 0.5))}`);
  }
  return flags;
}

/** Where it is not, Node has the function all the same, which throws. */
function isReplaceable(): boolean {
  const isAllowed = process.permission === undefined || process.permission.has("child");
  return process.platform !== "win32" && isAllowed;
}
