import { type CallOptions, type KeyEvent, type ListOptions, QuorateError, type Watching } from "@quorate/client";
import type { Registers } from "./claim.ts";

interface StoredEntry {
  readonly value: Uint8Array;
  readonly revision: string;
  readonly version: number;
}

/** An injected connection failure, before or after the call takes effect. */
export type Fault = "lost-before" | "lost-after";

/** An in-memory stand-in for a cluster's keys, with fault injection. */
export class FakeCluster {
  readonly entries = new Map<string, StoredEntry>();
  valueBytesMax: number = Number.POSITIVE_INFINITY;
  /** A record of every call, in the form `get KEY`. */
  readonly calls: string[] = [];
  /** Called before each call. Returns the fault to inject, if any. */
  beforeCall: (call: string) => Promise<Fault | undefined> | Fault | undefined = () => undefined;
  private readonly listeners = new Set<(key: string) => void>();
  private revisions = 0;

  /** Creates a client of this cluster. */
  client(): Registers {
    return {
      get: (key) => this.call(`get ${key}`, () => this.entries.get(key)),
      compareAndSet: (key, { absent, revision }, value) =>
        this.call(`compareAndSet ${key}`, () => {
          const found = this.entries.get(key);
          if (value.length > this.valueBytesMax) throw notAppliedError("VALUE_TOO_LARGE");
          if (absent === true && found !== undefined) throw notAppliedError("KEY_EXISTS");
          if (revision !== undefined && found?.revision !== revision) throw notAppliedError("REVISION_MISMATCH");
          return this.put(key, value);
        }),
      delete: (key) =>
        this.call(`delete ${key}`, () => {
          const deleted = Number(this.entries.delete(key));
          for (const listener of this.listeners) listener(key);
          return { deleted };
        }),
      update: (key, act) =>
        this.call(`update ${key}`, async () => {
          const old = this.entries.get(key);
          const value = await act(old && JSON.parse(Buffer.from(old.value).toString()));
          return { value, ...this.put(key, JSON.stringify(value)) };
        }),
      list: ((options?: ListOptions) => this.list(options)) as Registers["list"],
      listKeys: async function* (this: FakeCluster, options?: ListOptions) {
        for await (const { key } of this.list(options)) yield key;
      }.bind(this),
      watch: (({ key }: { readonly key: string }, options?: CallOptions) =>
        this.watch(key, options)) as Registers["watch"],
    };
  }

  private async call<Result>(call: string, act: () => Result | Promise<Result>): Promise<Result> {
    this.calls.push(call);
    const fault = await this.beforeCall(call);
    if (fault === "lost-before") throw connectionLostError();
    const result = await act();
    if (fault === "lost-after") throw connectionLostError();
    return result;
  }

  private put(key: string, value: string | Uint8Array) {
    const version = (this.entries.get(key)?.version ?? 0) + 1;
    const written = { revision: `r${++this.revisions}`, version };
    this.entries.set(key, { value: Buffer.from(value), ...written });
    for (const listener of this.listeners) listener(key);
    return written;
  }

  /** Like a real listing, reads each key only when the iteration reaches it. */
  private async *list({ prefix = "", after = "", limit = Number.POSITIVE_INFINITY }: ListOptions = {}) {
    await this.call(`list ${after === "" ? prefix : after}`, () => undefined);
    const keys = [...this.entries.keys()].filter((key) => key.startsWith(prefix) && key > after).toSorted();
    for (const key of keys.slice(0, limit)) {
      const found = this.entries.get(key);
      if (found !== undefined) yield { key, ...found };
    }
  }

  private watch(key: string, { signal }: CallOptions = {}): Watching<KeyEvent> {
    const [events, waiters]: [KeyEvent[], (() => void)[]] = [[], []];
    let isOver = false;
    const wake = (): void => waiters.splice(0).forEach((take) => take());
    const onChange = (changed: string): void => {
      const found = this.entries.get(key);
      if (changed !== key) return;
      events.push(found === undefined ? { type: "delete", key } : { type: "put", key, ...found });
      wake();
    };
    const close = (): void => {
      isOver = true;
      this.listeners.delete(onChange);
      wake();
    };
    if (this.entries.has(key)) onChange(key);
    this.listeners.add(onChange);
    signal?.addEventListener("abort", wake);
    const watching: Watching<KeyEvent> = {
      async next() {
        while (events.length === 0 && !isOver && signal?.aborted !== true) {
          await new Promise<void>((resolve) => waiters.push(resolve));
        }
        if (signal?.aborted === true) throw notAppliedError("CANCELLED");
        const value = events.shift();
        return value === undefined ? { done: true, value: undefined } : { done: false, value };
      },
      async return() {
        close();
        return { done: true, value: undefined };
      },
      close,
      [Symbol.asyncIterator]: () => watching,
    };
    return watching;
  }
}

function notAppliedError(reason: string): QuorateError {
  return new QuorateError(reason, { reason, outcome: "not-applied", retryable: false, code: 9 });
}

function connectionLostError(): QuorateError {
  return new QuorateError("the connection broke", {
    reason: "OUTCOME_UNKNOWN",
    outcome: "unknown",
    retryable: false,
    code: 2,
  });
}
