import { waitAmong } from "@quorate/primitives";
import type { Txn, TxnStep } from "@quorate/protos/codecs";
import type { Clock, Intent, Intents } from "@quorate/replica";
import { tuning } from "@quorate/replica/internal";

/** Identifies the attempts of one read-modify-write. */
export type Retry = NonNullable<Txn<TxnStep>["retry"]>;

/** The properties of a transaction that affect its order among others. */
export interface Footprint {
  readonly compared: readonly string[];
  readonly written: readonly string[];
  /** Whether a retry also declares its intent on the compared registers that it does not write. */
  readonly mayReserveReads?: boolean;
  /** When the cluster received the attempt, which may have waited at another node since then. Default: now. */
  readonly receivedAtMs?: number | undefined;
  /** Estimates whether a comparison fails, so that the attempt will write nothing. */
  readonly isStale?: (() => Promise<boolean>) | undefined;
}

interface Priority {
  readonly id: string;
  /** When the first attempt began. */
  readonly beganAtMs: number;
  registers: readonly string[];
  /** Announces the registers to all nodes. */
  intent?: Intent | undefined;
  /** Stops the expiry timer, which runs only between attempts. */
  cancelExpiry: () => void;
  readonly waiters: Set<(isReleased: true) => void>;
}

const { windowMsMin, windowPhases, waitFraction, slowFactor, transactionPhases } = tuning;

/** The maximum number of priorities. Further retries run without one. */
const prioritiesMax = 4_096;

/** How long a write may wait for retries. It needs time to run before its deadline, and before its sender gives up. */
export function delayLimitMs(phaseMs: number, remainingMs: number): number {
  return Math.min(
    Math.max(windowMsMin, waitFraction * windowPhases * phaseMs),
    waitFraction * Math.max(0, remainingMs),
  );
}

/**
 * Gives a retried read-modify-write priority over younger writes (R39). Its compared registers are reserved until an
 * attempt succeeds. A retry waits only for older ones on this node, so waits form no cycle. Other writes also wait for
 * the intents of all nodes. Priorities are advisory: they change the order of writes, never their results.
 */
export class RetryPriorities {
  readonly #clock: Clock;
  readonly #intents: () => Intents | undefined;
  readonly #byId = new Map<string, Priority>();
  /** The priorities of each register, in ascending order of `beganAtMs`. */
  readonly #byRegister = new Map<string, Priority[]>();

  constructor(clock: Clock, intents: () => Intents | undefined = () => undefined) {
    this.#clock = clock;
    this.#intents = intents;
  }

  get size(): number {
    return this.#byId.size;
  }

  /** Whether it is certain that no write has to wait. */
  get isEmpty(): boolean {
    return this.#byId.size === 0 && this.#intents()?.isEmpty !== false;
  }

