import type { ChildProcess } from "node:child_process";
import { once } from "node:events";
import type { Socket } from "node:net";
import { extname } from "node:path";
import { fileURLToPath } from "node:url";
import { waitForCallback } from "@quorate/primitives";
import { systemClock } from "@quorate/transport-grpc/system";
import type { Logger } from "../base/log.ts";
import { planMemory } from "@quorate/services/plan";
import { memoryLimitBytes } from "../base/memory-limit.ts";
import type { Done, Job, MachineFacts } from "@quorate/services/runner";
import { formatDurationMs } from "@quorate/services/values";
import type { CodeImage } from "./code-image.ts";
import { type LoadRequest, type Request, type Response, unpackResult } from "./messages.ts";
import { inheritableFlags } from "./inheritable-flags.ts";
import { spawnChild } from "../base/spawn.ts";
import { tryReadFile } from "../base/try.ts";

/** The memory limit of one process. */
export const memoryBytesMax: number = 256 * 1024 * 1024;
// The heap limit is above the memory limit, so that the node kills the process before V8 aborts it with a long crash
// report.
const heapMebibytes = 384;

/** A quarter of the node's own: 8 MiB from 1 GiB of memory on. Each process uses three times this size. */
function semiSpaceMebibytes(): number {
  return Math.ceil(planMemory({ memoryBytes: memoryLimitBytes() }).parts.youngGeneration / 12 / 2 ** 20);
}

/**
 * The child's output may quote a caller, so it must not reach the node's stderr, where it could pass for log records. The
 * last descriptor is a pipe whose closing signals that the node has exited.
 */
const stdio = ["ignore", "pipe", "pipe", "ipc", "pipe"] as const;

const program = fileURLToPath(new URL(`./child${extname(import.meta.url)}`, import.meta.url));
const ticksPerSecond = 100;
const pageBytes = 4096;
/** The timeout for querying which job is running, because the child's thread that responds may be dead too. */
const runningJobTimeoutMs = 1_000;
/** The timeout for asking where a load is stuck, which starts a debugger. */
const locateTimeoutMs = 3_000;
/** How often a loading process is checked against its limits. */
const loadCheckMs = 250;

/** The machines and their sources as of the first load. */
export interface Loaded {
  readonly machines: readonly MachineFacts[];
  readonly sources: CodeImage;
}

/** The callbacks of a {@link MachineProcess}. */
export interface MachineProcessEvents {
  /** `lastMs` is how long the last of the jobs took; the others took almost no time. */
  readonly done: (done: readonly Done[], lastMs: number) => void;
  /** The process exited, or something other than the node killed it. */
  readonly ended: (why: "start" | "death" | "memory") => void;
}

export interface Usage {
  readonly cpuMs: number;
  readonly bytes: number;
  /** Whether the process is blocked on something other than the CPU. */
  readonly isWaiting: boolean;
}

/** The files to load, and their image if it has been built. */
export interface LoadOptions extends LoadRequest {
  readonly log: Pick<Logger, "info" | "warn" | "error">;
  /** The load fails after this long, unless it is only short of CPU time. */
  readonly hungMs?: number;
  readonly supervisor?: LoadSupervisor | undefined;
}

/** Monitors and limits a load, for a caller that reloads the files when they change. */
export interface LoadSupervisor {
  /** Kills the process, unless it has finished loading. */
  readonly signal: AbortSignal;
  /** The load fails when it has used this much CPU time. */
  readonly cpuMsMax: number;
  /** Called with each path that affects the result of the load, and its `fileStampOf` value at that time. */
  readonly onDependency: (path: string, stamp: string) => void;
}

/** All child processes that are still running. */
const runningProcesses = new Set<ChildProcess>();

/** How long to wait for a killed process, which may be stuck in disk I/O. */
const exitTimeoutMs = 5_000;

/**
 * Kills all machine processes and waits for them to exit. After `execve` they would remain children that are never
 * reaped.
 */
export async function killMachineProcesses(): Promise<void> {
  const signal = AbortSignal.timeout(exitTimeoutMs);
  // A queue may start a replacement meanwhile.
  while (runningProcesses.size > 0 && !signal.aborted) {
    const ends = [...runningProcesses].map((each) => once(each, "exit", { signal }));
    for (const each of runningProcesses) each.kill("SIGKILL");
    await Promise.allSettled(ends);
  }
}

/** A child process that runs machine code. It completes jobs in order until it is killed or exits. */
export class MachineProcess {
  /** Rejects with the reason why the files could not be loaded. */
  readonly loaded: Promise<Loaded>;
  isLoaded = false;
  events: MachineProcessEvents | undefined;
  /** The modules that any process of this code has loaded late, in order. Those processes share the array. */
  readonly #additions: Partial<CodeImage>[];
  #sentAdditions = 0;
  readonly #process: ChildProcess;
  readonly #log: LoadOptions["log"];
  #isKilled = false;
  #isStuck = false;
  /** The number of completed jobs. */
  #completedJobs = 0;

