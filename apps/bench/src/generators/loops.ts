import { randomUUID } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";
import { withTimeout } from "@quorate/harness/wait";
import { createRandom, messageOf } from "@quorate/primitives";
import { type Driver, OPERATION_TIMEOUT_MS } from "./driver.ts";
import type { Preload, Keys, Load, LoadReport, Operation } from "./load.ts";
import { createRecorder, type Recorder } from "./recorder.ts";
import { withTimestamp } from "./timestamps.ts";

export type RunningLoad = ReturnType<typeof runLoad>;

/** The maximum number of operations in flight in a fixed-rate load. Further ones count as failed. */
const PACED_IN_FLIGHT_MAX = 10_000;
const TICK_MS = 1;
/** The number of keys in one page of a list. */
const PAGE_KEYS = 1_000;
/** The delay after a failure, so that a store that fails fast is not flooded. */
const FAILURE_DELAY_MS = 10;
/** How long the loops may wait for their last responses after the load ends. */
const END_WITHIN_MS = OPERATION_TIMEOUT_MS + 5_000;

/** Starts a load. Its loops are assigned to the drivers round-robin. */
export function runLoad(drivers: readonly Driver[], load: Load) {
  const state: State = {
    load,
    random: createRandom(load.seed),
    value: randomValue(load.valueBytes),
    recorder: undefined,
    ended: false,
  };
  const { pace } = load;
  const started = performance.now();
  const closed = Array.from({ length: pace.kind === "closed" ? pace.inFlight : 0 }, (_, index) =>
    runClosedLoop(state, driverFor(drivers, index), index),
  );
  if (pace.kind === "paced") closed.push(runOpenLoop(state, drivers, pace.perSecond, started));
  if (load.background !== undefined) closed.push(putInBackground(state, drivers, load.background));
  const loops = pace.kind === "closed" ? pace.inFlight : drivers.length;
  const stopping = Promise.withResolvers<void>();
  const measureAfterWarmUp = async (): Promise<readonly LoadReport[]> => {
    await Promise.race([sleep(load.warmUpMs), stopping.promise]);
    state.recorder = createRecorder(loops, performance.now());
    const over = new AbortController();
    await Promise.race([sleep(load.measureMs, undefined, { signal: over.signal }).catch(() => {}), stopping.promise]);
    over.abort();
    state.ended = true;
    if (load.lastMs === undefined) state.recorder.end(performance.now());
    await withTimeout("the pending operations to finish", load.lastMs ?? END_WITHIN_MS, Promise.all(closed));
    if (load.lastMs !== undefined) state.recorder.end(performance.now());
    return state.recorder.reports();
  };
  return {
    done: measureAfterWarmUp(),
    startInterval: () => state.recorder?.startInterval(performance.now()),
    stop: () => stopping.resolve(),
  };
}

interface State {
  readonly load: Load;
  readonly random: () => number;
  readonly value: Buffer;
  /** Undefined during the warm-up. */
  recorder: Recorder | undefined;
  lease?: Promise<string>;
  ended: boolean;
}

async function runClosedLoop(state: State, driver: Driver, index: number): Promise<void> {
  while (!state.ended) {
    const hasSucceeded = await performAndRecord(state, driver, index, performance.now());
    if (!hasSucceeded) await sleep(FAILURE_DELAY_MS);
  }
}

/** Measures latency from the time an operation was due, to avoid coordinated omission. */
async function runOpenLoop(
  state: State,
  drivers: readonly Driver[],
  perSecond: number,
  startedAt: number,
): Promise<void> {
  const running = new Set<Promise<unknown>>();
  for (let begun = 0; !state.ended; await sleep(TICK_MS)) {
    for (let due = dueAt(begun); due <= performance.now(); due = dueAt(++begun)) {
      if (running.size >= PACED_IN_FLIGHT_MAX) {
        state.recorder?.recordFailure(new Error("too many in flight"));
        continue;
      }
      const one = performAndRecord(state, driverFor(drivers, begun), begun % drivers.length, due);
      running.add(one);
      void one.then(() => running.delete(one));
    }
  }
  await Promise.all(running);

  function dueAt(index: number): number {
    return startedAt + (index * 1_000) / perSecond;
  }
}

async function putInBackground(
  state: State,
  drivers: readonly Driver[],
  { perSecond, valueBytes }: NonNullable<Load["background"]>,
): Promise<void> {
  const value = randomValue(valueBytes);
  const puts: Promise<void>[] = [];
  for (let index = 0; !state.ended; index++) {
    const key = `${state.load.keys.prefix}-background/${index % perSecond}`;
    const put = driverFor(drivers, index).put(key, value);
    puts.push(put.catch((error: unknown) => state.recorder?.recordFailure(error)));
    await sleep(1_000 / perSecond);
  }
  await Promise.all(puts);
}

/** Resolves with false if the operation failed. */
async function performAndRecord(state: State, driver: Driver, loop: number, due: number): Promise<boolean> {
  try {
    const retries = await performOperation(driver, state);
    if (retries !== undefined) state.recorder?.recordSuccess(loop, due, performance.now(), retries);
    return true;
  } catch (error) {
    state.recorder?.recordFailure(error);
    return false;
  }
}

type PlainOperation = Exclude<Operation, "modify" | "hot" | "transfer">;

async function performOperation(driver: Driver, state: State): Promise<number | undefined> {
  const { load, random, value } = state;
  const { operation, keys } = load;
  const key = formatKey(keys, operation === "hot" ? 0 : Math.floor(random() * keys.count));
  const isOver = (): boolean => state.ended;
  if (operation === "modify" || operation === "hot") return await driver.modify(key, value, isOver);
  if (operation === "transfer")
    return await driver.transfer(pickDistinctKeys(keys, load.accounts ?? 2, random), isOver);
  await sendOperation(driver, state, operation, key);
  return 0;
}

