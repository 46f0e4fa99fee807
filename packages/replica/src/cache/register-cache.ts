import type { Register } from "@quorate/synod";
import { ByteReader, ByteWriter } from "../encoding/bytes.ts";
import { ClockCache } from "./clock-cache.ts";
import { PackedMap, entryBytesMax } from "./packed-map.ts";
import { copyOf } from "../encoding/slab.ts";

/**
 * The measured overhead of a cached register in bytes, excluding its key and value: its objects, map entry and buffer
 * allocation.
 */
const registerBytes = 700;

/**
 * A cache of the registers on disk, which also caches absence. Registers that were not used recently are packed off the
 * heap, where they take a quarter of the memory and no garbage collection time.
 */
export class RegisterCache {
  readonly #registers: ClockCache<Register | undefined>;
  /** The off-heap tier. A register is never in both tiers. */
  readonly #packed: PackedMap | undefined;

  /** Creates a cache with the given size limits on and off the heap, in bytes. */
  constructor(bytesMax: number, packedBytesMax: number = 0) {
    const packed = packedBytesMax === 0 ? undefined : new PackedMap(packedBytesMax);
    this.#packed = packed;
    this.#registers = new ClockCache(bytesMax, (key, register) => {
      // Avoid copying a large value needlessly.
      if (register !== undefined && (register.value?.length ?? 0) < entryBytesMax)
        packed?.set(key, packRegister(register));
    });
  }

  /** Changes the size limit from the next batch on. Registers that the current batch needs are kept. */
  setLimit(bytesMax: number): void {
    this.#registers.setLimit(bytesMax);
  }

  /** Returns whether the key is cached, either with a register or as absent. */
  has(key: string): boolean {
    return this.#registers.has(key) || this.#packed?.has(key) === true;
  }

  /** Returns the cached register, or undefined if the key is absent or not cached. */
  get(key: string): Register | undefined {
    const register = this.#registers.get(key);
    if (register !== undefined || this.#registers.has(key)) return register;
    const packed = this.#packed?.get(key);
    return packed && unpackRegister(packed);
  }

  /** Caches a register, or its absence. */
  set(key: string, register: Register | undefined): void {
    // Any off-heap copy of this register is now stale.
    if (!this.#registers.has(key)) this.#packed?.delete(key);
    this.#registers.set(key, register, registerBytes + 2 * key.length + (register?.value?.length ?? 0));
  }
}

const writer = new ByteWriter();

function packRegister({ promised, accepted, value }: Register): Uint8Array {
  writer.reset().ballot(promised).ballot(accepted);
  return (value === undefined ? writer.number(0) : writer.number(1).bytes(value)).written;
}

function unpackRegister(bytes: Uint8Array): Register {
  const reader = new ByteReader(bytes);
  const [promised, accepted] = [reader.ballot(), reader.ballot()];
  // Copy the value, because the packed bytes may be overwritten by the next insert.
  return { promised, accepted, value: reader.number() === 0 ? undefined : copyOf(reader.bytes()) };
}