  constructor(options: LoadOptions, additions: Partial<CodeImage>[] = []) {
    this.#additions = additions;
    const flags = inheritableFlags(process.execArgv);
    const args = [
      // Node.js 26 can abort during such a call, which machine code may make too.
      "--no-turbo-fast-api-calls",
      ...flags,
      `--max-old-space-size=${heapMebibytes}`,
      `--max-semi-space-size=${semiSpaceMebibytes()}`,
      program,
    ];
    this.#process = startProcess(args);
    this.#log = options.log;
    logOutput(this.#process.stdout, (output) => this.#log.info({ output }, "machine process wrote to stdout"));
    logOutput(this.#process.stderr, (output) => this.#log.warn({ output }, "machine process wrote to stderr"));
    this.loaded = this.#load(options);
    // Nothing awaits a spare process, so prevent an unhandled rejection if its load fails.
    this.loaded.catch(() => undefined);
    // The child must not keep the node's process alive.
    this.#process.unref();
    this.#process.channel?.unref();
    this.#monitorPipe?.on("error", () => undefined).unref();
  }

  /** Submits jobs. The results arrive through `events`. */
  send(jobs: readonly Job[]): void {
    this.#sendAdditions();
    this.#post({ kind: "work", jobs });
  }

  #sendAdditions(): void {
    for (const addition of this.#additions.slice(this.#sentAdditions)) this.#post({ kind: "extend", addition });
    this.#sentAdditions = this.#additions.length;
  }

  #recordAddition(addition: Partial<CodeImage>): void {
    this.#additions.push(addition);
    for (const url of Object.keys(addition.texts ?? {})) {
      this.#log.warn(
        `machine code loaded ${fileURLToPath(url)} on demand, so its fingerprint does not cover that file; import it at the top level`,
      );
    }
  }

  /** The index of the running job among the pending ones; undefined if it is unknown. */
  async runningJobIndex(): Promise<number | undefined> {
    const completedBefore = this.#completedJobs;
    if (!this.isLoaded) return undefined;
    const number = Number.parseInt(await this.#queryMonitor("?", runningJobTimeoutMs), 10);
    return number > completedBefore && completedBefore === this.#completedJobs
      ? number - completedBefore - 1
      : undefined;
  }

  /** Queries the child's monitor thread. Resolves with an empty string if it does not respond in time. */
  async #queryMonitor(query: "?" | "!", timeoutMs: number): Promise<string> {
    const pipe = this.#monitorPipe;
    if (pipe === undefined) return "";
    const response = await waitForCallback<Buffer>(systemClock, timeoutMs, (respond) => {
      pipe.once("data", respond).write(query);
    });
    return response?.toString().trim() ?? "";
  }

