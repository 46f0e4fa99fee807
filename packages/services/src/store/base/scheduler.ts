import { Timer, WeightedMap, timerMsMax } from "@quorate/primitives";
import type { Clock } from "@quorate/replica";
import { Heap, type HeapItem } from "./heap.ts";

/** The task that one of the members must run for a register when it is due. */
export interface SchedulerOptions {
  /** The number of members that try before this one; undefined while this node is not a member. */
  readonly rankOf: (register: string) => number | undefined;
  /** The measured latency of a Paxos phase. Default: 0. */
  readonly phaseMs?: (() => number) | undefined;
  /** Runs the task. It is retried if it rejects. */
  readonly act: (register: string) => Promise<void>;
  /** The maximum number of concurrent tasks. Default: 128. */
  readonly concurrency?: number;
  /** The groups share the concurrent tasks equally, and each may always run one. Default: one group. */
  readonly groupOf?: ((register: string) => string) | undefined;
}

/** A task takes a read and a round. An earlier takeover would preempt a member that is on time. */
const taskPhases = 3;
/** Before it takes over a task, a member also waits for this multiple of the other members' observed lateness. */
const lagFactor = 3;
/** The weight of a new lag sample that is lower than the current estimate. */
const lagWeight = 0.05;
/** The half-life of the lag estimate without new samples, so that it recovers after an outage. */
const lagHalfLifeMs = 2_000;
/** How often a waiting member re-evaluates the lag. */
const lagPollMs = 1_000;

/** The retry delay after a failure, such as a lost quorum. */
export const failureRetryMs = 1_000;

/** No task starts for this long after one has failed, so that an outage does not turn a backlog into a busy loop. */
const failurePauseMs = 200;

/** The maximum number of tasks that one timer callback advances. It bounds how long the event loop is blocked. */
const stepsMax = 1_000;

/** The default limit on concurrent tasks. Many can be due together after an outage. */
const defaultConcurrency = 128;

/**
 * Due times are rounded up to this interval, so that the Paxos rounds of the tasks share network frames and disk syncs.
 */
const tickMs = 200;
/**
 * The due time of a task from `setPunctual` is rounded up to the first of these intervals that is at most the fraction
 * `latenessMax` of its delay. Each interval divides the previous one.
 */
const punctualTicksMs = [tickMs, 40, 8];
const latenessMax = 0.005;

interface ScheduledTask extends HeapItem {
  readonly register: string;
  /** Tasks with a lower order run first. */
  readonly order: number;
  readonly dueMs: number;
  /** This node's rank when the task became due; undefined before that, and once this node runs the task. */
  rank: number | undefined;
  /** The queue that holds the task; undefined while the task runs. */
  queue: Queue | undefined;
}

type Queue = Heap<ScheduledTask>;

interface Group {
  /** The tasks that this node runs as soon as it has capacity, by order. */
  readonly ready: Queue;
  runningCount: number;
}

/**
 * Runs a task for each register when it is due. The first-ranked member runs it immediately, and the others take over
 * in rank order. All tasks share one timer, and a task costs no CPU time while it waits.
 */
export class Scheduler {
  readonly #clock: Clock;
  readonly #rankMs: number;
  readonly #timer: Timer;
  readonly #tasks = new WeightedMap<string, ScheduledTask>();
  /** The tasks that are not due yet, by due time. */
  readonly #pending: Queue = new Heap();
  /** For each rank, the due tasks that wait for the members ranked before this one, by the start of that wait. */
  readonly #awaitingTakeover = new Map<number, Queue>();
  /** The groups that have a ready or running task. */
  readonly #groups = new Map<string, Group>();
  #options: SchedulerOptions | undefined;
  #runningCount = 0;
  /**
   * How late other members recently completed tasks. Taking over from a member that is only slow would add to the load.
   */
  #lagMs = 0;
  #lagAtMs = 0;
  #pausedUntil = 0;
  /** While this node is not a member, pending tasks are not examined before this time. */
  #unrankedUntil = 0;
  #isStopped = false;

