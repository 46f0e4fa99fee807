import { LimitReached } from "./errors.ts";
import { limits } from "./limits.ts";
import type { Thread } from "./types.ts";
import { errorMessages } from "./error-messages.ts";

/** Measures a thread if it has allocated enough since the last check. Throws LimitReached if it retains too much. */
export function checkSize(thread: Thread): void {
  if (thread.allocated <= limits.allocationsPerSizeCheck) return;
  thread.allocated = 0;
  if (sizeOf(thread) > limits.threadSize) throw new LimitReached(errorMessages.threadTooLarge(limits.threadSize));
}

/** Returns the number of values that a thread retains. Sixteen characters of a string count as one value. */
function sizeOf(thread: Thread): number {
  const seen = new Set<object>();
  const queue: object[] = [thread];
  let size = 0;
  for (let next = queue.pop(); next !== undefined; next = queue.pop()) {
    if (seen.has(next)) continue;
    seen.add(next);
    for (const [name, child] of Object.entries(next) as [string, unknown][]) {
      size += name.length >> 4;
      size += typeof child === "string" ? 1 + (child.length >> 4) : 1;
      if (typeof child === "object" && child !== null) queue.push(child);
    }
  }
  return size;
}