  get #monitorPipe(): Socket | undefined {
    // If the spawn ran out of descriptors, `stdio` is undefined despite its type.
    const streams = this.#process.stdio as ChildProcess["stdio"] | undefined;
    return (streams?.[4] as Socket | null | undefined) ?? undefined;
  }

  /** Kills the process. */
  kill(): void {
    this.#isKilled = true;
    this.#process.kill("SIGKILL");
  }

  /** Returns the CPU time and memory of the process, or undefined if the system does not report them. */
  readUsage(): Usage | undefined {
    const stat = tryReadFile(`/proc/${this.#process.pid}/stat`);
    if (stat === undefined) return undefined;
    const [, fields = ""] = stat.split(") ");
    const values = fields.split(" ").map(Number);
    const ticks = (values[11] ?? 0) + (values[12] ?? 0);
    const bytes = (values[21] ?? 0) * pageBytes;
    return { cpuMs: (ticks * 1_000) / ticksPerSecond, bytes, isWaiting: !fields.startsWith("R") };
  }

  #load(options: LoadOptions): Promise<Loaded> {
    const { files, timeoutMs, sources, supervisor } = options;
    return new Promise((resolve, reject) => {
      const fail = (message: string, signal?: NodeJS.Signals | null): void => {
        stopChecking();
        if (this.#isKilled) return;
        const wasLoaded = this.isLoaded;
        this.kill();
        reject(new Error(message));
        // V8 aborts a process whose heap is full.
        const why = signal === "SIGABRT" ? "memory" : "death";
        this.events?.ended(wasLoaded ? why : "start");
        // During the node's startup, the caller reports the error.
        if (wasLoaded || this.events === undefined) return;
        // Ctrl-C also reaches a process that has not installed its signal handlers yet.
        if (signal !== "SIGINT") this.#log.error(`cannot run state machines: ${message}`);
      };
      const stopChecking = this.#checkLoad(options, fail);
      this.#process.on("error", (error) => fail(`cannot start the machine process: ${error.message}`));
      this.#process.on("exit", (_code, signal) => fail("the machine process exited unexpectedly", signal));
      this.#process.on("message", (response: Response) => {
        if (response.kind === "dependency") return supervisor?.onDependency(response.path, response.stamp);
        // A process whose position was requested is paused by the debugger, even if it has just finished loading.
        if (response.kind === "loaded" && !this.#isStuck) {
          stopChecking();
          this.isLoaded = true;
          resolve(response);
        }
        if (response.kind === "refused") fail(response.message);
        this.#handleResponse(response);
      });
      this.#post({ kind: "load", files, timeoutMs, sources });
      this.#sendAdditions();
    });
  }

  /** Fails a load that is stuck or cancelled. Returns a function that stops the checks. */
  #checkLoad({ timeoutMs, supervisor, hungMs }: LoadOptions, fail: (message: string) => void): () => void {
    const failStuckLoad = async (problem: string): Promise<void> => {
      clearInterval(checks);
      this.#isStuck = true;
      const location = await this.#queryMonitor("!", locateTimeoutMs);
      fail(
        `loading the machine files ${problem}${location === "" ? "" : `; check for an endless loop at ${location}`}`,
      );
    };
    // The child enforces `timeoutMs` itself, unless its thread is blocked or the host is overloaded.
    const hardTimeoutMs = 6 * timeoutMs;
    const cpuMsMax = supervisor?.cpuMsMax ?? Number.POSITIVE_INFINITY;
    const startedAt = performance.now();
    const isHung = hungMs === undefined ? undefined : createHangDetector(hungMs, loadCheckMs);
    const checks = setInterval(() => {
      if (isHung?.(this.readUsage()) === true) return fail("loading the machine files hangs");
      const elapsedMs = performance.now() - startedAt;
      if (elapsedMs >= hardTimeoutMs) void failStuckLoad(`timed out after ${formatDurationMs(hardTimeoutMs)}`);
      else if (elapsedMs >= cpuMsMax && (this.readUsage()?.cpuMs ?? elapsedMs) >= cpuMsMax) {
        void failStuckLoad(`exceeded the CPU time limit of ${formatDurationMs(cpuMsMax)}`);
      }
    }, loadCheckMs);
    const cancel = (): void => fail("loading the machine files was cancelled");
    supervisor?.signal.addEventListener("abort", cancel);
    return () => {
      clearInterval(checks);
      supervisor?.signal.removeEventListener("abort", cancel);
    };
  }

  #handleResponse(response: Response): void {
    if (this.#isKilled) return;
    if (response.kind === "done") {
      this.#completedJobs += response.done.length;
      this.events?.done(response.done.map(unpackResult), response.lastMs);
    }
    if (response.kind === "extend") this.#recordAddition(response.addition);
    if (response.kind === "warning") this.#log.warn(`machine process: ${response.message}`);
    if (response.kind !== "stray") return;
    const message =
      "uncaught error in machine code after its transition returned; transitions must not start asynchronous work";
    this.#log.warn({ err: { stack: response.error } }, message);
  }

  #post(request: Request): void {
    // The exit event reports a dead process.
    if (this.#process.connected) this.#process.send(request, () => undefined);
  }
}

/** Passes on each line. A line that spans several reads is passed in parts, so that none is buffered. */
function logOutput(stream: ChildProcess["stdout"] | undefined, log: (line: string) => void): void {
  const pipe = stream as Socket | null | undefined;
  pipe
    ?.setEncoding("utf8")
    .on("error", () => undefined)
    .unref();
  pipe?.on("data", (text: string) => {
    for (const line of text.split("\n")) if (line !== "") log(line);
  });
}

/** The node survives every failure to start the process (R30). */
function startProcess(args: readonly string[]): ChildProcess {
  const child = spawnChild(process.execPath, args, { stdio: [...stdio], serialization: "json" });
  if (child.pid !== undefined) runningProcesses.add(child);
  return child.on("exit", () => runningProcesses.delete(child));
}

/**
 * Returns a function that takes a sample of a starting process every `intervalMs`, and tells whether it hangs: after
 * `hungMs`, it is blocked or has computed for half of that time. A process that only waits for a busy CPU does not hang,
 * and replacing it would lose its progress.
 */
export function createHangDetector(
  hungMs: number,
  intervalMs: number,
): (sample: Omit<Usage, "bytes"> | undefined) => boolean {
  // Counting samples excludes the time in which the node itself was paused.
  let elapsedMs = 0;
  let previous: Omit<Usage, "bytes"> | undefined;
  return (sample) => {
    elapsedMs += intervalMs;
    const isBlocked = sample?.isWaiting === true && sample.cpuMs === previous?.cpuMs;
    previous = sample;
    return elapsedMs >= hungMs && (sample === undefined || isBlocked || sample.cpuMs >= hungMs / 2);
  };
}
