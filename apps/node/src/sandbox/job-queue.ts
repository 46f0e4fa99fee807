import { type JobCost, JobCosts, takeTurns } from "./job-costs.ts";
import type { MachineProcess } from "./machine-process.ts";
import type { Done, Job } from "@quorate/services/runner";
import { type JobFailure, type Limits, Watchdog } from "./watchdog.ts";

const checksPerTimeout = 10;

/** A job that did not complete, because its process was killed or exited. */
export interface Stopped {
  readonly kind: "stopped";
  readonly why: JobFailure;
  /** Whether the job ran alone in that process. */
  readonly wasIsolated: boolean;
}

export interface JobQueueOptions {
  readonly limits: Limits;
  /** The maximum jobs per message and messages in flight. Jobs that arrive meanwhile are batched. */
  readonly jobsMax: number;
  readonly messagesMax: number;
  /** Returns a process that has loaded the machines or is loading them. */
  readonly start: () => MachineProcess;
  /** Whether the latest start failed. Jobs then fail instead of waiting for a process. */
  readonly cannotStart?: () => boolean;
  /**
   * Takes over a process whose job is slow, with the jobs sent to it, and returns a replacement. The isolated queue,
   * which runs one job at a time, does not have this function.
   */
  readonly swapProcess?: (child: MachineProcess, sent: Task[][]) => MachineProcess | undefined;
  /** Returns how long to wait before the next batch of jobs is sent to the process. */
  readonly pauseMs: () => number;
  /** A job that has been queued this long is not started. */
  readonly queueTimeoutMs: number;
  readonly onFailure: (why: JobFailure) => void;
}

/** The submitter of a job. */
export interface JobSubmitter {
  /** Whether the job came from this node's own client. Only such a job is retried in isolation. */
  readonly isOwn: boolean;
  /** When the job was first queued, whether for the shared or the isolated process. */
  readonly submittedAt: number;
  /** Records that the job stopped a process. `isCertain` means that it ran alone and had its full time. */
  readonly blame: (isCertain: boolean) => void;
  /** Whether this job or a similar one was killed recently, which excludes it from this queue. */
  readonly isSuspect: () => boolean;
}

export interface Task {
  readonly job: Job;
  readonly client: JobSubmitter;
  readonly cost: JobCost;
  /** The job was in a batch that stopped a process, so it is sent alone to identify the cause. */
  readonly isSuspect?: true;
  /** The job has been resubmitted to another process, so its result here is discarded. */
  readonly isForgotten?: true;
  readonly settle: (result: Done | Stopped) => void;
}

/**
 * A queue of jobs for one process, which continues on a new process when that one is killed. Transitions take turns, so
 * that the backlog of a slow one does not delay the others.
 */
export class JobQueue {
  readonly #options: JobQueueOptions;
  readonly #costs = new JobCosts();
  #child: MachineProcess | undefined;
  #watchdog: Watchdog | undefined;
  #waiting: Task[] = [];
  #sent: Task[][] = [];
  #isFlushing = false;
  #queueTimer: NodeJS.Timeout | undefined;
  /** The number of responses received. */
  #responses = 0;

  constructor(options: JobQueueOptions, child: MachineProcess) {
    this.#options = options;
    this.#attachProcess(child);
  }

  submit(job: Job, client: JobSubmitter): Promise<Done | Stopped> {
    return new Promise((settle) => {
      this.#waiting.push({ job, client, cost: this.#costs.of(job), settle });
      // Jobs that arrive in the same tick are sent together.
      this.#scheduleFlush(0);
    });
  }

