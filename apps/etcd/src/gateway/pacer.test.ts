import { setImmediate as nextTurn } from "node:timers/promises";
import { expect, it } from "vitest";
import { Pacer } from "./pacer.ts";

/** Returns the turn of the event loop in which each of four tasks of this size runs. */
async function runTasks(mebibytes: number): Promise<number[]> {
  const [pacer, turns] = [new Pacer(), [] as number[]];
  let turn = 0;
  for (let index = 0; index < 4; index++) {
    const task = (): void => {
      turns.push(turn);
      pacer.spend(mebibytes * 2 ** 20);
    };
    if (pacer.hasBudget) task();
    else pacer.defer(task);
  }
  for (turn = 1; turns.length < 4; turn++) await nextTurn();
  return turns;
}

it("tasks share a turn while they fit its budget", async () => {
  expect(await runTasks(0.5)).toEqual([0, 0, 1, 1]);
});

it("a task that exceeds the budget is followed by turns without bulk work", async () => {
  expect(await runTasks(10)).toEqual([0, 10, 20, 30]);
});
