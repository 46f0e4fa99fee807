import { randomBytes } from "node:crypto";
import type { Client, QuorateError } from "@quorate/client";
import { eventually } from "@quorate/harness/wait";
import { mapConcurrently } from "@quorate/primitives";
import { withClient } from "../../cluster/support/cluster-fixture.ts";
import { sleepUnlessStopped } from "../faults/processes.ts";
import type { Random } from "../random.ts";
import { type ClientOptions, ClientLoops, countOutcome } from "./clients.ts";
import { type Checksum, WriteLog, checksumOf } from "./write-log.ts";

/** The size of an {@link OverwriteLoad}. */
export interface OverwriteOptions extends ClientOptions {
  readonly keys: number;
  /** A quarter of the keys have values of up to this size, and the others of up to a fiftieth of it. */
  readonly valueBytesMax: number;
  readonly writers: number;
  /** The limit for all writers together. */
  readonly bytesPerSecond: number;
}

/** The prefix of the keys of an {@link OverwriteLoad}. */
export const overwritePrefix = "overwrite/";

const burstWritesMax = 8;
const deletionChance = 0.2;
/** Long enough to make every value unique. */
const valueBytesMin = 16;
const concurrentCalls = 32;

/**
 * Clients that write a key several times in a row, sometimes delete it, and then leave it alone. While a backup is open,
 * a compaction can spread those versions over two tables, and a later write would hide a mistake in their order.
 */
export class OverwriteLoad extends ClientLoops {
  readonly log: WriteLog = new WriteLog();
  /** Counts by operation, outcome and reason. */
  readonly outcomes: Map<string, number> = new Map();
  readonly #options: OverwriteOptions;
  readonly #busyIndexes = new Set<number>();
  #sentBytes = 0;
  #nextWriteAtMs = 0;

  private constructor(options: OverwriteOptions) {
    super(options);
    this.#options = options;
  }

  /** Writes every key once, and then starts the clients. */
  static async start(options: OverwriteOptions): Promise<OverwriteLoad> {
    const load = new OverwriteLoad(options);
    const { credentials, endpoints, random, keys, writers } = options;
    await withClient({ ...credentials, endpoints: endpoints() }, (client) =>
      mapConcurrently(Array(keys).keys(), concurrentCalls, (index) =>
        load.#write(client, index, load.#createValue(index, random)),
      ),
    );
    for (let writer = 0; writer < writers; writer++) load.repeat(0, (...args) => load.#writeBurst(...args));
    return load;
  }

  /** The total size of the values that were sent. */
  get sentBytes(): number {
    return this.#sentBytes;
  }

  /** Gets and lists every key after {@link stop}, and resolves with the violations. Failed calls are retried. */
  async audit(): Promise<readonly string[]> {
    const { credentials, endpoints } = this.options;
    return await withClient({ ...credentials, endpoints: endpoints() }, async (client) => {
      const fetched = new Map<string, Checksum>();
      await mapConcurrently(this.log.keys(), concurrentCalls, async (key) => {
        fetched.set(key, checksumOf((await eventually(() => client.get(key)))?.value));
      });
      const listed = await eventually(() => listChecksums(client));
      return [
        ...this.log.checkContent(fetched).map((problem) => `in a get, ${problem}`),
        ...this.log.checkContent(listed).map((problem) => `in a listing, ${problem}`),
      ];
    });
  }

  async #writeBurst(client: Client, random: Random): Promise<void> {
    // The distribution is skewed, so that many keys are not written again for a long time.
    const index = Math.floor(this.#options.keys * random.nextFloat() ** 2);
    if (this.#busyIndexes.has(index)) return;
    this.#busyIndexes.add(index);
    const values = Array.from({ length: 1 + random.below(burstWritesMax) }, () => this.#createValue(index, random));
    await this.#pace(values.reduce((bytes, { length }) => bytes + length, 0));
    for (const value of random.chance(deletionChance) ? [...values, undefined] : values) {
      if (this.signal.aborted || !(await this.#write(client, index, value))) break;
    }
    this.#busyIndexes.delete(index);
  }

  /** Time in which nothing was written is not made up for, so that an outage is not followed by a flood. */
  async #pace(bytes: number): Promise<void> {
    const waitMs = Math.max(0, this.#nextWriteAtMs - performance.now());
    this.#nextWriteAtMs = performance.now() + waitMs + (1_000 * bytes) / this.#options.bytesPerSecond;
    await sleepUnlessStopped(waitMs, this.signal);
  }

  /** The bytes are incompressible, so that a backup file is as large as the data. */
  #createValue(index: number, random: Random): Uint8Array {
    return randomBytes(valueBytesMin + random.below(this.#options.valueBytesMax / (index % 4 === 0 ? 1 : 50)));
  }

  /** Puts a value, or without one deletes the key. Resolves with whether the write was acknowledged. */
  async #write(client: Client, index: number, value: Uint8Array | undefined): Promise<boolean> {
    const key = `${overwritePrefix}${index}`;
    this.#sentBytes += value?.length ?? 0;
    const recordOutcome = this.log.recordCall(key, value);
    const call = (value === undefined ? client.delete(key) : client.put(key, value)).then(
      () => recordOutcome("applied"),
      (error: QuorateError) => {
        recordOutcome(error.outcome === "not-applied" ? "not-applied" : "unknown");
        throw error;
      },
    );
    return await countOutcome(this.outcomes, value === undefined ? "overwrite deletion" : "overwrite", call);
  }
}

/** Lists the keys of an {@link OverwriteLoad}. */
export async function listChecksums(client: Client): Promise<ReadonlyMap<string, Checksum>> {
  const content = new Map<string, Checksum>();
  for await (const { key, value } of client.list({ prefix: overwritePrefix })) content.set(key, checksumOf(value));
  return content;
}
