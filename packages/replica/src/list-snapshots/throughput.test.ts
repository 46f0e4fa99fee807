import { createRandom } from "@quorate/primitives";
import { expect, it } from "vitest";
import { defaultReplicaLimits } from "../default-limits.ts";
import { startLists, totalOf } from "./lists.test-support.ts";

const count = 2_500;

it.each([
  { place: "on one host", oneWayMs: { ab: 1, ac: 1, bc: 1 }, periodMs: 400, shareMin: 0.8 },
  { place: "between regions", oneWayMs: { ab: 15, ac: 35, bc: 45 }, periodMs: 8_000, shareMin: 0.7 },
])("L7: writers keep their throughput while 2,500 keys are listed continuously $place", async (each) => {
  const { script, a, b, c, fill, transfer, list, pause, now } = await startLists("abc", {
    limits: defaultReplicaLimits,
  });
  const keys = await fill(count, "10");
  script.oneWayMs = (way) => each.oneWayMs[way.split("").toSorted().join("") as "ab"];
  const random = createRandom(1);
  const measure = async (meanwhile: () => Promise<unknown>): Promise<number> => {
    const [startMs, state] = [now(), { transfers: 0, isOver: false }];
    const writers = [a, b, c, a].map(async (node) => {
      for (; !state.isOver; state.transfers++) {
        const from = Math.floor(random() * count);
        await transfer(node, keys.at(from)!, keys.at((from + 1 + Math.floor(random() * (count - 1))) % count)!);
      }
    });
    while (now() < startMs + each.periodMs) await meanwhile();
    const perMs = state.transfers / (now() - startMs);
    state.isOver = true;
    await Promise.all(writers);
    return perMs;
  };
  // The nodes first learn their distances.
  await measure(() => pause(10));
  const alone = await measure(() => pause(10));
  const beside = await measure(async () => expect(totalOf(await list(a, { entriesMax: 1_000 }))).toBe(10 * count));
  console.info(`${each.place}, writers keep ${(beside / alone).toFixed(2)} of their throughput`);
  expect(beside / alone).toBeGreaterThanOrEqual(each.shareMin);
});
