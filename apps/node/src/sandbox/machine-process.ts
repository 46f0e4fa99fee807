import { ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import type { Socket } from "node:net";
import { extname } from "node:path";
import { fileURLToPath } from "node:url";
import type { Logger } from "../base/log.ts";
import type { SourceTexts } from "@quorate/services/transitions/fingerprint";
import type { Done, Job, MachineFacts } from "@quorate/services/transitions/job";
import { type Request, type Response, unpacked } from "./messages.ts";

/** What one process may hold. */
export const memoryBytesMax: number = 256 * 1024 * 1024;
// Beyond it, so that the process is ended by its node and not by V8, which fills the log with what it found.
const heapMebibytes = 384;

/** Flags of this process that would harm another one: its heap's, and the port of its inspector. */
const ownFlags = /^--(max[-_](semi|old)[-_]space|inspect|no-allocation-site|cpu-prof|heap-prof)/;

/** Inherited descriptors: logs of machines go where the node's go, and the last one ends with the node. */
const stdio = ["ignore", 2, 2, "ipc", "pipe"] as const;

const program = fileURLToPath(new URL(`./child${extname(import.meta.url)}`, import.meta.url));
const ticksPerSecond = 100;
const pageBytes = 4096;
/** A process that does not say in time what it does may have no thread left to say it. */
const busyMs = 1_000;

/** What the files of a node's machines held when the node started. */
export interface Loaded {
  readonly machines: readonly MachineFacts[];
  readonly sources: SourceTexts;
}

/** Who hears what a {@link Helper} says. */
export interface HelperEvents {
  readonly done: (done: readonly Done[]) => void;
  /** It ended by itself, or was ended by somebody else. */
  readonly ended: (why: "start" | "death" | "memory") => void;
}

export interface Usage {
  readonly processorMs: number;
  readonly bytes: number;
  /** Whether it waits for something other than a processor. */
  readonly isWaiting: boolean;
}

/** The files to load, and what they shall contain, if they changed since. */
export interface LoadOptions {
  readonly files: readonly string[];
  readonly timeoutMs: number;
  readonly sources: SourceTexts;
  readonly log: Logger;
}

/** All that have not ended yet. */
const living = new Set<ChildProcess>();

/** A process that the system keeps for longer, because it waits for a disk, is left to it. */
const endMs = 5_000;

/**
 * Ends all of them and waits until they are gone. A process that becomes another program keeps those that it started,
 * and would never hear of their end.
 */
export async function endHelpers(): Promise<void> {
  const signal = AbortSignal.timeout(endMs);
  // Whoever misses one may start another meanwhile.
  while (living.size > 0 && !signal.aborted) {
    const ends = [...living].map((each) => once(each, "exit", { signal }));
    for (const each of living) each.kill("SIGKILL");
    await Promise.allSettled(ends);
  }
}

/** A process that runs the code of machines. It answers jobs in their order, until somebody ends it or it ends itself. */
export class Helper {
  /** Rejects with the message of whatever keeps the files from being loaded. */
  readonly loaded: Promise<Loaded>;
  isLoaded = false;
  events: HelperEvents | undefined;
  readonly #process: ChildProcess;
  readonly #log: Logger;
  #isOver = false;
  /** Jobs that were answered. */
  #answered = 0;

  constructor(options: LoadOptions) {
    const flags = process.execArgv.filter((flag) => !ownFlags.test(flag));
    const args = [...flags, `--max-old-space-size=${heapMebibytes}`, "--max-semi-space-size=8", program];
    this.#process = started(args);
    this.#log = options.log;
    this.loaded = this.#load(options);
    // Whoever waits for it hears of it; it may also be a spare one.
    this.loaded.catch(() => undefined);
    // It ends with the node and does not keep it.
    this.#process.unref();
    this.#process.channel?.unref();
    this.#lifeline?.on("error", () => undefined).unref();
  }

  /** Gives it work. The answers come by its events. */
  send(jobs: readonly Job[]): void {
    this.#tell({ kind: "work", jobs });
  }

  /** Which of the jobs that it has not answered keeps it busy, the first being 0; undefined if it cannot tell. */
  async busyWith(): Promise<number | undefined> {
    const pipe = this.#lifeline;
    const asked = this.#answered;
    if (!this.isLoaded || pipe === undefined) return undefined;
    const number = await new Promise<number>((resolve) => {
      const late = setTimeout(() => resolve(0), busyMs);
      pipe.once("data", (text: Buffer) => {
        clearTimeout(late);
        resolve(Number.parseInt(text.toString(), 10));
      });
      pipe.write("?");
    });
    return number > asked && asked === this.#answered ? number - asked - 1 : undefined;
  }

  get #lifeline(): Socket | undefined {
    // Where no descriptor was left it has none of its streams, whatever its type says.
    const streams = this.#process.stdio as ChildProcess["stdio"] | undefined;
    return (streams?.[4] as Socket | null | undefined) ?? undefined;
  }

  /** Ends it, whatever it does. */
  end(): void {
    this.#isOver = true;
    this.#process.kill("SIGKILL");
  }

  /** What it has taken and holds; undefined where the system does not tell. */
  usage(): Usage | undefined {
    const { pid } = this.#process;
    try {
      const [, fields = ""] = readFileSync(`/proc/${pid}/stat`, "latin1").split(") ");
      const values = fields.split(" ").map(Number);
      const ticks = (values[11] ?? 0) + (values[12] ?? 0);
      const bytes = (values[21] ?? 0) * pageBytes;
      return { processorMs: (ticks * 1_000) / ticksPerSecond, bytes, isWaiting: !fields.startsWith("R") };
    } catch {
      return undefined;
    }
  }

  #load({ files, timeoutMs, sources }: LoadOptions): Promise<Loaded> {
    return new Promise((resolve, reject) => {
      const fail = (message: string, signal?: NodeJS.Signals | null): void => {
        clearTimeout(late);
        if (this.#isOver) return;
        const wasLoaded = this.isLoaded;
        this.end();
        reject(new Error(message));
        // So V8 ends a process whose heap is full.
        const why = signal === "SIGABRT" ? "memory" : "death";
        this.events?.ended(wasLoaded ? why : "start");
        // Before the node is started, whoever starts it says so.
        if (!wasLoaded && this.events !== undefined) this.#log.error(`machines cannot run: ${message}`);
      };
      // The process itself gives up after that time, unless its thread is kept busy, or the whole machine is.
      const lateMs = 6 * timeoutMs;
      const late = setTimeout(() => fail(`they are not loaded after ${lateMs} ms`), lateMs);
      this.#process.on("error", (error) => fail(`no process can be started for them: ${error.message}`));
      this.#process.on("exit", (_code, signal) => fail("their process ended by itself", signal));
      this.#process.on("message", (response: Response) => {
        clearTimeout(late);
        if (response.kind === "loaded") {
          this.isLoaded = true;
          resolve(response);
        }
        if (response.kind === "refused") fail(response.message);
        this.#hear(response);
      });
      this.#tell({ kind: "load", files, timeoutMs, sources });
    });
  }

  #hear(response: Response): void {
    if (this.#isOver) return;
    if (response.kind === "done") {
      this.#answered += response.done.length;
      this.events?.done(response.done.map(unpacked));
    }
    if (response.kind !== "stray") return;
    const message = "a machine left something behind that failed later; nothing but its state is the cluster's";
    this.#log.warn({ err: { stack: response.error } }, message);
  }

  #tell(request: Request): void {
    // One that is gone says so by its end.
    if (this.#process.connected) this.#process.send(request, () => undefined);
  }
}

/** Node throws some of the reasons why there can be no process; the one that votes must outlive all of them (R30). */
function started(args: readonly string[]): ChildProcess {
  try {
    const child = spawn(process.execPath, args, { stdio: [...stdio], serialization: "json" });
    if (child.pid !== undefined) living.add(child);
    return child.on("exit", () => living.delete(child));
  } catch (error) {
    const none = new ChildProcess();
    process.nextTick(() => none.emit("error", error));
    return none;
  }
}
