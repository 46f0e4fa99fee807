import { sleep } from "@quorate/primitives";
import { systemClock } from "@quorate/transport-grpc/system";
import { formatDurationMs } from "@quorate/services/values";
import type { FailureLog, RunnerRejection, RunnerResult, Start } from "@quorate/services/internal";
import type { Checked, CheckedText, Done, Job, MachineFacts, Step } from "@quorate/services/runner";
import { InputChecks } from "./input-checks.ts";
import { Launcher, type LauncherOptions } from "./launcher.ts";
import { type LoadSupervisor, type MachineProcess, type Loaded, memoryBytesMax } from "./machine-process.ts";
import { JobQueue, type Stopped } from "./job-queue.ts";
import { type TransitionAttempt, Quarantine, RestartBudget } from "./quarantine.ts";
import type { JobFailure } from "./watchdog.ts";

/** The instance whose transitions are run, and whether another node forwarded them. */
export interface Subject {
  readonly machine: string;
  readonly id: string;
  readonly isForwarded: boolean;
  /** When the request was made. */
  readonly submittedAt: number;
}

/** The limits of one transition. */
const limits = { cpuMs: 500, waitingMs: 1_000 };
/** The limits in the shared process; beyond them, the other jobs move to another process. */
const sharedLimits = { cpuMs: 100, waitingMs: 200, silentMs: Number.POSITIVE_INFINITY };

/**
 * The delay before a forwarded job is handed back to the forwarding node without being run. It exceeds the time for
 * which a replica lets other operations wait for a pending change.
 */
const declinedMs = 50;

/** How often a missing process is started, so that `failure` is current even without jobs. */
const restartIntervalMs = 2_000;

export interface RunnerOptions extends LauncherOptions {
  /** The request timeout. */
  readonly operationMs: number;
}

/**
 * Runs machine code in child processes, under limits (R30). Jobs share one process. A job that is slow there, or
 * crashes it, is rerun in isolation, one transition at a time, which identifies the cause without delaying other jobs.
 * The number of jobs is bounded by the node's pending operations.
 */
