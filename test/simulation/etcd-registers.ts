import { type Entry, QuorateError } from "@quorate/client";
import { Owner, type Stream, type VirtualTime } from "@quorate/simulator/services";
import type { GatewayProcess } from "./etcd-gateway.ts";
import { runInProcess } from "./globals.ts";

/** Linearizable registers with delays, and the copy of one voter that misses writes. Much faster than real replicas. */
export class ModelRegisters {
  readonly survivor: Map<string, Entry> = new Map();
  readonly #entries: Map<string, Entry>;
  readonly #time: VirtualTime;
  readonly #stream: Stream;
  readonly #clusterId = crypto.randomUUID();
  /** The probability that the survivor misses a write. */
  #loss = 0;

  constructor(time: VirtualTime, stream: Stream, entries?: ReadonlyMap<string, Entry>) {
    this.#time = time;
    this.#stream = stream;
    this.#entries = new Map(entries);
  }

  /** Takes the survivor through an outage or a lossy period, its return, and part of its background repair. */
  async lagSurvivor(): Promise<void> {
    const stream = this.#stream;
    await this.#time.sleep(stream.between(1, 2_000));
    this.#loss = stream.pick([1, 1, 0.5, 0.1]);
    await this.#time.sleep(stream.between(1, stream.pick([100, 1_000])));
    this.#loss = stream.pick([0, 0, 0.2]);
    await this.#time.sleep(stream.between(0, stream.pick([30, 100])));
    const keys = [...new Set([...this.#entries.keys(), ...this.survivor.keys()])].toSorted();
    if (stream.chance(0.3)) for (const key of keys.slice(0, stream.between(0, keys.length))) this.#replicate(key);
  }

  createProcess(name: string): GatewayProcess {
    const [owner, entries] = [new Owner(name), this.#entries];
    const call = async <Result>(act: () => Result): Promise<Result> => {
      await this.#travel(undefined);
      try {
        return act();
      } finally {
        await this.#travel(owner);
      }
    };
    const list = (prefix = "") =>
      call(() => [...entries].filter(([key]) => key.startsWith(prefix)).toSorted(([a], [b]) => (a < b ? -1 : 1)));
    const client: GatewayProcess["client"] = {
      members: () => call(() => ({ clusterId: this.#clusterId }) as never),
      get: (key) => call(() => entries.get(key)),
      put: (key, value) => call(() => this.#put(key, value)),
      delete: (key) => call(() => this.#delete(key)),
      compareAndSet: (key, { revision }, value) =>
        call(() => {
          if (entries.get(key)?.revision === revision) return this.#put(key, value);
          throw new QuorateError(key, {
            reason: "REVISION_MISMATCH",
            outcome: "not-applied",
            retryable: false,
            code: 9,
          });
        }),
      async *listKeys(options) {
        for (const [key] of await list(options?.prefix)) yield key;
      },
      async *list(options?: unknown) {
        for (const [key, entry] of await list((options as { prefix: string }).prefix)) yield { key, ...entry } as never;
      },
    };
    return Object.assign(owner, { client, spawn: <Result>(task: () => Result) => runInProcess(owner, task) });
  }

  #put(key: string, value: string | Uint8Array) {
    const entry = { value: Buffer.from(value), revision: crypto.randomUUID(), version: 1, created: true };
    this.#entries.set(key, entry);
    if (!this.#stream.chance(this.#loss)) this.#replicate(key);
    return entry;
  }

  #delete(key: string) {
    const deleted = Number(this.#entries.delete(key));
    if (!this.#stream.chance(this.#loss)) this.#replicate(key);
    return { deleted };
  }

  #replicate(key: string): void {
    const entry = this.#entries.get(key);
    if (entry === undefined) this.survivor.delete(key);
    else this.survivor.set(key, entry);
  }

  /** A request can arrive long after its sender has crashed. */
  #travel(receiver: Owner | undefined): Promise<void> {
    const delayMs = this.#stream.between(1, this.#stream.chance(0.005) ? 300 : 3);
    return new Promise((resolve) => void this.#time.after(delayMs, resolve, receiver));
  }
}
