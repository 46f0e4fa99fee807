import { lstatSync, readdirSync, renameSync, rmSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import type { Random } from "../chaos/random.ts";
import type { Interceptor, PendingCall } from "./binding.ts";

export const faultNames = [
  "write fails",
  "write fails after taking effect",
  "disk is briefly full",
  "disk stays full",
  "read fails",
  "read finds no descriptor",
  "open fails",
  "log is unreadable",
  "crash during a write",
  "bit flips while open",
] as const;

export type FaultName = (typeof faultNames)[number];

/** An injected fault. It may never fire, if the store makes too few calls. */
export interface Fault extends Interceptor {
  readonly name: FaultName;
  /** Whether the store may fail after this fault. It must hide any other from its callers. */
  readonly isFatal: boolean;
  hasFired: boolean;
}

interface Schedule extends Pick<Fault, "name" | "operation" | "isFatal"> {
  /** How many calls pass first. */
  readonly skip: number;
  /** How many consecutive calls are affected. */
  readonly times: number;
}

function createFault({ skip, times, ...rest }: Schedule, affect: Interceptor["intercept"]): Fault {
  let calls = 0;
  const fault: Fault = {
    ...rest,
    hasFired: false,
    intercept(call) {
      if (++calls <= skip || calls > skip + times) return call.proceed();
      fault.hasFired = true;
      return affect(call);
    },
  };
  return fault;
}

/** Returns an error like those of the binding. */
function ioError(reason: string): Error {
  return Object.assign(new Error(`IO error: injected: ${reason}`), { code: "LEVEL_IO_ERROR" });
}

function failWith(reason: string, takesEffect: boolean): Interceptor["intercept"] {
  return async ({ proceed }) => {
    if (takesEffect) await proceed();
    throw ioError(reason);
  };
}

/** Draws a fault of one of the next `writes` native writes. */
export function drawWriteError(random: Random, writes: number, takesEffect: boolean): Fault {
  const name = takesEffect ? "write fails after taking effect" : "write fails";
  const schedule = { name, operation: "write", isFatal: true, skip: random.below(writes), times: 1 } as const;
  return createFault(schedule, failWith("Input/output error", takesEffect));
}

/** Draws a full disk. The store recovers from a brief one by reopening LevelDB. */
export function drawFullDisk(random: Random, writes: number, isFatal: boolean): Fault {
  const name = isFatal ? "disk stays full" : "disk is briefly full";
  const times = isFatal ? Number.POSITIVE_INFINITY : random.pick([1, 1, 2]);
  const schedule = { name, operation: "write", isFatal, skip: random.below(writes), times } as const;
  return createFault(schedule, failWith("No space left on device", random.chance(0.5)));
}

/** Draws a fault of one of the next `reads` native reads. */
export function drawReadError(random: Random, reads: number, isFatal: boolean): Fault {
  const name = isFatal ? "read fails" : "read finds no descriptor";
  const fail = failWith(isFatal ? "Input/output error" : "Too many open files", false);
  const failedIterators = new Set<object>();
  const fault = createFault({ name, operation: "read", isFatal, skip: random.below(reads), times: 1 }, (call) => {
    if (call.name === "iterator_nextv") failedIterators.add(call.handle);
    return fail(call);
  });
  const { intercept } = fault;
  // A LevelDB iterator keeps its first error.
  return Object.assign(fault, {
    intercept: (call: PendingCall) => (failedIterators.has(call.handle) ? fail(call) : intercept(call)),
  });
}

export function createOpenError(): Fault {
  const schedule = { name: "open fails", operation: "open", isFatal: true, skip: 0, times: 1 } as const;
  return createFault(schedule, failWith("Too many open files", false));
}

/** Calls `flip` when LevelDB opens, after the store has verified its files. */
export function createBitFlip(flip: () => void): Fault {
  const schedule = { name: "bit flips while open", operation: "open", isFatal: false, skip: 0, times: 1 } as const;
  return createFault(schedule, ({ proceed }) => {
    flip();
    return proceed();
  });
}

/** Replaces the newest log with a dangling link while LevelDB opens, after the store has verified the log. */
export function createUnreadableLog(directory: string): Fault {
  const schedule = { name: "log is unreadable", operation: "open", isFatal: true, skip: 0, times: 1 } as const;
  return createFault(schedule, async ({ proceed }) => {
    const logs = readdirSync(directory).filter((name) => /^\d+\.log$/.test(name));
    const [log, hidden] = [
      join(
        directory,
        logs.reduce((a, b) => (a > b ? a : b)),
      ),
      `${directory}.hidden`,
    ];
    renameSync(log, hidden);
    symlinkSync("missing", log);
    try {
      return await proceed();
    } finally {
      // If LevelDB deleted the link, it would have deleted the log.
      if (lstatSync(log, { throwIfNoEntry: false }) === undefined) rmSync(hidden);
      else renameSync(hidden, log);
    }
  });
}

/** Calls `takeImage` before, during or after one of the next `writes` native writes, and before its caller resumes. */
export function drawCrash(random: Random, writes: number, takeImage: () => void): Fault {
  const moment = random.pick(["before", "during", "after"]);
  const name = "crash during a write";
  const schedule = { name, operation: "write", isFatal: true, skip: random.below(writes), times: 1 } as const;
  return createFault(schedule, async ({ proceed }) => {
    if (moment === "before") takeImage();
    const written = proceed();
    if (moment === "during") takeImage();
    await written;
    if (moment === "after") takeImage();
  });
}