/** Sends an operation that has no conflicts to retry. */
function sendOperation(driver: Driver, state: State, operation: PlainOperation, key: string): Promise<void> {
  const { random, value } = state;
  const { keys, accounts = 2 } = state.load;
  switch (operation) {
    case "put":
      return driver.put(key, value);
    case "create":
      return driver.put(formatKey(keys, "") + randomUUID(), value);
    case "txn":
      return driver.putAll?.(pickDistinctKeys(keys, accounts, random), value) ?? throwUnsupported(operation);
    case "gets-and-puts":
      return getAndPut(driver, pickDistinctKeys(keys, 2, random), value);
    case "idempotent":
      return driver.putOnce?.(key, value, randomUUID()) ?? throwUnsupported(operation);
    case "expiring":
      return driver.putWithTtl?.(key, value) ?? throwUnsupported(operation);
    case "leased": {
      const leases = driver.leases ?? throwUnsupported(operation);
      return (state.lease ??= leases.grant()).then((lease) => leases.put(key, value, lease));
    }
    case "lock":
      return driver.lockAndUnlock?.(key) ?? throwUnsupported(operation);
    case "snapshot": {
      const all = Array.from({ length: keys.count }, (_, index) => formatKey(keys, index));
      return driver.snapshot?.(all) ?? throwUnsupported(operation);
    }
    case "dated":
      return driver.put(key, withTimestamp(value));
    case "get":
      return driver.get(key);
    case "mixed":
      return random() < 0.1 ? driver.put(key, value) : driver.get(key);
    case "list": {
      // Each leading digit is a prefix of 1 + 10 + … + 10^n keys, where n is the number of digits after it.
      const first = 1 + Math.floor(random() * Math.max(1, Math.min(9, Math.floor(keys.count / PAGE_KEYS) - 1)));
      return listAndCheckCount(driver, formatKey(keys, first), PAGE_KEYS, PAGE_KEYS);
    }
    case "all":
      return listAndCheckCount(driver, formatKey(keys, ""), keys.count);
  }
}

async function getAndPut(driver: Driver, keys: readonly string[], value: Buffer): Promise<void> {
  await Promise.all(keys.map((key) => driver.get(key)));
  await Promise.all(keys.map((key) => driver.put(key, value)));
}

function throwUnsupported(operation: string): never {
  throw new Error(`this client does not support the ${operation} workload`);
}

async function listAndCheckCount(driver: Driver, prefix: string, count: number, limit?: number): Promise<void> {
  const { length } = await driver.list(prefix, limit);
  if (length !== count) throw new Error(`expected ${count} keys in the list, got ${length}`);
}

/** Picks distinct random keys. */
function pickDistinctKeys(keys: Keys, count: number, random: () => number): readonly string[] {
  if (count > keys.count) throw new Error(`cannot pick ${count} distinct keys out of ${keys.count}`);
  const drawn = new Set<number>();
  while (drawn.size < count) drawn.add(Math.floor(random() * keys.count));
  return [...drawn].map((index) => formatKey(keys, index));
}

/** Writes every key once, retrying failures. Rejects on timeout. */
export async function preloadKeys(drivers: readonly Driver[], preload: Preload): Promise<LoadReport> {
  const { keys, what, valueBytes, inFlight, withinMs } = preload;
  const value = randomValue(valueBytes);
  const recorder = createRecorder(inFlight, performance.now());
  let next = 0;
  let hasTimedOut = false;
  const writeRemainingKeys = async (driver: Driver, loop: number): Promise<void> => {
    while (next < keys.count && !hasTimedOut) {
      const key = formatKey(keys, next++);
      for (let done = false; !done && !hasTimedOut;) done = await tryWriteKey(driver, loop, key);
    }
  };
  const tryWriteKey = async (driver: Driver, loop: number, key: string): Promise<boolean> => {
    const startedAt = performance.now();
    try {
      await driver[what](key, value);
      recorder.recordSuccess(loop, startedAt, performance.now(), 0);
      return true;
    } catch (error) {
      recorder.recordFailure(error);
      await sleep(FAILURE_DELAY_MS);
      return false;
    }
  };
  const writers = Array.from({ length: inFlight }, (_, index) => writeRemainingKeys(driverFor(drivers, index), index));
  try {
    await withTimeout(`${keys.count} keys to be written`, withinMs, Promise.all(writers));
  } catch (error) {
    const { operations, errors } = finishReport();
    const what = `${operations} keys were written, failures: ${JSON.stringify(errors)}`;
    throw new Error(`${messageOf(error)}; ${what}`, { cause: error });
  } finally {
    hasTimedOut = true;
  }
  return finishReport();

  function finishReport(): LoadReport {
    recorder.end(performance.now());
    return recorder.reports()[0];
  }
}

/** The key with this index, or the common prefix of all keys if the index is "". */
export function formatKey({ prefix, digits = 0 }: Keys, index: number | ""): string {
  return `${prefix}/${index === "" ? "" : String(index).padStart(digits, "0")}`;
}

function driverFor(drivers: readonly Driver[], index: number): Driver {
  const driver = drivers[index % drivers.length];
  if (driver === undefined) throw new Error("a load run requires a driver");
  return driver;
}

/** Returns incompressible bytes, which depend only on the length. */
export function randomValue(bytes: number): Buffer {
  const random = createRandom(bytes);
  const value = Buffer.alloc(bytes);
  for (let index = 0; index < bytes; index++) value[index] = Math.floor(random() * 256);
  return value;
}
