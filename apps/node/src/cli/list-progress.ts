import type { ListOptions } from "@quorate/client";
import { createCountLine } from "./progress.ts";
import type { Shell } from "./shell.ts";

/** Runs a list, and shows on standard error how far its node has got until the first entry arrives. */
export function withListProgress<Listed>(
  shell: Shell,
  list: (options: Pick<ListOptions, "onProgress">) => AsyncIterableIterator<Listed>,
): AsyncIterable<Listed> {
  const line = createCountLine(shell, "taking a snapshot", "keys compared");
  const entries = list({ onProgress: (compared) => line.show(compared) });
  let calls = 0;
  // A generator would cost every entry three more promises.
  const iterator: AsyncIterator<Listed> = {
    next: () => (calls++ === 0 ? entries.next().finally(() => line.finish()) : entries.next()),
    return: async () => (await entries.return?.()) ?? { done: true, value: undefined },
  };
  return { [Symbol.asyncIterator]: () => iterator };
}
