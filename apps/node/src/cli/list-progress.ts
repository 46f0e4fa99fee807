import type { ListOptions } from "@quorate/client";
import { createCountLine } from "./progress.ts";
import type { Shell } from "./shell.ts";

/** Runs a list, and shows on standard error how far its node has got until the first entry arrives. */
export async function* withListProgress<Listed>(
  shell: Shell,
  list: (options: Pick<ListOptions, "onProgress">) => AsyncIterable<Listed>,
): AsyncGenerator<Listed, void> {
  const line = createCountLine(shell, "taking a snapshot", "keys compared");
  let isWaiting = true;
  try {
    for await (const listed of list({ onProgress: (compared) => line.show(compared) })) {
      if (isWaiting) line.finish();
      isWaiting = false;
      yield listed;
    }
  } finally {
    if (isWaiting) line.finish();
  }
}
