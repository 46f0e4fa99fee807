import { sleep } from "@quorate/primitives";
import type { IndexEntry, IndexWindowOptions } from "@quorate/replica";
import { expect, it } from "vitest";
import { DueQueue } from "./due-queue.ts";
import { ManualClock } from "./manual-clock.test-support.ts";

function entryOf(key: string, order: number): IndexEntry {
  return { queue: "q", group: "", order, key, id: "", data: "", position: key };
}

it.each(["stay in", "leave"])("slow retries that %s the window do not starve a later entry", async (mode) => {
  const clock = new ManualClock();
  const queue = new DueQueue(clock);
  const tried = new Set<string>();
  let window!: IndexWindowOptions;
  const postpone = (entry: IndexEntry, delayMs: number): void => {
    if (mode !== "leave") return;
    window.onLeave(entry, false);
    clock.after(delayMs, () => window.onEnter(entry, undefined));
  };
  const openWindow = (options: IndexWindowOptions) => {
    window = options;
    return { holdsAll: true, postpone, retryNow: () => {}, close: () => {} };
  };
  queue.start({
    index: { openWindow },
    queue: "q",
    time: () => clock.now(),
    rankOf: () => 0,
    act: async ({ key }) => {
      tried.add(key);
      await sleep(clock, 5_000);
      return 1_000;
    },
  });
  for (let at = 0; at < 300; at++) window.onEnter(entryOf(`failing ${at}`, 0), undefined);
  window.onEnter(entryOf("later", 8_000), true);
  await clock.advance(21_000);
  queue.stop();
  expect([tried.has("later"), tried.size]).toEqual([true, 301]);
});
