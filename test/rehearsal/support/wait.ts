import { eventually } from "@quorate/harness/wait";

/** Like `eventually`, for steps of a deployment that take minutes when nothing is wrong. */
export async function waitMinutes(
  what: string,
  minutes: number,
  isDone: () => boolean | Promise<boolean>,
): Promise<void> {
  const deadline = performance.now() + minutes * 60_000;
  for (;;) {
    try {
      return void (await eventually(what, isDone));
    } catch (cause) {
      if (performance.now() >= deadline)
        throw new Error(`timed out after ${minutes} minutes waiting for ${what}`, { cause });
    }
  }
}
