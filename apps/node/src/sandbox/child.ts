import { writeFileSync } from "node:fs";
import { syncBuiltinESMExports } from "node:module";
import { extname } from "node:path";
import timers from "node:timers";
import { Worker } from "node:worker_threads";
import {
  type AlarmChanges,
  type AnyMachine,
  type Moment,
  type TransitionRun,
  checkTransition,
  migrated,
  runTransition,
  versionOf,
} from "@quorate/machine";
import { loadMachines } from "./load.ts";
import { Sources } from "@quorate/services/transitions/fingerprint";
import {
  type Checked,
  type Done,
  type Job,
  type Step,
  checkedText,
  factsOf,
  momentOf,
} from "@quorate/services/transitions/job";
import { type Request, type Response, packed } from "./messages.ts";

// The process in which a node runs the code of machines, and nothing else. It may loop, grow or die: the node ends it
// and starts another.

/** So long it works before it answers: the node goes on with what is done, and takes silence for trouble. */
const answerMs = 0.5;
/** A run ends early when it took so long, or made so many characters: what is left is asked for again. */
const runMsMax = 50;
const runLengthMax = 4 * 1024 * 1024;
/** Characters of a state or an output. The thread that votes reads them, and no node stores half as many. */
const textLengthMax = 16 * 1024 * 1024;

type RunArguments = readonly [
  state: string | undefined,
  input: string | undefined,
  moment: Moment | undefined,
  version: number,
];

const send = process.send?.bind(process);
const later = setImmediate;
let machines: ReadonlyMap<string, AnyMachine> | undefined;
let waiting: Job[] = [];
/** Also until the node has heard all that it says of its machines: work may be here by then that never ends. */
let isWorking = true;
/** Which of all jobs it works on, the first being 1, for the thread beside this one to tell; 0 for none of them. */
const progress = new Int32Array(new SharedArrayBuffer(4));
let begun = 0;
/** Node itself goes on by a timer after an error that nobody caught. */
let isAfterStray = false;

guard();
process.on("message", (request: Request) => {
  if (request.kind === "load") return void load(request);
  waiting = waiting.length === 0 ? [...request.jobs] : [...waiting, ...request.jobs];
  if (!isWorking) goOn();
});

async function load({ files, timeoutMs, sources }: Request & { kind: "load" }): Promise<void> {
  try {
    const read = new Sources(sources);
    machines = await loadMachines(files, timeoutMs, read);
    answer({ kind: "loaded", machines: [...machines.values()].map(factsOf), sources: read.texts() }, () => {
      isWorking = false;
      goOn();
    });
  } catch (error) {
    answer({ kind: "refused", message: error instanceof Error ? error.message : String(error) });
  }
}

function goOn(): void {
  if (machines === undefined || waiting.length === 0) return;
  isWorking = true;
  const pauseAt = performance.now() + answerMs;
  const done: Done[] = [];
  for (const job of waiting) {
    Atomics.store(progress, 0, ++begun);
    done.push(work(machines, job));
    if (performance.now() > pauseAt) break;
  }
  waiting = waiting.slice(done.length);
  Atomics.store(progress, 0, 0);
  // After the promises that the jobs left behind: if those never end, there is no answer, and one of these jobs did it.
  later(() => {
    answer({ kind: "done", done: done.map(packed) });
    isWorking = false;
    goOn();
  });
}

function work(loaded: ReadonlyMap<string, AnyMachine>, job: Job): Done {
  const machine = loaded.get(job.machine);
  if (machine === undefined) throw new Error(`there is no machine ${job.machine}`);
  const endBy = performance.now() + runMsMax;
  if (job.kind === "check") {
    const checks: Checked[] = [];
    for (const step of job.steps) {
      checks.push(checked(machine, step));
      if (performance.now() > endBy) break;
    }
    return { kind: "checked", results: checks };
  }
  const results: TransitionRun[] = [];
  let { state, version } = job;
  let length = 0;
  for (const step of job.steps) {
    const [transition, input] = step;
    const result = bounded(run(machine, transition, state, input ?? undefined, momentOf(step), version));
    results.push(result);
    if (result.kind === "applied" && result.state !== undefined) {
      state = result.state;
      version = versionOf(machine);
      length += state.length;
    }
    if (length > runLengthMax || performance.now() > endBy) break;
  }
  return { kind: "ran", results };
}

/** Without a name it is no transition, and only the state is migrated. */
function run(machine: AnyMachine, transition: string, ...rest: RunArguments): TransitionRun {
  const [state, , , version] = rest;
  if (transition !== "" || state === undefined) return runTransition(machine, transition, ...rest);
  return migrated(machine, state, version);
}

function checked(machine: AnyMachine, [transition, input]: Step): Checked {
  const result = checkedText(
    checkTransition(machine, transition, typeof input === "string" ? JSON.parse(input) : undefined),
  );
  return result.kind === "ok" && result.input === input ? 0 : result;
}

function bounded(run: TransitionRun): TransitionRun {
  if (run.kind === "rejected") return run;
  const length = Math.max(run.state?.length ?? 0, run.output.length, lengthOf(run.alarms));
  if (length <= textLengthMax) return run;
  const message = `it made a text of ${length} characters; at most ${textLengthMax} are allowed`;
  return { kind: "rejected", message, isMistake: true };
}

function lengthOf(alarms: AlarmChanges = {}): number {
  return Object.values(alarms).reduce((sum, alarm) => sum + (alarm?.input?.length ?? 0), 0);
}

/** `written` is called when all of it is on its way. */
function answer(response: Response, written?: () => void): void {
  send?.(response, undefined, undefined, written);
}

/** Takes away by what the code of machines could end this process, or go on in it after its turn, by mistake. */
function guard(): void {
  // A terminal and a service manager send their signals to the whole group; the node says when it is over.
  for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"] as const) process.on(signal, () => undefined);
  process.exit = process.abort = () => {
    throw new TypeError("a machine cannot end the process");
  };
  const guarded = Object.fromEntries(
    (["setTimeout", "setInterval", "setImmediate"] as const).map((name) => [name, onlyWhileLoading(name)]),
  );
  Object.assign(globalThis, guarded);
  Object.assign(timers, guarded);
  syncBuiltinESMExports();
  process.on("uncaughtException", (error: unknown) => {
    isAfterStray = true;
    answer({ kind: "stray", error: error instanceof Error ? (error.stack ?? error.message) : String(error) });
  });
  // Where memory runs out for all, the system ends this process before the node.
  try {
    writeFileSync("/proc/self/oom_score_adj", "1000");
  } catch {
    // Other systems choose by themselves.
  }
  new Worker(new URL(`./lifeline${extname(import.meta.url)}`, import.meta.url), { workerData: progress }).unref();
}

function onlyWhileLoading(name: "setTimeout" | "setInterval" | "setImmediate"): unknown {
  return new Proxy(timers[name], {
    apply(timer, self, given) {
      const isAllowed = machines === undefined || isAfterStray;
      isAfterStray = false;
      if (isAllowed) return Reflect.apply(timer, self, given) as unknown;
      throw new TypeError(`a machine has no ${name}: a transition is a function of state and input alone`);
    },
  });
}
