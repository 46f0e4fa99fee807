import type { CallOptions, Client, ExpectedEntry } from "@quorate/client";
import { requireOptions } from "@quorate/client/local";
import { type Deadline, startDeadline } from "./deadline.ts";
import { createError, invalidArgument, reasonAndOutcomeOf } from "./error.ts";

/**
 * Write-once positions, numbered from 1, in a fixed number of registers. Reserving or writing a position discards the
 * one that is `size` earlier, which must have been written. Reading or writing a discarded position rejects with
 * `LOG_TRIMMED`.
 */
export interface Ring {
  /** Reads a position. Resolves with undefined if it has not been written. */
  read(position: number, options?: CallOptions): Promise<Uint8Array | undefined>;
  /**
   * Writes a position if it is empty. Resolves with its value: this one, or the one written first. After an unknown
   * outcome, call it again to learn the value.
   */
  write(position: number, value: Uint8Array, options?: CallOptions): Promise<Uint8Array>;
  /** Empties the register of a position ahead of time, so that its write takes one round trip. */
  reserve(position: number, options?: CallOptions): Promise<void>;
}

/** Returns the ring in the `size` keys that start with `prefix`. Nothing else may write or delete those keys. */
export function openRing(client: Pick<Client, "get" | "compareAndSet">, prefix: string, size: number): Ring {
  return new RegisterRing(client, prefix, size);
}

/** Repairs a ring after a rescue, which can leave each register at a different point in time. */
export interface RingRepair {
  /** Reads which position the register of `position` holds or is reserved for. That is 0 if it was never used. */
  inspect(position: number, options?: CallOptions): Promise<{ readonly position: number; readonly isWritten: boolean }>;
  /** Like {@link Ring.reserve}, but the earlier positions of the register need not have been written. */
  skipTo(position: number, options?: CallOptions): Promise<void>;
}

/** Returns the repair operations of the ring that {@link openRing} returns for the same arguments. */
export function openRingRepair(
  client: Pick<Client, "get" | "compareAndSet">,
  prefix: string,
  size: number,
): RingRepair {
  return new RegisterRing(client, prefix, size);
}

/** A state of a register. Its stage only increases, and it is never deleted, so a delayed write always fails (E1). */
interface Slot {
  /** Twice the position, plus one once it is written. */
  readonly stage: number;
  readonly expected: ExpectedEntry;
  /** Not cached. */
  readonly value?: Uint8Array;
}

const reservedStage = (position: number): number => 2 * position;
const writtenStage = (position: number): number => 2 * position + 1;
/** The stage in 8 bytes and the ring's size in 4. */
export const headerBytes = 12;

class RegisterRing implements Ring, RingRepair {
  readonly #client: Pick<Client, "get" | "compareAndSet">;
  readonly #prefix: string;
  readonly #size: number;
  readonly #lastSeen = new Map<string, Slot>();

  constructor(client: Pick<Client, "get" | "compareAndSet">, prefix: string, size: number) {
    requirePositive("size", size);
    this.#client = client;
    this.#prefix = prefix;
    this.#size = size;
  }

  async read(position: number, options: CallOptions = {}): Promise<Uint8Array | undefined> {
    requireOptions(options);
    return this.#valueAt(position, await this.#fetch(this.#keyOf(position), options));
  }

  async write(position: number, value: Uint8Array, options: CallOptions = {}): Promise<Uint8Array> {
    requireOptions(options);
    if (!(value instanceof Uint8Array)) throw invalidArgument(`value must be a Uint8Array, got ${typeof value}`);
    const slot = await this.#advance(position, writtenStage(position), value, startDeadline(options));
    return this.#valueAt(position, slot) as Uint8Array;
  }

  async reserve(position: number, options: CallOptions = {}): Promise<void> {
    requireOptions(options);
    if ((this.#lastSeen.get(this.#keyOf(position))?.stage ?? 0) >= reservedStage(position)) return;
    await this.#advance(position, reservedStage(position), new Uint8Array(), startDeadline(options));
  }

  async inspect(position: number, options: CallOptions = {}): ReturnType<RingRepair["inspect"]> {
    requireOptions(options);
    const { stage } = await this.#fetch(this.#keyOf(position), options);
    return { position: Math.floor(stage / 2), isWritten: stage % 2 === 1 };
  }

  async skipTo(position: number, options: CallOptions = {}): Promise<void> {
    requireOptions(options);
    await this.#advance(position, reservedStage(position), new Uint8Array(), startDeadline(options), 0);
  }

  /** Moves a register to `stage`, unless it is already there or further. Resolves with its state and value. */
  async #advance(
    position: number,
    stage: number,
    value: Uint8Array,
    deadline: Deadline,
    stageMin = position > this.#size ? writtenStage(position - this.#size) : 0,
  ): Promise<Slot> {
    const key = this.#keyOf(position);
    const stored = Buffer.concat([Buffer.alloc(headerBytes), value]);
    stored.writeUInt32BE(this.#size, stored.writeBigUInt64BE(BigInt(stage)));
    for (let slot = this.#lastSeen.get(key); ; slot = undefined) {
      if (slot === undefined || slot.stage < stageMin || slot.stage >= stage) {
        slot = await this.#fetch(key, deadline.remainingOptions());
      }
      if (slot.stage >= stage) return slot;
      if (slot.stage < stageMin) {
        const previous = position - this.#size;
        throw createError("CORRUPT", `cannot use ${key} for position ${position}: it lacks position ${previous}`);
      }
      try {
        const { revision } = await this.#client.compareAndSet(key, slot.expected, stored, deadline.remainingOptions());
        return this.#remember(key, stage, { revision }, value);
      } catch (error) {
        const { reason } = reasonAndOutcomeOf(error);
        if (reason !== "REVISION_MISMATCH" && reason !== "KEY_EXISTS") throw error;
      }
    }
  }

  async #fetch(key: string, options: CallOptions): Promise<Slot> {
    const entry = await this.#client.get(key, options);
    if (entry === undefined) return this.#remember(key, 0, { absent: true }, new Uint8Array());
    const { value, revision } = entry;
    const header = new DataView(value.buffer, value.byteOffset, value.length);
    if (value.length < headerBytes || header.getUint32(8) !== this.#size) {
      throw createError("CORRUPT", `${key} does not belong to a ring of size ${this.#size}`);
    }
    return this.#remember(key, Number(header.getBigUint64(0)), { revision }, value.subarray(headerBytes));
  }

  #remember(key: string, stage: number, expected: ExpectedEntry, value: Uint8Array): Slot {
    // Responses can arrive out of order.
    if (stage >= (this.#lastSeen.get(key)?.stage ?? 0)) this.#lastSeen.set(key, { stage, expected });
    return { stage, expected, value };
  }

  #valueAt(position: number, { stage, value }: Slot): Uint8Array | undefined {
    if (stage > writtenStage(position)) {
      throw createError("LOG_TRIMMED", `position ${position} of the ring ${this.#prefix} was discarded`);
    }
    return stage === writtenStage(position) ? value : undefined;
  }

  #keyOf(position: number): string {
    requirePositive("position", position);
    return `${this.#prefix}${position % this.#size}`;
  }
}

function requirePositive(name: "size" | "position", value: number): void {
  const max = name === "size" ? 2 ** 20 : 2 ** 50;
  if (Number.isInteger(value) && value >= 1 && value <= max) return;
  throw invalidArgument(`${name} must be an integer between 1 and ${max}, got ${String(value)}`);
}
