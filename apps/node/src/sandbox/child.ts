import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { syncBuiltinESMExports } from "node:module";
import { extname } from "node:path";
import timers from "node:timers";
import { Worker } from "node:worker_threads";
import { type AnyMachine, type TransitionRun, checkTransition, versionOf } from "@quorate/machine";
import { messageOf } from "@quorate/primitives";
import { emptyImage, extendImage } from "./code-image.ts";
import { fileStampOf } from "./file-stamp.ts";
import { closeInheritedStoreFiles, leaveDeletedDirectory } from "./inherited-state.ts";
import { loadMachines } from "./load.ts";
import { ModuleRecord } from "./module-record.ts";
import {
  type Checked,
  type Done,
  type Job,
  type Step,
  serializeCheckResult,
  describeMachine,
  runStep,
} from "@quorate/services/runner";
import { type Request, type Response, packResult } from "./messages.ts";

// The child process that runs machine code. If that code loops, leaks or crashes, the node replaces the process.

/** Results are reported after this much work, so that the node can continue and does not treat the process as hung. */
const respondAfterMs = 0.5;
/**
 * A job returns early after this time or this many characters of results; the node resubmits the remaining transitions.
 */
const runMsMax = 50;
const runLengthMax = 4 * 1024 * 1024;
/**
 * The maximum length of a state or output, in characters. The node's main thread must parse it, and the storage limit
 * is far lower.
 */
const textLengthMax = 16 * 1024 * 1024;

const send = process.send?.bind(process);
const realSetImmediate = setImmediate;
let machines: ReadonlyMap<string, AnyMachine> | undefined;
let modules = new ModuleRecord();
let waiting: Job[] = [];
/**
 * Whether jobs are running. It is also true until the load result has been sent, because a queued job might never
 * return.
 */
let isWorking = true;
/** The 1-based number of the running job, or 0. It is shared with the worker thread that reports it to the node. */
const progress = new Int32Array(new SharedArrayBuffer(4));
let startedJobs = 0;
/** After an uncaught exception, Node.js itself sets a timer to resume. */
let isAfterUncaughtError = false;

// The monitor thread covers only the time in which it runs. The node may have died while the modules were loading.
process.on("disconnect", killProcess);
if (!process.connected) killProcess();
closeInheritedStoreFiles();
leaveDeletedDirectory();
restrictProcess();
const monitorStarted = startMonitorThread();
// The load reports the error.
monitorStarted.catch(() => undefined);
process.on("message", (request: Request) => {
  if (request.kind === "load") return void handleLoadRequest(request);
  if (request.kind === "extend") return extendImage(modules.image, request.addition);
  waiting = waiting.length === 0 ? [...request.jobs] : [...waiting, ...request.jobs];
  if (!isWorking) runQueuedJobs();
});

async function handleLoadRequest({ files, timeoutMs, sources }: Request & { kind: "load" }): Promise<void> {
  try {
    modules = new ModuleRecord(sources, {
      onDependency: (path) => machines ?? sendResponse({ kind: "dependency", path, stamp: fileStampOf(path) }),
      onExtended: (addition) => sendResponse({ kind: "extend", addition }),
    });
    const built = modules.isComplete ? emptyImage : modules.image;
    // Even the top level of a machine file can loop forever.
    await monitorStarted;
    machines = await loadMachines(files, timeoutMs, modules);
    sendResponse({ kind: "loaded", machines: [...machines.values()].map(describeMachine), sources: built }, () => {
      isWorking = false;
      runQueuedJobs();
    });
  } catch (error) {
    sendResponse({ kind: "refused", message: messageOf(error) });
  }
}

function runQueuedJobs(): void {
  if (machines === undefined || waiting.length === 0) return;
  isWorking = true;
  let [now, lastMs] = [performance.now(), 0];
  const pauseAt = now + respondAfterMs;
  const done: Done[] = [];
  for (const job of waiting) {
    Atomics.store(progress, 0, ++startedJobs);
    done.push(runJob(machines, job));
    lastMs = performance.now() - now;
    now += lastMs;
    if (now > pauseAt) break;
  }
  waiting = waiting.slice(done.length);
  Atomics.store(progress, 0, 0);
  // Respond after the jobs' pending microtasks, so that an endless chain of them is attributed to these jobs.
  realSetImmediate(() => {
    sendResponse({ kind: "done", done: done.map(packResult), lastMs });
    isWorking = false;
    runQueuedJobs();
  });
}

