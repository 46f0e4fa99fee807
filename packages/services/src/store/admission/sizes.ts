import type { Current, Replica } from "@quorate/replica";
import { type BaseContext, awaitLocalRead, localIndex, requestDeadline } from "../base/context.ts";
import { pageBytesMax, smallBytes } from "./cost.ts";
import { type Lane, Permit } from "./lane.ts";

/** The approximate size of a register. */
export function registerBytes(current: Current | undefined): number {
  return (current?.payload.length ?? 0) + (current?.tag?.length ?? 0);
}

/** The size of the registers that were read, and the largest possible size of the others. */
export interface Measured {
  readonly knownBytes: number;
  readonly assumedBytes: number;
}

/** Finds the sizes of registers in the local store. They are hints, because another value may have been chosen. */
export class RegisterSizes {
  readonly #node: BaseContext;
  readonly #attached: () => Replica | undefined;
  readonly #valueBytesMax: number;
  readonly #lane: Lane;

  /** `lane` bounds the memory of the reads. */
  constructor(node: BaseContext, attached: () => Replica | undefined, valueBytesMax: number, lane: Lane) {
    this.#node = node;
    this.#attached = attached;
    this.#valueBytesMax = valueBytesMax;
    this.#lane = lane;
  }

  /** The size that is assumed for a register that is not cached: the largest that the store has had since it was opened. */
  get largest(): number {
    return Math.min(this.#valueBytesMax, this.#attached()?.internal.sizeAtMost() ?? 0);
  }

  /** How many registers a request may read at a time if its cost is that of a page. */
  get readsPerPage(): number {
    return Math.ceil(pageBytesMax / Math.max(this.largest, 2 * smallBytes));
  }

  /** The total size of registers, with `assumedBytes` for each that is not cached. */
  estimate(registers: readonly string[], assumedBytes: number): number {
    const internal = this.#attached()?.internal;
    let bytes = 0;
    for (const register of registers) bytes += internal?.sizeAtHand(register) ?? assumedBytes;
    return bytes;
  }

  /** The total size of registers. One that cannot be read in time counts as the largest. Never rejects. */
  async measure(registers: Iterable<string>): Promise<number> {
    const { knownBytes, assumedBytes } = await this.measureUpTo(registers, Number.POSITIVE_INFINITY);
    return knownBytes + assumedBytes;
  }

  /** Like {@link measure}, but it starts no further read once the registers are known to exceed `bytesMax`. */
  async measureUpTo(registers: Iterable<string>, bytesMax: number, deadline?: number): Promise<Measured> {
    const { largest } = this;
    const measured = { knownBytes: 0, assumedBytes: 0 };
    const isWanted = (): boolean => measured.knownBytes <= bytesMax;
    const add = async (register: string): Promise<void> => {
      try {
        const bytes =
          this.#attached()?.internal.sizeAtHand(register) ??
          (largest <= smallBytes ? 0 : registerBytes(await this.load(register, deadline, isWanted)));
        measured.knownBytes += bytes;
      } catch {
        measured.assumedBytes += largest;
      }
    };
    await Promise.all(Array.from(registers, add));
    return measured;
  }

  /**
   * Reads a register from the local store. The caller must not keep it while it waits. Rejects at the deadline, or if
   * it is no longer wanted when its turn comes.
   */
  async load(
    register: string,
    deadline: number = requestDeadline(this.#node),
    isWanted: () => boolean = () => true,
  ): Promise<Current | undefined> {
    const index = localIndex(this.#node);
    if (this.#node.replica().internal.sizeAtHand(register) !== undefined) return (await index.load([register]))[0];
    const read = new Promise<readonly (Current | undefined)[]>((resolve, reject) => {
      // The callers have permits or limits of their own, so this one is never refused.
      const permit: Permit = new Permit(Number.POSITIVE_INFINITY, () => {
        if (this.#node.clock.now() < deadline && isWanted())
          return resolve(index.load([register]).finally(() => permit.release()));
        permit.release();
        if (!isWanted()) reject(new Error("the size of the register is no longer needed"));
      });
      permit.waitingBytes = 0;
      this.#lane.enter(permit, Math.max(smallBytes, this.largest));
    });
    return (await awaitLocalRead(this.#node, read, deadline))[0];
  }
}