export class Runner {
  readonly machines: readonly MachineFacts[];
  readonly #launcher: Launcher;
  readonly #restartTimer: NodeJS.Timeout;
  readonly #shared: JobQueue;
  /** The queue for isolated jobs. Its process doubles as the spare, so that no job waits for a process to start. */
  readonly #isolated: JobQueue;
  readonly #quarantine = new Quarantine();
  readonly #failureLog: FailureLog;
  /** If a batch fails, no input is blamed, and each is then checked separately. */
  readonly #checks = new InputChecks(async (machine, steps, submittedAt) => {
    const client = { isOwn: false, submittedAt, blame: () => undefined, isSuspect: () => false };
    const done = await this.#shared.submit({ kind: "check", machine, steps }, client);
    return done.kind === "checked" ? done.results : [];
  });

  /** Loads the files. Rejects with the reason why they cannot be used. */
  static async open(options: RunnerOptions, supervisor?: LoadSupervisor): Promise<Runner> {
    const launcher = new Launcher(options);
    const first = await launcher.startFirst(supervisor);
    return new Runner(options, launcher, first, await first.loaded);
  }

  private constructor(options: RunnerOptions, launcher: Launcher, first: MachineProcess, { machines }: Loaded) {
    this.#launcher = launcher;
    this.machines = machines;
    this.#failureLog = options.failureLog;
    const { operationMs } = options;
    const startProcess = (): MachineProcess => launcher.start();
    const cannotStart = (): boolean => launcher.failure !== undefined;
    const restartBudget = new RestartBudget();
    this.#isolated = new JobQueue(
      {
        // This limit plus the queue time is less than the request timeout, so the client receives the reason for the
        // failure.
        limits: { ...limits, silentMs: 0.3 * operationMs },
        jobsMax: 1,
        messagesMax: 1,
        queueTimeoutMs: 0.5 * operationMs,
        start: startProcess,
        cannotStart,
        pauseMs: () => restartBudget.pauseMs,
        onFailure: (why) => restartBudget.recordKill(why === "time" ? limits.cpuMs : 0),
      },
      startProcess(),
    );
    this.#shared = new JobQueue(
      {
        limits: sharedLimits,
        jobsMax: 512,
        messagesMax: 2,
        queueTimeoutMs: operationMs,
        start: () => this.#isolated.takeIdleProcess() ?? startProcess(),
        cannotStart,
        swapProcess: (child, sent) => this.#isolated.swapProcess(child, sent),
        pauseMs: () => 0,
        onFailure: () => undefined,
      },
      first,
    );
    this.#restartTimer = setInterval(() => {
      this.#shared.ensureProcess();
      this.#isolated.ensureProcess();
    }, restartIntervalMs).unref();
  }

  /** Why a process cannot start; undefined if the latest one did. */
  failure(): string | undefined {
    return this.#launcher.failure;
  }

  /** Kills the processes that have no jobs, and returns whether all were idle. From now on, only a job starts one. */
  releaseIfIdle(): boolean {
    clearInterval(this.#restartTimer);
    return [this.#shared.releaseIfIdle(), this.#isolated.releaseIfIdle()].every(Boolean);
  }

  /** Whether this transition was killed recently. */
  isSuspect({ machine, id }: Subject, [transition]: Step): boolean {
    return this.#quarantine.isSuspect(machine, transition, id);
  }

  /** Whether the transition may be forwarded. One that might not terminate stays on this node. */
  mayForward({ machine, id }: Subject, [transition]: Step): boolean {
    return this.#quarantine.isTrusted(machine, transition, id);
  }

  /** Validates an input against its transition's schema. */
  async checkInput(subject: Subject, step: Step): Promise<CheckedText | RunnerRejection> {
    const { machine, submittedAt } = subject;
    const result =
      (this.isSuspect(subject, step) ? undefined : await this.#checks.check(machine, step, submittedAt)) ??
      (await this.#checkIndividually(subject, step));
    return result === 0 ? { kind: "ok", input: step[1] ?? undefined } : result;
  }

  async #checkIndividually(subject: Subject, step: Step): Promise<Checked | RunnerRejection> {
    const job = { kind: "check", machine: subject.machine, steps: [step] } as const;
    const done = (await this.#runShared(subject, job, [step])) ?? (await this.#runIsolated(subject, job, step));
    const [result] = done.kind === "checked" ? done.results : [];
    return result ?? this.#rejectStoppedStep(subject, step, done);
  }

  /** Runs transitions in sequence from `start`. May return fewer results if time runs out. */
  async run(subject: Subject, start: Start, steps: readonly Step[]): Promise<readonly RunnerResult[]> {
    const { machine, id, isForwarded } = subject;
    const done = await this.#runShared(
      subject,
      { kind: "run", machine, id, state: start.state, version: start.version, steps },
      steps,
    );
    if (done?.kind === "ran") return this.#recordCompleted(subject, steps, done.results);
    if (done?.kind === "stopped" && done.why === "start") {
      return isForwarded ? await decline() : steps.map((step) => this.#rejectStoppedStep(subject, step, done));
    }
    if (done?.kind === "stopped" && steps.length === 1)
      return [this.#rejectStoppedStep(subject, steps[0] as Step, done)];
    if (!isForwarded) return this.#runStepsIsolated(subject, start, steps);
    // Decline the job, so that the forwarding node runs it and reports the failure once.
    for (const [transition] of steps) this.#quarantine.recordKill(machine, transition, id);
    return await decline();
  }

  /**
   * Runs the job in the shared process. Returns undefined if it must run in isolation instead, because one of its
   * transitions was killed recently or the job was stopped in the shared process.
   */
  async #runShared(subject: Subject, job: Job, steps: readonly Step[]): Promise<Done | Stopped | undefined> {
    const isSuspect = (): boolean => steps.some((step) => this.isSuspect(subject, step));
    if (isSuspect()) return undefined;
    const blame = (isCertain: boolean): void => {
      for (const [transition] of steps) this.#quarantine.recordKill(subject.machine, transition, subject.id);
      const [step, ...others] = steps;
      if (isCertain && step !== undefined && others.length === 0) this.#quarantine.block(attemptOf(job, step));
    };
    const { submittedAt, isForwarded } = subject;
    const done = await this.#shared.submit(job, { isOwn: !isForwarded, submittedAt, blame, isSuspect });
    return done.kind === "stopped" && !done.wasIsolated ? undefined : done;
  }

  /** Runs the job alone in the isolated process, unless it is blocked after a recent kill in isolation. */
  async #runIsolated({ submittedAt }: Subject, job: Job, step: Step): Promise<Done | Stopped> {
    const attempt = attemptOf(job, step);
    const isSuspect = (): boolean => this.#quarantine.isBlocked(attempt);
    if (isSuspect()) return { kind: "stopped", why: "barred", wasIsolated: true };
    const blame = (isCertain: boolean): void => {
      if (isCertain) this.#quarantine.block(attempt);
    };
    return await this.#isolated.submit(job, { isOwn: true, submittedAt, blame, isSuspect });
  }

  #recordCompleted(
    { machine, id }: Subject,
    steps: readonly Step[],
    results: readonly RunnerResult[],
  ): readonly RunnerResult[] {
    results.forEach((result, index) => {
      // A transition whose input was invalid has not run.
      if (!("isInvalidInput" in result)) this.#quarantine.recordCompletion(machine, (steps[index] as Step)[0], id);
    });
    return results;
  }

  async #runStepsIsolated(subject: Subject, start: Start, steps: readonly Step[]): Promise<readonly RunnerResult[]> {
    const results: RunnerResult[] = [];
    let at = start;
    for (const step of steps) {
      const job = { kind: "run", machine: subject.machine, id: subject.id, ...at, steps: [step] } as const;
      const done = await this.#runIsolated(subject, job, step);
      const [result] =
        done.kind === "ran"
          ? this.#recordCompleted(subject, [step], done.results)
          : [this.#rejectStoppedStep(subject, step, done)];
      if (result === undefined) return results;
      results.push(result);
      // The remaining transitions are resubmitted, so that the results of the earlier ones are not delayed.
      if ("isFinal" in result) return results;
      if (result.kind !== "applied" || result.state === undefined) continue;
      at = { state: result.isDeleted === true ? undefined : result.state, version: this.#versionOf(subject.machine) };
    }
    return results;
  }

  #versionOf(machine: string): number {
    return this.machines.find(({ name }) => name === machine)?.version ?? 1;
  }

  #rejectStoppedStep(subject: Subject, step: Step, done: Done | Stopped): RunnerRejection {
    const { machine, id } = subject;
    const [transition] = step;
    const why = done.kind === "stopped" ? done.why : undefined;
    if (why === "start") {
      const message = `the sandbox for state machines cannot start: ${this.failure() ?? "its process exited"}`;
      return { kind: "rejected", message, isFinal: true, isLate: false, isUntried: true, isUnavailable: true };
    }
    const isLate = why === "late" && !this.isSuspect(subject, step);
    if (why !== "late" && why !== "barred") this.#quarantine.recordKill(machine, transition, id);
    const message = why === undefined ? "the machine process returned an unexpected response" : messageByFailure[why];
    const isUntried = why === "late" || why === "barred";
    const rejection = { kind: "rejected", message, isMistake: true, isFinal: true, isLate, isUntried } as const;
    // Log here, because the client may have timed out. A blocked transition was logged already.
    if (!isLate && why !== "barred") this.#failureLog.report({ machine, transition, id }, rejection);
    return rejection;
  }
}

async function decline(): Promise<readonly RunnerResult[]> {
  await sleep(systemClock, declinedMs);
  return [];
}

function attemptOf(job: Job, step: Step): TransitionAttempt {
  return { machine: job.machine, step, on: job.kind === "run" ? { state: job.state } : "input" };
}

const messageByFailure: Readonly<Record<Exclude<JobFailure, "start">, string>> = {
  time: `it exceeded the CPU time limit of ${formatDurationMs(limits.cpuMs)} and was killed`,
  memory: `it exceeded the memory limit of ${memoryBytesMax / 1024 ** 2} MiB and was killed`,
  death: "the machine process exited or was killed",
  late: "it did not complete within the request timeout",
  barred: "it was killed recently for exceeding a limit, and is blocked for up to 10s",
};
