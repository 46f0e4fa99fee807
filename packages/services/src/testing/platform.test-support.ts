import { randomInt } from "node:crypto";
import type { Clock, Random } from "@quorate/replica";
import type { Logger } from "../base/context.ts";

/** The clock of the process. Timers of Node.js may fire early, which a {@link Clock} must not. */
export const realClock: Clock = {
  now: () => performance.now(),
  after(delayMs, task) {
    const dueMs = performance.now() + delayMs;
    const run = (): void => {
      if (performance.now() < dueMs) timer = setTimeout(run, 1);
      else task();
    };
    let timer = setTimeout(run, delayMs);
    return () => clearTimeout(timer);
  },
  wall: () => Date.now(),
  defer: (task) => void setImmediate(task),
};

export const realRandom: Random = { uint32: () => randomInt(2 ** 32) };

export const silentLog: Logger = { debug() {}, info() {}, warn() {}, error() {} };
