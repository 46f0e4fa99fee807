import { getRandomValues } from "node:crypto";
import type { Random } from "@quorate/replica";

/** Drawn many at a time: a busy node backs off by the thousand. */
const drawn = new Uint32Array(256);
let next = drawn.length;

/** Unpredictable numbers of the operating system: store, proposer and cluster ids are made of them. */
export const systemRandom: Random = {
  uint32() {
    if (next === drawn.length) {
      getRandomValues(drawn);
      next = 0;
    }
    const number = drawn[next] ?? 0;
    // What made an id is told nobody again.
    drawn[next++] = 0;
    return number;
  },
};
