import { randomInt } from "node:crypto";
import type { Clock, Random, ReplicaEvent } from "@quorate/replica";
import { realClock as monotonicClock } from "@quorate/replica/test-support/real-clock.test-support";
import type { Logger } from "../store/base/context.ts";

export const realClock: Clock = { ...monotonicClock, wall: () => Date.now() };

export const realRandom: Random = { uint32: () => randomInt(2 ** 32) };

export const silentLog: Logger = { debug() {}, info() {}, warn() {}, error() {} };

/** The wall-clock time at which virtual time begins. */
export const virtualEpochMs = 1_700_000_000_000;

export function throwIfFatal(event: ReplicaEvent): void {
  if (event.kind === "fatal") throw event.error;
}