  /**
   * Runs an attempt after the older retries that it would invalidate. `hasConflicted` returns whether another attempt
   * will follow.
   */
  async run<Result>(
    { compared, written, mayReserveReads = false, receivedAtMs = this.#clock.now(), isStale }: Footprint,
    retry: Retry | undefined,
    deadline: number,
    attempt: () => Promise<Result>,
    hasConflicted: (result: Result) => boolean,
    phaseMs = 0,
  ): Promise<Result> {
    const nowMs = this.#clock.now();
    const own = retry && this.#reserve(retry, compared, receivedAtMs);
    const untilMs = nowMs + delayLimitMs(phaseMs, deadline - nowMs);
    // A forwarded retry also needs a round trip between this node and its sender.
    const retryMs = Math.min(windowMsMin, retry?.reserveMs ?? 0) + slowFactor * phaseMs;
    const writable = mayReserveReads ? compared : written;
    const declareIntent = () => own && this.#declare(own, writable, retryMs + transactionPhases * phaseMs);
    let keepMs = 0;
    try {
      // Without a priority, a stale attempt would wait for its turn only to lose it. Its retry keeps its place.
      if (
        own === undefined &&
        isStale !== undefined &&
        (await this.#becomesStale(written, receivedAtMs, untilMs, isStale))
      )
        return await attempt();
      if (own === undefined) await this.#intents()?.waitFor(written, untilMs - this.#clock.now());
      else declareIntent();
      for (;;) {
        const older = this.#findYoungestBlocker(own?.beganAtMs ?? receivedAtMs, written);
        if (older === undefined || !(await this.#waitForRelease(older, untilMs))) break;
        declareIntent();
      }
      // An attempt can wait for the turn of a distant node, whose next write must still find the intent.
      const result = await (own === undefined ? attempt() : this.#repeatDuring(attempt(), retryMs / 2, declareIntent));
      if (own !== undefined && hasConflicted(result)) {
        keepMs = retryMs;
        declareIntent();
      }
      return result;
    } finally {
      if (own !== undefined) this.#retainFor(own, keepMs);
    }
  }

  /** Releases all priorities. */
  stop(): void {
    for (const priority of this.#byId.values()) this.#release(priority);
  }

  /** Waits for the older priorities one at a time, but only until an attempt is stale. */
  async #becomesStale(
    written: readonly string[],
    beganAtMs: number,
    untilMs: number,
    isStale: () => Promise<boolean>,
  ): Promise<boolean> {
    const findOlder = () =>
      written
        .map((register) => this.#byRegister.get(register)?.[0])
        .find((oldest) => oldest !== undefined && oldest.beganAtMs < beganAtMs);
    while (findOlder() !== undefined) {
      if (await isStale()) return true;
      const older = findOlder();
      if (older !== undefined && !(await this.#waitForRelease(older, untilMs))) break;
    }
    return false;
  }

  async #repeatDuring<Result>(task: Promise<Result>, intervalMs: number, action: () => void): Promise<Result> {
    const schedule = (): (() => void) =>
      this.#clock.after(Math.max(tuning.timeoutMsMin, Math.ceil(intervalMs)), () => {
        action();
        cancel = schedule();
      });
    let cancel = schedule();
    return await task.finally(() => cancel());
  }

  #reserve({ id, ageMs }: Retry, registers: readonly string[], receivedAtMs: number): Priority | undefined {
    const known = this.#byId.get(id);
    if (known === undefined && this.#byId.size >= prioritiesMax) return undefined;
    const own = known ?? {
      id,
      beganAtMs: receivedAtMs - ageMs,
      registers: [],
      cancelExpiry: () => {},
      waiters: new Set(),
    };
    own.cancelExpiry();
    this.#byId.set(id, own);
    this.#indexByRegister(own, [...new Set(registers)]);
    return own;
  }

  #declare(priority: Priority, writable: readonly string[], ttlMs: number): void {
    // The permission to read a key must not be enough to delay its writers on all nodes.
    const registers = priority.registers.filter((register) => writable.includes(register));
    if (registers.length === 0 || this.#byId.get(priority.id) !== priority) return;
    (priority.intent ??= this.#intents()?.create())?.declare(registers, ttlMs);
  }

  #indexByRegister(priority: Priority, registers: readonly string[]): void {
    for (const register of priority.registers) {
      const queue = this.#byRegister.get(register) ?? [];
      queue.splice(queue.indexOf(priority), 1);
      if (queue.length === 0) this.#byRegister.delete(register);
    }
    priority.registers = registers;
    for (const register of registers) {
      const queue = this.#byRegister.getOrInsertComputed(register, () => []);
      queue.splice(queue.findLastIndex(({ beganAtMs }) => beganAtMs <= priority.beganAtMs) + 1, 0, priority);
    }
  }

  /**
   * Returns the youngest of the older priorities that block these registers. Waiting for that one means that a
   * release wakes few waiters.
   */
  #findYoungestBlocker(beganAtMs: number, registers: readonly string[]): Priority | undefined {
    let youngest: Priority | undefined;
    for (const register of registers) {
      const older = this.#byRegister.get(register)?.findLast((other) => other.beganAtMs < beganAtMs);
      if (older !== undefined && (youngest === undefined || older.beganAtMs > youngest.beganAtMs)) youngest = older;
    }
    return youngest;
  }

  /** Resolves with undefined if the priority still exists at `untilMs`. */
  #waitForRelease({ waiters }: Priority, untilMs: number): Promise<true | undefined> {
    return waitAmong(this.#clock, untilMs - this.#clock.now(), waiters);
  }

  #retainFor(priority: Priority, forMs: number): void {
    // A concurrent attempt with the same id may have released it.
    if (this.#byId.get(priority.id) !== priority) return;
    if (forMs === 0) return this.#release(priority);
    priority.cancelExpiry();
    priority.cancelExpiry = this.#clock.after(forMs, () => this.#release(priority));
  }

  #release(priority: Priority): void {
    priority.cancelExpiry();
    priority.intent?.withdraw();
    this.#byId.delete(priority.id);
    this.#indexByRegister(priority, []);
    for (const wake of priority.waiters) wake(true);
  }
}
