import { type Entry, QuorateError } from "@quorate/client";
import { sleep } from "@quorate/primitives";
import { vi } from "vitest";
import type { LogSizes, Registers, StateMachine } from "./api.ts";
import { type ReplicatedLog, openReplicatedLog } from "./replicated-log.ts";
import { timers } from "./timing.ts";

const textOf = (bytes: Uint8Array): string => Buffer.from(bytes).toString();

/** Counters. The command `+NAME` increments one, and `-NAME` deletes it. */
export class Counters implements StateMachine<number> {
  readonly values: Map<string, number> = new Map();

  get liveBytes(): number {
    return [...this.values].join().length;
  }

  apply(command: Uint8Array, _position: number, _isLocal: boolean, emit: (record: Uint8Array) => void): number {
    const name = textOf(command).slice(1);
    const value = textOf(command).startsWith("+") ? (this.values.get(name) ?? 0) + 1 : 0;
    const record = Buffer.from(`${name}=${value}`);
    this.restore(record);
    emit(record);
    return value;
  }

  restore(record: Uint8Array): void {
    const [name = "", value] = textOf(record).split("=");
    if (value === "0") this.values.delete(name);
    else this.values.set(name, Number(value));
  }

  outline?: (record: Uint8Array) => Uint8Array;

  startSweep(): (record: Uint8Array) => boolean {
    return (record) => {
      const [name = "", value] = textOf(record).split("=");
      return this.values.get(name) === Number(value);
    };
  }
}

export type CounterLog = ReplicatedLog<Counters, number>;

export function clientError(reason: string, outcome: "not-applied" | "unknown" = "not-applied"): QuorateError {
  return new QuorateError(reason, { reason, outcome, retryable: false, code: 2 });
}

/** Advances the fake timers until the promise settles. */
export async function settle<Result>(promise: Promise<Result>): Promise<Result> {
  let isSettled = false;
  void Promise.allSettled([promise]).then(() => (isSettled = true));
  for (;;) {
    await vi.advanceTimersByTimeAsync(20);
    if (isSettled) return await promise;
  }
}

/** Logs on in-memory registers. Each call takes 2 ms of fake time. */
export class TestLogs {
  readonly entries: Map<string, Entry> = new Map();
  readonly errors: unknown[] = [];
  readonly learners: Set<string> = new Set();
  readonly watchers: Set<string> = new Set();
  /** The gateways whose node stores the entries. */
  readonly voters: Set<string> = new Set();
  /** By gateway, the size of the responses that it has received from others. */
  readonly receivedBytes: Map<string, number> = new Map();
  /** Wraps each call, which is named like `a get log/manifest` or `a peer b`. */
  intercept: <Result>(call: string, run: () => Promise<Result>) => Promise<Result> = (_call, run) => run();
  readonly #logs = new Map<string, CounterLog>();
  readonly #sizes: LogSizes;
  #release = (): void => {};
  #revisions = 0;

  constructor(sizes: LogSizes) {
    this.#sizes = sizes;
  }

  async open(name: string): Promise<CounterLog> {
    const log = await openReplicatedLog<Counters, number>({
      client: this.createClient(name),
      prefix: "log/",
      url: name,
      transport: (url, request) => this.#call(`${name} peer ${url}`, () => this.#serve(name, url, request)),
      createMachine: () => new Counters(),
      onChange: () => {},
      hasWatchers: () => this.watchers.has(name),
      hasVoter: () => this.voters.has(name),
      mayLead: () => !this.learners.has(name),
      onError: (task, error) => void (task === "forward" || this.errors.push(error)),
      timeoutMs: 5_000,
      sizes: this.#sizes,
    });
    this.#logs.set(name, log);
    return log;
  }

  async close(): Promise<void> {
    this.#release();
    await Promise.all([...this.#logs.values()].map((log) => log.close()));
  }

  /** Delays the matching calls until the returned function is called. */
  hold(pattern: RegExp): () => void {
    const { promise, resolve } = Promise.withResolvers<void>();
    this.intercept = (call, run) => (pattern.test(call) ? promise.then(run) : run());
    this.#release = resolve;
    return resolve;
  }

  createClient(name: string): Registers {
    const { entries } = this;
    const put = (key: string, value: string | Uint8Array) => {
      const entry = { value: Buffer.from(value), revision: String(++this.#revisions), version: 1, created: true };
      entries.set(key, entry);
      return entry;
    };
    const list = (prefix: string) =>
      this.#call(`${name} list ${prefix}`, () => [...entries].filter(([key]) => key.startsWith(prefix)));
    return {
      get: (key) => this.#call(`${name} get ${key}`, () => entries.get(key)),
      put: (key, value) => this.#call(`${name} write ${key}`, () => put(key, value)),
      delete: (key, { ifRevision } = {}) =>
        this.#call(`${name} delete ${key}`, () => {
          if (ifRevision !== undefined && entries.get(key)?.revision !== ifRevision)
            throw clientError("REVISION_MISMATCH");
          return { deleted: Number(entries.delete(key)) };
        }),
      compareAndSet: (key, { revision }, value) =>
        this.#call(`${name} write ${key}`, () => {
          if (entries.get(key)?.revision !== revision) throw clientError("REVISION_MISMATCH");
          return put(key, value);
        }),
      async *list(options?: unknown) {
        const found = await list((options as { prefix: string }).prefix);
        for (const [key, entry] of found.toSorted(([a], [b]) => (a < b ? -1 : 1))) yield { key, ...entry } as never;
      },
      async *listKeys({ prefix = "" } = {}) {
        yield* [...entries.keys()].filter((key) => key.startsWith(prefix));
      },
    };
  }

  async #serve(from: string, to: string, request: Uint8Array): Promise<Uint8Array> {
    const response = await (this.#logs.get(to) as CounterLog).serve(request);
    this.receivedBytes.set(from, (this.receivedBytes.get(from) ?? 0) + response.length);
    return response;
  }

  #call<Result>(call: string, act: () => Result | Promise<Result>): Promise<Result> {
    return this.intercept(call, async () => {
      await sleep(timers, 1);
      try {
        return await act();
      } finally {
        await sleep(timers, 1);
      }
    });
  }
}
