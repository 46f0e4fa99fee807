import { Semaphore } from "@quorate/primitives";
import type { Current } from "@quorate/replica";
import { ByteBudget, smallBytes } from "./byte-budget.ts";
import { type BaseContext, awaitLocalRead, localIndex, requestDeadline } from "./context.ts";

/** The replica would reject further operations anyway. */
const waitingMax = 10_000;
/** A read of the local store makes about a quarter of the copies of a value that a write does. */
const readsPerWrite = 4;

/** The memory for one register, which the concurrent requests on it share, as they share its rounds. */
interface Allotment {
  users: number;
  bytes: number;
  /** Where the bytes are counted; undefined if they are not. */
  budget: ByteBudget | undefined;
  /** Undefined once the requests may run. */
  admission: Promise<void> | undefined;
}

/** The approximate size of a register. */
export function registerBytes(current: Current | undefined): number {
  return (current?.payload.length ?? 0) + (current?.tag?.length ?? 0);
}

/**
 * Bounds the memory of work whose cost is the size of a stored register, not that of its request: transitions,
 * deliveries, overwrites and deletions (R47). A size is a hint from the local store. Small registers never wait. No task may call
 * the budget again, because it could wait for itself.
 */
export class RegisterBudget {
  readonly #node: BaseContext;
  readonly #valueBytesMax: number;
  readonly #measured: ByteBudget;
  /** Registers that are not cached count with the largest size here. While there is room, they need no extra read. */
  readonly #unmeasured: ByteBudget;
  readonly #reads: ByteBudget;
  /** Only one background task at a time waits for the budget, so that a request does not wait for a whole backlog. */
  readonly #backgroundTurn = new Semaphore(1);
  readonly #allotments = new Map<string, Allotment>();

  constructor(node: BaseContext, bytesMax: number, valueBytesMax: number) {
    this.#node = node;
    this.#valueBytesMax = valueBytesMax;
    this.#measured = new ByteBudget(node.clock, { bytesMax: bytesMax / 2, waitingMax });
    this.#unmeasured = new ByteBudget(node.clock, { bytesMax: bytesMax / 2, waitingMax: 0 });
    this.#reads = new ByteBudget(node.clock, {
      bytesMax: readsPerWrite * Math.max(bytesMax / 2, valueBytesMax),
      waitingMax,
    });
  }

  /** Whether no request can need this budget, because the local store has only small registers. */
  get isUnneeded(): boolean {
    return this.#allotments.size === 0 && this.#unknownBytes <= smallBytes;
  }

  /** The size that is assumed for a register that is not cached. */
  get #unknownBytes(): number {
    return Math.min(this.#valueBytesMax, this.#node.replica().internal.sizeAtMost());
  }

  /**
   * Runs a request on a register. Rejects with OVERLOADED if it cannot start in half of the time until the deadline. A
   * request with a value of `requestBytes` has waited for other budgets, which suffice unless the register is much larger.
   */
  run<Result>(register: string, deadline: number, task: () => Promise<Result>, requestBytes = 0): Promise<Result> {
    const bytes = this.#node.replica().internal.sizeAtHand(register);
    const shared = this.#allotments.get(register);
    // Requests on one register start in the order of their arrival.
    if (shared?.admission !== undefined) return this.#runReserved(register, shared, task);
    if ((bytes ?? this.#unknownBytes) <= Math.max(smallBytes, 2 * requestBytes)) return task();
    // A register that is always busy must give up its memory when others wait.
    const mayShare = shared !== undefined && shared.bytes >= (bytes ?? 0) && !this.#measured.hasWaiters;
    return this.#runReserved(register, mayShare ? shared : this.#reserve(register, bytes, deadline), task);
  }

  /** Like {@link run}, for a transaction on several registers, which is told their size. Without a deadline, it is background work. */
  async runOnAll<Result>(
    registers: readonly string[],
    deadline: number | undefined,
    task: (bytes: number) => Promise<Result>,
  ): Promise<Result> {
    const startedAt = this.#node.clock.now();
    const bytes = registers.reduce((sum, { length }) => sum + length, 0) + (await this.measure(registers, deadline));
    if (deadline === undefined) return await this.runInBackground(bytes, () => task(bytes));
    if (bytes <= smallBytes) return await task(bytes);
    await this.#measured.take(bytes, (startedAt + deadline) / 2);
    try {
      return await task(bytes);
    } finally {
      this.give(bytes);
    }
  }

  /** Runs background work on a register of this size, however long it must wait. */
  async runInBackground<Result>(bytes: number, task: () => Promise<Result>): Promise<Result> {
    if (bytes <= smallBytes) return await task();
    await this.takeInBackground(bytes);
    try {
      return await task();
    } finally {
      this.give(bytes);
    }
  }

  /** Reserves bytes for background work, which must be returned with {@link give}. Never rejects. */
  takeInBackground(bytes: number): Promise<void> {
    return this.#backgroundTurn.run(async () => await this.#measured.take(bytes, Number.POSITIVE_INFINITY));
  }

  give(bytes: number): void {
    this.#measured.give(bytes);
  }

  /** Returns the total size of registers. One that cannot be read well before the deadline counts with the maximum. */
  async measure(registers: Iterable<string>, deadline: number = requestDeadline(this.#node)): Promise<number> {
    const { clock, replica } = this.#node;
    const readsBy = clock.now() + (deadline - clock.now()) / 4;
    const sizeOf = async (register: string): Promise<number> =>
      replica().internal.sizeAtHand(register) ??
      (await this.load(register, readsBy).then(registerBytes, () => this.#valueBytesMax));
    return (await Promise.all(Array.from(registers, sizeOf))).reduce((sum, bytes) => sum + bytes, 0);
  }

  /** Reads a register from the local store. The caller must not keep it while it waits. Rejects at the deadline. */
  async load(register: string, deadline: number = requestDeadline(this.#node)): Promise<Current | undefined> {
    const index = localIndex(this.#node);
    if (this.#node.replica().internal.sizeAtHand(register) !== undefined) return (await index.load([register]))[0];
    const bytes = Math.max(smallBytes, this.#unknownBytes);
    await this.#reads.take(bytes, deadline);
    const read = index.load([register]).finally(() => this.#reads.give(bytes));
    return (await awaitLocalRead(this.#node, read, deadline))[0];
  }

  #reserve(register: string, knownBytes: number | undefined, deadline: number): Allotment {
    const bytes = knownBytes ?? this.#unknownBytes;
    const budget = knownBytes === undefined ? this.#unmeasured : this.#measured;
    const allotment: Allotment = { users: 0, bytes, budget: undefined, admission: undefined };
    if (budget.tryTake(bytes)) allotment.budget = budget;
    else allotment.admission = this.#admit(register, allotment, deadline);
    this.#allotments.set(register, allotment);
    return allotment;
  }

  async #admit(register: string, allotment: Allotment, deadline: number): Promise<void> {
    const startsBy = (this.#node.clock.now() + deadline) / 2;
    allotment.bytes = await this.measure([register], deadline);
    if (allotment.bytes <= smallBytes) return;
    await this.#measured.take(allotment.bytes, startsBy);
    allotment.budget = this.#measured;
  }

  async #runReserved<Result>(register: string, allotment: Allotment, task: () => Promise<Result>): Promise<Result> {
    allotment.users++;
    try {
      if (allotment.admission !== undefined) await allotment.admission;
      allotment.admission = undefined;
      return await task();
    } finally {
      if (--allotment.users === 0) {
        allotment.budget?.give(allotment.bytes);
        if (this.#allotments.get(register) === allotment) this.#allotments.delete(register);
      }
    }
  }
}