function runJob(loaded: ReadonlyMap<string, AnyMachine>, job: Job): Done {
  const machine = loaded.get(job.machine);
  if (machine === undefined) throw new Error(`state machine ${job.machine} is not loaded`);
  const deadline = performance.now() + runMsMax;
  if (job.kind === "check") {
    const checks: Checked[] = [];
    for (const step of job.steps) {
      checks.push(checkInput(machine, step));
      if (performance.now() > deadline) break;
    }
    return { kind: "checked", results: checks };
  }
  const results: TransitionRun[] = [];
  let { state, version } = job;
  let length = 0;
  for (const step of job.steps) {
    const result = enforceLengthLimit(runStep(machine, job.id, step, { state, version }));
    results.push(result);
    if (result.kind === "applied" && result.state !== undefined) {
      state = result.isDeleted === true ? undefined : result.state;
      version = versionOf(machine);
      length += result.state.length + sumInputLengths(result);
    }
    if (length > runLengthMax || performance.now() > deadline) break;
  }
  return { kind: "ran", results };
}

function checkInput(machine: AnyMachine, [transition, input, , , , , version]: Step): Checked {
  const result = serializeCheckResult(
    checkTransition(
      machine,
      transition,
      typeof input === "string" ? JSON.parse(input) : undefined,
      version ?? undefined,
    ),
  );
  return result.kind === "ok" && result.input === input ? 0 : result;
}

function enforceLengthLimit(run: TransitionRun): TransitionRun {
  if (run.kind === "rejected") return run;
  const length = Math.max(run.state?.length ?? 0, run.output.length, sumInputLengths(run));
  if (length <= textLengthMax) return run;
  const message = `the state, the output, and the inputs of alarms, messages and effects must each be at most ${textLengthMax} characters, got ${length}`;
  return { kind: "rejected", message, isMistake: true };
}

/**
 * Sums the lengths of the inputs of alarms, messages and effects. Names count too, because only the node limits the
 * number of messages.
 */
function sumInputLengths({ alarms, send: messages, effects }: TransitionRun & { kind: "applied" }): number {
  if (alarms === undefined && messages === undefined && effects === undefined) return 0;
  let length = 0;
  for (const alarm of Object.values(alarms ?? {})) length += alarm?.input?.length ?? 0;
  for (const { machine, id, transition, input = "" } of messages ?? []) {
    length += machine.length + id.length + transition.length + input.length;
  }
  for (const effect of Object.values(effects ?? {}))
    length += (effect?.input?.length ?? 0) + (effect?.meta?.length ?? 0);
  return length;
}

/** Sends a message to the node. `onFlushed` is called once it has been written. */
function sendResponse(response: Response, onFlushed?: () => void): void {
  // Without a callback, a failure would be an uncaught exception, whose report would fail in turn, forever.
  send?.(response, undefined, undefined, (error) => (error === null ? onFlushed?.() : killProcess()));
}

function killProcess(): void {
  process.kill(process.pid, "SIGKILL");
}

/** Removes the ways in which machine code could accidentally exit this process or keep running after its transition. */
function restrictProcess(): void {
  // Terminals and service managers signal the whole process group; only the node may stop this process.
  for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"] as const) process.on(signal, () => undefined);
  process.exit = process.abort = () => {
    throw new TypeError("state machine code must not exit the process");
  };
  const guarded = Object.fromEntries(
    (["setTimeout", "setInterval", "setImmediate"] as const).map((name) => [name, restrictTimerToLoading(name)]),
  );
  Object.assign(globalThis, guarded);
  Object.assign(timers, guarded);
  syncBuiltinESMExports();
  process.on("uncaughtException", (error: unknown) => {
    isAfterUncaughtError = true;
    sendResponse({ kind: "stray", error: error instanceof Error ? (error.stack ?? error.message) : String(error) });
  });
  // Node.js would print a warning as plain text into the JSON log of the node.
  process.removeAllListeners("warning");
  process.on("warning", ({ name, message }) => sendResponse({ kind: "warning", message: `${name}: ${message}` }));
  // Under memory pressure, the kernel should kill this process before the node.
  try {
    writeFileSync("/proc/self/oom_score_adj", "1000");
  } catch {
    // Only Linux has this file.
  }
}

/**
 * Starts the worker thread that kills this process if the node dies. Resolves when it is running. The process does not
 * outlive that thread.
 */
async function startMonitorThread(): Promise<void> {
  try {
    const worker = new Worker(new URL(`./monitor-thread${extname(import.meta.url)}`, import.meta.url), {
      workerData: progress,
    });
    await once(worker, "message");
    worker.on("exit", killProcess).unref();
  } catch (error) {
    // The node kills a process that reports a failed load.
    throw new Error(`cannot start the thread that supervises machine code: ${String(error)}`, { cause: error });
  }
}

function restrictTimerToLoading(name: "setTimeout" | "setInterval" | "setImmediate"): unknown {
  return new Proxy(timers[name], {
    apply(timer, self, given) {
      const isAllowed = machines === undefined || isAfterUncaughtError;
      isAfterUncaughtError = false;
      if (isAllowed) return Reflect.apply(timer, self, given) as unknown;
      throw new TypeError(
        `a transition must not call ${name}; it must be a pure function of its state and input. To run a transition later, return an alarm`,
      );
    },
  });
}