  /** Starts a process if the queue has none. */
  ensureProcess(): void {
    if (this.#child === undefined) this.#attachProcess(this.#options.start());
  }

  /** Kills the process if it has no jobs. The next job starts another. Returns whether the queue was idle. */
  releaseIfIdle(): boolean {
    if (this.#sent.length > 0 || this.#waiting.length > 0) return false;
    this.#child?.kill();
    this.#child = undefined;
    return true;
  }

  /**
   * Takes over a busy process and its jobs, and returns this queue's idle process in exchange. Returns undefined if it
   * has no idle process.
   */
  swapProcess(child: MachineProcess, sent: Task[][]): MachineProcess | undefined {
    const idleProcess = this.#idleProcess();
    if (idleProcess === undefined) return undefined;
    this.#attachProcess(child);
    this.#sent = sent;
    this.#startWatchdog(child);
    return idleProcess;
  }

  /** Removes and returns the queue's process if it is idle, and starts a replacement. */
  takeIdleProcess(): MachineProcess | undefined {
    const idleProcess = this.#idleProcess();
    if (idleProcess !== undefined) this.#attachProcess(this.#options.start());
    return idleProcess;
  }

  #startWatchdog(child: MachineProcess): void {
    this.#watchdog = new Watchdog(child, this.#options.limits, (why) => void this.#onLimitExceeded(child, why));
  }

  /**
   * Handles an exceeded limit by querying the process for the running job. The job may have finished meanwhile, or the
   * process may not respond.
   */
  async #onLimitExceeded(child: MachineProcess, why: JobFailure): Promise<void> {
    const responsesBefore = this.#responses;
    const index = await child.runningJobIndex();
    // The process has exited, and that was already handled.
    if (this.#child !== child || this.#sent.length === 0) return;
    if (this.#responses === responsesBefore || why !== "time") this.#fail(why, index);
    else this.#startWatchdog(child);
  }

  #idleProcess(): MachineProcess | undefined {
    return this.#sent.length === 0 ? this.#child : undefined;
  }

  #attachProcess(child: MachineProcess): void {
    this.#child = child;
    child.events = {
      done: (done, lastMs) => this.#onResults(done, lastMs),
      ended: (why) => (why === "start" ? this.#failStart() : this.#fail(why)),
    };
  }

  #scheduleFlush(ms: number): void {
    if (this.#isFlushing) return;
    this.#isFlushing = true;
    const flush = (): void => {
      this.#isFlushing = false;
      this.#flush();
    };
    if (ms === 0) queueMicrotask(flush);
    else setTimeout(flush, ms);
  }

  #flush(): void {
    const { messagesMax, cannotStart, pauseMs } = this.#options;
    if (this.#child?.isLoaded !== true && cannotStart?.() === true) this.#failQueuedJobs("start", true, () => true);
    this.#scheduleQueueTimeout();
    while (this.#waiting.length > 0 && this.#sent.length < messagesMax) {
      const delayMs = pauseMs();
      if (delayMs > 0) return this.#scheduleFlush(delayMs);
      this.ensureProcess();
      const child = this.#child as MachineProcess;
      const tasks = this.#takeBatch();
      if (tasks.length === 0) return;
      this.#sent.push(tasks);
      child.send(tasks.map(({ job }) => job));
      if (this.#watchdog === undefined) this.#startWatchdog(child);
    }
  }

  #takeBatch(): Task[] {
    // Jobs suspected of stopping a process were sent first, so they are at the head of the queue. Each is resent alone.
    if (this.#waiting[0]?.isSuspect === true) return this.#waiting.splice(0, 1);
    const [taken, rest] = takeTurns(this.#waiting, this.#sent.flat(), this.#options.jobsMax);
    this.#waiting = rest;
    return taken;
  }

  /** Fails jobs that have been queued too long, even if the process hangs. */
  #scheduleQueueTimeout(): void {
    if (this.#waiting.length === 0 || this.#queueTimer !== undefined) return;
    const { queueTimeoutMs } = this.#options;
    const expireJobs = (): void => {
      this.#queueTimer = undefined;
      const oldest = performance.now() - queueTimeoutMs;
      this.#failQueuedJobs("late", true, ({ client }) => client.submittedAt <= oldest);
      this.#scheduleQueueTimeout();
    };
    this.#queueTimer = setTimeout(expireJobs, queueTimeoutMs / checksPerTimeout).unref();
  }

  #failQueuedJobs(why: JobFailure, wasIsolated: boolean, matches: (task: Task) => boolean): void {
    this.#waiting = this.#waiting.filter((task) => {
      if (!matches(task)) return true;
      task.settle({ kind: "stopped", why, wasIsolated });
      return false;
    });
  }

  #onResults(done: readonly Done[], lastMs: number): void {
    this.#responses++;
    this.#watchdog?.reset();
    for (const [index, each] of done.entries()) {
      const [first] = this.#sent;
      const task = first?.shift();
      if (first?.length === 0) this.#sent.shift();
      task?.cost.record(index === done.length - 1 ? lastMs : 0);
      task?.settle(each);
    }
    if (this.#sent.length === 0) this.#stopWatchdog();
    if (!this.#isFlushing) this.#flush();
  }

  #stopWatchdog(): void {
    this.#watchdog?.stop();
    this.#watchdog = undefined;
  }

  /** Fails all jobs without blaming any, because none of them has run. */
  #failStart(): void {
    this.#stopWatchdog();
    this.#child = undefined;
    this.#waiting = [...this.#sent.splice(0).flat(), ...this.#waiting];
    this.#failQueuedJobs("start", true, () => true);
  }

  /**
   * Handles a failed process. The cause is the job at `index`, if known. Otherwise it is in the first batch, because
   * responses are ordered, and those jobs are retried one by one. All other jobs continue in another process.
   */
  #fail(why: JobFailure, index?: number): void {
    const { start, onFailure, swapProcess } = this.#options;
    const [suspects = []] = this.#sent;
    const all = this.#sent.flat();
    const culprit = index === undefined ? (suspects.length === 1 ? suspects[0] : undefined) : all[index];
    const child = this.#child;
    this.#stopWatchdog();
    this.#child = undefined;
    this.#sent = [];
    const others = all.filter((task) => task !== culprit && task.isForgotten !== true);
    const marked = culprit === undefined ? new Set(suspects) : undefined;
    const retried = others.map((task) => (marked?.has(task) === true ? ({ ...task, isSuspect: true } as const) : task));
    const isIsolated = swapProcess === undefined;
    culprit?.client.blame(isIsolated && why !== "late");
    this.#waiting = [...retried, ...this.#waiting];
    this.#failQueuedJobs(isIsolated ? "barred" : why, isIsolated, ({ client }) => client.isSuspect());
    onFailure(why);
    // The jobs that did not cause the failure may run twice; only one result of each is used.
    const sent = all.map((task) =>
      task === culprit ? task : ({ ...task, settle: () => undefined, isForgotten: true } as const),
    );
    const mayContinue = why === "time" && culprit?.client.isOwn === true && child !== undefined;
    const other = mayContinue ? swapProcess?.(child, [sent]) : undefined;
    if (other === undefined) {
      child?.kill();
      culprit?.settle({ kind: "stopped", why, wasIsolated: isIsolated });
    }
    // A process that exited while idle is replaced later, so that one that keeps exiting cannot saturate the host.
    if (other !== undefined || all.length > 0) this.#attachProcess(other ?? start());
    if (!this.#isFlushing) this.#flush();
  }
}
