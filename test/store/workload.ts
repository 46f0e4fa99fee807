import type { ProposerId, Register } from "@quorate/replica";
import { compareKeys } from "@quorate/replica/internal";
import { type Random, createSeededRandom } from "../chaos/random.ts";
import type { PageRequest, RangeRequest } from "./compare.ts";
import type { Changes } from "./model.ts";

const kibibyte = 1024;

/** Keys with these prefixes are ordered differently in UTF-8 and in UTF-16, and some are prefixes of others. */
const prefixes = ["", "\0", "a", "a/", "a\0", "é", "\uffff", "😀"];
const metaNames = ["configuration", "floor", "identity"];
const zeroBallot = { epoch: 0, counter: 0, proposer: "" as ProposerId };

/** Values are slices of these bytes, which costs the model no copy. */
const noise: Uint8Array = ((random) => Uint8Array.from({ length: 1024 * kibibyte }, () => random.below(256)))(
  createSeededRandom(0),
);

/** Draws the batches and the arguments of reads. Each seed has its own keys, sizes and mix of changes. */
export class Workload {
  /** The keys of the registers and of the index records, in order. */
  readonly keys: readonly string[];
  readonly writeBufferBytes: number;
  readonly #deleteShare: number;
  readonly #scatteredShare: number;
  /** The adjacent keys to which all changes go, unless a batch is scattered. */
  #hotKeys: readonly string[] = [];
  readonly #changeCounts = new Map<string, number>();
  #batches = 0;

  constructor(random: Random) {
    const keys = Array.from({ length: random.pick([16, 32, 64]) }, (_, at) => `${random.pick(prefixes)}${at}`);
    this.keys = keys.toSorted(compareKeys);
    this.writeBufferBytes = random.pick([64, 256, 1024, 4096]) * kibibyte;
    this.#deleteShare = random.between(0.2, 0.5);
    this.#scatteredShare = random.pick([0.02, 0.1, 0.3]);
    this.#moveHotKeys(random);
  }

  /** The keys of the registers that more than one batch has changed. */
  get rewrittenKeys(): string[] {
    return this.keys.filter((key) => (this.#changeCounts.get(key) ?? 0) > 1);
  }

  /** Draws up to four batches of small records. */
  drawSmallBatches(random: Random): Changes[] {
    if (random.chance(0.3)) this.#moveHotKeys(random);
    return Array.from({ length: 1 + random.below(4) }, () =>
      this.#drawBatch(random, random.chance(this.#scatteredShare), random.pick([1, 100, 5000])),
    );
  }

  /** Draws batches whose values fill one or two tables, which LevelDB does not allow to be smaller than 1 MiB. */
  drawLargeBatches(random: Random, isScattered: boolean): Changes[] {
    const valueBytesMax = random.pick([128, 256, 512]) * kibibyte;
    const batches: Changes[] = [];
    for (let bytesLeft = random.between(1, 2.2) * 1024 * kibibyte; bytesLeft > 0;) {
      const batch = this.#drawBatch(random, isScattered, valueBytesMax);
      for (const [, register] of batch.registers) bytesLeft -= register?.value?.length ?? 0;
      batches.push(batch);
    }
    this.#moveHotKeys(random);
    return batches;
  }

  drawKeys(random: Random): string[] {
    return Array.from({ length: random.below(8) }, () => random.pick(random.chance(0.5) ? this.#hotKeys : this.keys));
  }

  drawPageRequest(random: Random): PageRequest {
    const [from, end, entriesMax] = this.drawRangeRequest(random);
    const page = [from === "" ? undefined : from, entriesMax, random.pick([0, 1, 100, 1000]) * kibibyte] as const;
    return end === undefined ? page : [...page, end];
  }

  drawRangeRequest(random: Random): RangeRequest {
    const [from, end] = this.drawRange(random);
    return [random.chance(0.2) ? "" : from, random.chance(0.5) ? undefined : end, random.pick([1, 2, 5, 20])];
  }

  /** Draws two ordered bounds, which may be equal and need not be keys. */
  drawRange(random: Random): readonly [string, string] {
    const drawBound = (): string => random.pick(this.keys) + random.pick(["", "", "\0", "~"]);
    const first = drawBound();
    return [first, random.chance(0.3) ? first : drawBound()].toSorted(compareKeys) as [string, string];
  }

  #moveHotKeys(random: Random): void {
    const first = random.below(this.keys.length);
    this.#hotKeys = this.keys.slice(first, first + random.pick([1, 2, 3]));
  }

  #drawBatch(random: Random, isScattered: boolean, valueBytesMax: number): Changes {
    const counter = ++this.#batches;
    const drawRecords = <Value>(count: number, keys: readonly string[], drawValue: () => Value) =>
      [...new Set(Array.from({ length: count }, () => random.pick(keys)))].map(
        (key) => [key, random.chance(this.#deleteShare) ? undefined : drawValue()] as const,
      );
    const keys = isScattered ? this.keys : this.#hotKeys;
    const registers = drawRecords(random.below(7), keys, () => drawRegister(random, counter, valueBytesMax));
    for (const [key] of registers) this.#changeCounts.set(key, (this.#changeCounts.get(key) ?? 0) + 1);
    const meta = drawRecords(random.pick([0, 0, 0, 1, 2]), metaNames, () => drawBytes(random, 200));
    // Index records follow all registers, so a table that has any spans the whole store.
    if (!isScattered) return { counter, registers, meta };
    const index = drawRecords(random.below(9), keys, () => `${counter} ${"é".repeat(random.below(40))}`);
    return { counter, registers, meta, index };
  }
}

function drawRegister(random: Random, counter: number, valueBytesMax: number): Register {
  const promised = { epoch: 1, counter, proposer: "0123456789abcdef" as ProposerId };
  if (random.chance(0.05)) return { promised, accepted: zeroBallot, value: undefined };
  return { promised, accepted: promised, value: drawBytes(random, valueBytesMax) };
}

function drawBytes(random: Random, bytesMax: number): Uint8Array {
  const length = random.below(bytesMax);
  const start = random.below(noise.length - length);
  return noise.subarray(start, start + length);
}
