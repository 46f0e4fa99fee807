import { setTimeout as sleep } from "node:timers/promises";
import { type Client, QuorateError } from "@quorate/client";
import { eventually } from "@quorate/harness/wait";
import { services } from "@quorate/protos";
import { mapConcurrently } from "@quorate/primitives";
import { type RawNode, connectRawNode } from "./raw.ts";

/** The outcome of one write. */
export type WriteResult =
  | { readonly kind: "acknowledged" }
  | { readonly kind: "not-applied"; readonly why: string }
  | { readonly kind: "unknown"; readonly why: string }
  /** No node is left to write to. */
  | { readonly kind: "gone"; readonly why: string };

/** Writes one value under one key. */
export type Write = (key: string, value: string) => Promise<WriteResult>;

/** The statistics of one writer. */
export interface WriterReport {
  readonly writer: string;
  readonly acknowledged: number;
  /** Descriptions of the failures that applied nothing, and of those with an unknown outcome. */
  readonly notApplied: readonly string[];
  readonly unknown: readonly string[];
  /** The longest time that the writer went without an acknowledgement. */
  readonly longestPauseMs: number;
}

/** A running writer. */
export interface Writer {
  /** How many writes were acknowledged so far. */
  acknowledged(): number;
  /** Stops after the current write. */
  stop(): Promise<WriterReport>;
}

/**
 * The expected value of each key: the last acknowledged value, or a later one whose outcome is unknown. Each key has
 * one writer, which writes sequentially and never writes the key again after an unknown outcome.
 */
export class Ledger {
  readonly #acknowledged = new Map<string, string>();
  readonly #unknown = new Map<string, string>();

  /** How many keys have an acknowledged value. */
  get size(): number {
    return this.#acknowledged.size;
  }