  /** Each member waits at least `rankMs` longer than the one ranked before it. */
  constructor(clock: Clock, rankMs = 400) {
    this.#clock = clock;
    this.#rankMs = rankMs;
    this.#timer = new Timer(clock, () => this.#advance());
  }

  get size(): number {
    return this.#tasks.size;
  }

  /** Like `size`, but a task with a long register name counts as several. */
  get weight(): number {
    return this.#tasks.weight;
  }

  has(register: string): boolean {
    return this.#tasks.has(register);
  }

  start(options: SchedulerOptions): void {
    this.#options = options;
  }

  stop(): void {
    this.#isStopped = true;
    this.#timer.stop();
  }

  /** Asks for the rank of the due tasks again, if this node had none. */
  rankNow(): void {
    this.#unrankedUntil = 0;
    this.#wakeAt(this.#pending.first?.priority ?? Number.POSITIVE_INFINITY);
  }

  /** Starts no task for the given duration. */
  #pause(ms: number): void {
    this.#pausedUntil = Math.max(this.#pausedUntil, this.#clock.now() + ms);
    this.#wakeAt(this.#pausedUntil);
  }

  /**
   * Schedules the task of a register, replacing any earlier schedule. A task that is due already keeps its place if it
   * is set again without a delay and with the same order: repeated requests would otherwise prevent a takeover.
   */
  set(register: string, delayMs: number, order: number): void {
    this.#set(register, delayMs, order, tickMs);
  }

  /**
   * Like {@link set}, with finer rounding of the due time. For a task that may schedule its successor, whose lateness
   * would otherwise accumulate.
   */
  setPunctual(register: string, delayMs: number, order: number): void {
    this.#set(register, delayMs, order, punctualTicksMs.find((ms) => ms <= latenessMax * delayMs) ?? 1);
  }

  #set(register: string, delayMs: number, order: number, stepMs: number): void {
    const earlier = this.#tasks.get(register);
    if (delayMs <= 0 && earlier?.order === order && earlier.queue !== undefined && earlier.queue !== this.#pending)
      return;
    this.clear(register);
    if (this.#isStopped) return;
    const dueMs = stepMs * Math.ceil((this.#clock.now() + Math.max(0, delayMs)) / stepMs);
    const task: ScheduledTask = { register, order, dueMs, rank: undefined, queue: undefined, priority: 0, index: 0 };
    this.#tasks.set(register, task);
    this.#postpone(task, dueMs);
  }

  /** Cancels the task of a register. */
  clear(register: string): void {
    const task = this.#tasks.get(register);
    if (task === undefined) return;
    dequeue(task);
    this.#tasks.delete(register);
    const now = this.#clock.now();
    const lateMs = now - task.dueMs;
    // Only the first-ranked member's delay is sampled. Later ranks include their own wait, so with a member down each
    // sample would lengthen the next wait.
    if (lateMs < 0 || task.rank !== 1) return;
    const lagMs = this.#currentLagMs();
    this.#lagMs = lateMs > lagMs ? lateMs : lagMs + lagWeight * (lateMs - lagMs);
    this.#lagAtMs = now;
  }

  #currentLagMs(): number {
    return this.#lagMs * 0.5 ** ((this.#clock.now() - this.#lagAtMs) / lagHalfLifeMs);
  }

  #postpone(task: ScheduledTask, untilMs: number): void {
    enqueue(task, this.#pending, untilMs);
    this.#wakeAt(untilMs);
  }

  /** Ensures that the timer fires no later than `atMs`. */
  #wakeAt(atMs: number): void {
    if (Number.isFinite(atMs)) this.#timer.fireBy(Math.min(atMs, this.#clock.now() + timerMsMax));
  }

  #advance(): void {
    const now = this.#clock.now();
    let nextMs = this.#rankDueTasks(now);
    for (const [rank, queue] of this.#awaitingTakeover) {
      nextMs = Math.min(nextMs, this.#takeOverLateTasks(rank, queue, now));
    }
    this.#wakeAt(now < this.#pausedUntil ? Math.min(nextMs, this.#pausedUntil) : nextMs);
    // A due task that has not been examined yet may have a lower order.
    if (nextMs > now) this.#startReadyTasks();
  }

  /** Moves due tasks to the queue of this node's rank for them. Returns when to continue. */
  #rankDueTasks(now: number): number {
    for (let steps = 0; ; steps++) {
      const task = this.#pending.first;
      const atMs = Math.max(task?.priority ?? Number.POSITIVE_INFINITY, this.#unrankedUntil);
      if (task === undefined || atMs > now || steps === stepsMax) return atMs;
      task.rank = this.#options?.rankOf(task.register);
      if (task.rank === undefined) this.#unrankedUntil = now + failureRetryMs;
      else if (task.rank === 0) this.#makeReady(task);
      else
        enqueue(
          task,
          this.#awaitingTakeover.getOrInsertComputed(task.rank, () => new Heap()),
          now,
        );
    }
  }

  /** Takes over the tasks that the `rank` members before this one have not completed in time. Returns when to continue. */
  #takeOverLateTasks(rank: number, queue: Queue, now: number): number {
    const taskMs = Math.max(this.#rankMs, taskPhases * (this.#options?.phaseMs?.() ?? 0));
    const waitMs = rank * (taskMs + lagFactor * this.#currentLagMs());
    for (let steps = 0; ; steps++) {
      const task = queue.first;
      if (task === undefined) return Number.POSITIVE_INFINITY;
      const atMs = task.priority + waitMs;
      if (atMs > now || steps === stepsMax) return Math.min(atMs, now + lagPollMs);
      this.#makeReady(task);
    }
  }

  #makeReady(task: ScheduledTask): void {
    const name = this.#options?.groupOf?.(task.register) ?? "";
    const { ready } = this.#groups.getOrInsertComputed(name, (): Group => ({ ready: new Heap(), runningCount: 0 }));
    enqueue(task, ready, task.order);
  }

  #startReadyTasks(): void {
    const options = this.#options;
    while (options !== undefined && !this.#isStopped && this.#clock.now() >= this.#pausedUntil) {
      const group = this.#nextGroup((options.concurrency ?? defaultConcurrency) - this.#runningCount);
      const task = group?.ready.first;
      if (group === undefined || task === undefined) return;
      dequeue(task);
      this.#runningCount++;
      group.runningCount++;
      void this.#runTask(task, options).finally(() => {
        this.#runningCount--;
        group.runningCount--;
        this.#startReadyTasks();
      });
    }
  }

  /** Returns the group that may start a task: the one with the earliest if all fit, or else with the fewest running. */
  #nextGroup(freeCount: number): Group | undefined {
    let [earliest, leastBusy, readyCount]: [Group | undefined, Group | undefined, number] = [undefined, undefined, 0];
    for (const [name, group] of this.#groups) {
      if (group.ready.size === 0) {
        if (group.runningCount === 0) this.#groups.delete(name);
        continue;
      }
      readyCount += group.ready.size;
      if (firstOrderOf(group) < firstOrderOf(earliest) || earliest === undefined) earliest = group;
      if (group.runningCount < (leastBusy?.runningCount ?? Number.POSITIVE_INFINITY)) leastBusy = group;
    }
    if (readyCount <= freeCount) return earliest;
    return freeCount > 0 || leastBusy?.runningCount === 0 ? leastBusy : undefined;
  }

  async #runTask(task: ScheduledTask, { act }: SchedulerOptions): Promise<void> {
    const isCurrent = (): boolean => this.#tasks.get(task.register) === task;
    task.rank = undefined;
    try {
      await act(task.register);
      if (isCurrent()) this.#tasks.delete(task.register);
    } catch {
      this.#pause(failurePauseMs);
      if (isCurrent()) this.#postpone(task, this.#clock.now() + failureRetryMs);
    }
  }
}

function firstOrderOf(group: Group | undefined): number {
  return group?.ready.first?.order ?? Number.POSITIVE_INFINITY;
}

function enqueue(task: ScheduledTask, queue: Queue, priority: number): void {
  dequeue(task);
  task.queue = queue;
  task.priority = priority;
  queue.add(task);
}

function dequeue(task: ScheduledTask): void {
  task.queue?.remove(task);
  task.queue = undefined;
}