  keys(): readonly string[] {
    return [...this.#acknowledged.keys()];
  }

  acknowledge(key: string, value: string): void {
    this.#acknowledged.set(key, value);
  }

  markUnknown(key: string, value: string): void {
    this.#unknown.set(key, value);
  }

  hasUnknownOutcome(key: string): boolean {
    return this.#unknown.has(key);
  }

  /** Describes why a value that was read back is wrong; undefined if it is correct. */
  describeMismatch(key: string, found: string | undefined): string | undefined {
    const [wanted, possible] = [this.#acknowledged.get(key), this.#unknown.get(key)];
    if (found === wanted || (found !== undefined && found === possible)) return undefined;
    return `${key} holds ${found}, acknowledged was ${wanted}${possible === undefined ? "" : `, unknown ${possible}`}`;
  }
}

const AFTER_FAILURE_MS = 10;

/** Picks the key of a write by its number, from 0. */
export type KeyChooser = (turn: number) => string;

/** Cycles through these keys. */
export function roundRobin(keys: readonly string[]): KeyChooser {
  return (turn) => {
    const key = keys.at(turn % keys.length);
    if (key === undefined) throw new Error("there are no keys to write");
    return key;
  };
}

/** Writes sequentially until stopped or until no node is left to write to. */
export function startWriter(writer: string, keyOf: KeyChooser, ledger: Ledger, write: Write): Writer {
  let [stopped, acknowledged, longestPauseMs] = [false, 0, 0];
  const [notApplied, unknown]: [string[], string[]] = [[], []];
  let lastAt = performance.now();
  const run = async (): Promise<void> => {
    for (let turn = 0; !stopped; turn++) {
      const key = keyOf(turn);
      if (ledger.hasUnknownOutcome(key)) continue;
      const value = `${writer} ${turn}`;
      const written = await write(key, value);
      const now = performance.now();
      if (written.kind === "gone") return;
      if (written.kind === "acknowledged") {
        ledger.acknowledge(key, value);
        acknowledged++;
        longestPauseMs = Math.max(longestPauseMs, now - lastAt);
        lastAt = now;
        continue;
      }
      if (written.kind === "unknown") ledger.markUnknown(key, value);
      (written.kind === "unknown" ? unknown : notApplied).push(written.why);
      await sleep(AFTER_FAILURE_MS);
    }
    longestPauseMs = Math.max(longestPauseMs, performance.now() - lastAt);
  };
  const done = run();
  // Avoid an unhandled rejection if the writer is never stopped. `stop` reports the failure.
  done.catch(() => undefined);
  return {
    acknowledged: () => acknowledged,
    async stop() {
      stopped = true;
      await done;
      return { writer, acknowledged, notApplied, unknown, longestPauseMs };
    },
  };
}

/** Delays each write briefly, for a steady load that leaves CPU time for the recovering nodes. */
export function withDelay(write: Write): Write {
  return async (key, value) => {
    await sleep(PACE_MS);
    return await write(key, value);
  };
}

const PACE_MS = 10;

/** Writes through the client library, which fails over automatically. */
export function createClientWriter(client: Client): Write {
  return async (key, value) => {
    try {
      await client.put(key, value);
      return { kind: "acknowledged" };
    } catch (error) {
      if (!(error instanceof QuorateError)) throw error;
      const why = `${error.reason}: ${error.message}`;
      return error.outcome === "not-applied" ? { kind: "not-applied", why } : { kind: "unknown", why };
    }
  };
}

/**
 * Writes through one node over plain gRPC, using compare-and-set on the previous revision for every second write. A
 * node that refuses connections after it has served is considered gone.
 */
export function createGrpcWriter(node: RawNode, revisions: Map<string, string> = new Map()): Write {
  let served = false;
  let turn = 0;
  return async (key, value) => {
    const bytes = Buffer.from(value);
    const revision = revisions.get(key);
    const result =
      turn++ % 2 === 0 || revision === undefined
        ? await node.call(services.KV.Put, { key, value: bytes })
        : await node.call(services.KV.CompareAndSet, { key, value: bytes, revision });
    if (result.kind === "answered") {
      served = true;
      revisions.set(key, result.response.revision);
      return { kind: "acknowledged" };
    }
    if (result.kind === "refused") {
      const why = `${result.code} ${result.reason} ${result.outcome}`;
      return result.outcome === "not-applied" ? { kind: "not-applied", why } : { kind: "unknown", why };
    }
    const why = `${result.kind} ${result.code} ${result.details}`;
    if (result.kind === "unsent") return { kind: served ? "gone" : "not-applied", why };
    return { kind: "unknown", why };
  };
}

/** Reads the text under one key; undefined if there is none. */
export type Read = (key: string) => Promise<string | undefined>;

/** Reads through the client library. */
export function createClientReader(client: Client): Read {
  return async (key) => {
    const entry = await client.get(key);
    return entry === undefined ? undefined : Buffer.from(entry.value).toString();
  };
}

/** Reads through one node over plain gRPC. Rejects if the node does not respond. */
export function createGrpcReader(node: RawNode): Read {
  return async (key) => {
    const result = await node.call(services.KV.Get, { key });
    if (result.kind !== "answered") throw new Error(`reading ${key}: ${JSON.stringify(result)}`);
    return result.response.value?.toString();
  };
}

/** Reads back keys of the ledger and resolves with the mismatches. */
export async function readBack(read: Read, ledger: Ledger, keys: Iterable<string>): Promise<readonly string[]> {
  const problems: string[] = [];
  await mapConcurrently(keys, READERS, async (key) => {
    const problem = ledger.describeMismatch(key, await read(key));
    if (problem !== undefined) problems.push(problem);
  });
  return problems;
}

/** Reads back every key through each node. It uses plain gRPC, so that no request fails over to another node. */
export async function readBackThrough(urls: readonly string[], ledger: Ledger): Promise<readonly string[]> {
  const problems: string[] = [];
  for (const node of urls.map(connectRawNode)) {
    problems.push(...(await readBack(createGrpcReader(node), ledger, ledger.keys()).finally(() => node.close())));
  }
  return problems;
}

/** Writes `count` keys, each with its own name as the value. */
export async function seedKeys(client: Client, count: number): Promise<Ledger> {
  const ledger = new Ledger();
  await mapConcurrently(Array(count).keys(), count, async (index) => {
    const key = `key/${index}`;
    await client.put(key, key);
    ledger.acknowledge(key, key);
  });
  return ledger;
}

/** Waits until each writer has completed 30 more writes. */
export async function waitForWrites(writers: readonly Writer[]): Promise<void> {
  for (const [writer, enough] of writers.map((each) => [each, each.acknowledged() + 30] as const)) {
    await eventually("the next writes", () => writer.acknowledged() >= enough);
  }
}

const READERS = 256;
