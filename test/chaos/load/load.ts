import { setTimeout as sleep } from "node:timers/promises";
import type { Client } from "@quorate/client";
import type { Random } from "../random.ts";
import { type Finding, type OperationResult, createCounterHistories, createKeyHistories } from "./history.ts";
import { ObjectPool } from "./keys.ts";
import { CounterClient, KeyClient, Revisions, paddedValue } from "./operations.ts";
import { type ClientOptions, ClientLoops } from "./clients.ts";

/** The options of a {@link Load}. */
type LoadOptions = ClientOptions & { readonly workers: number };

/** The number of keys that clients contend for. */
const CONTENDED_KEYS = 6;
const CONTENDED_COUNTERS = 2;
const MANY_KEYS = 2_000;
/** The maximum number of operations kept in histories, which take about half a gigabyte. */
const OPERATIONS_KEPT_MAX = 1_000_000;
const CHECK_BATCH_SIZE = 4;
const THINKING_MS = 4;
const AFTER_FAILURE_MS = 60;

/** A period in which no operation was acknowledged. */
export interface Stall {
  readonly fromMs: number;
  readonly toMs: number;
}

/** Clients that get, put, compare-and-set, delete, recreate and increment until stopped. */
export class Load extends ClientLoops {
  readonly keys = createKeyHistories();
  readonly counters = createCounterHistories();
  readonly revisions: Revisions = new Revisions();
  readonly counterClients: CounterClient[] = [];
  readonly #hot: ObjectPool = new ObjectPool("hot", CONTENDED_KEYS, this.keys);
  readonly #many: ObjectPool = new ObjectPool("many", MANY_KEYS, this.keys);
  readonly #counted: ObjectPool = new ObjectPool("count", CONTENDED_COUNTERS, this.counters);
  /** Histories that passed the check, oldest first. */
  readonly #checked: { readonly histories: Load["keys" | "counters"]; readonly key: string }[] = [];
  #complete: { readonly histories: Load["keys" | "counters"]; readonly key: string }[] = [];
  readonly #stalls: Stall[] = [];
  #lastAt = performance.now();

  constructor(options: LoadOptions) {
    super(options);
    for (let index = 0; index < options.workers; index++) this.#startClient(`c${index}`);
  }

  /** The periods of at least one second without an acknowledgement. */
  get stalls(): readonly Stall[] {
    return this.#stalls;
  }

  /**
   * Checks some histories of keys and counters that are no longer in use. When too many have passed, the oldest are
   * discarded. All others are read and checked again at the end.
   */
  checkRetiredKeys(): readonly Finding[] {
    const takeRetired = (objects: ObjectPool, histories: Load["keys" | "counters"]) =>
      objects.takeRetired().map((key) => ({ histories, key }));
    this.#complete.push(
      ...takeRetired(this.#hot, this.keys),
      ...takeRetired(this.#many, this.keys),
      ...takeRetired(this.#counted, this.counters),
    );
    const due = this.#complete
      .filter(({ histories, key }) => histories.pendingCount(key) === 0)
      .slice(0, CHECK_BATCH_SIZE);
    this.#complete = this.#complete.filter((one) => !due.includes(one));
    const findings = due.flatMap(({ histories, key }) => histories.check(key) ?? []);
    this.#checked.push(...due);
    while (this.keys.total + this.counters.total > OPERATIONS_KEPT_MAX) {
      const oldest = this.#checked.shift();
      if (oldest === undefined) break;
      oldest.histories.forget(oldest.key);
      this.revisions.forget(oldest.key);
    }
    return findings;
  }

  /** Checks every history. Call it after {@link stop}. */
  async checkAll(): Promise<readonly Finding[]> {
    const findings: Finding[] = [];
    for (const histories of [this.keys, this.counters]) {
      for (const key of histories.keys()) {
        if (histories.pendingCount(key) > 0) continue;
        const finding = histories.check(key);
        if (finding !== undefined) findings.push(finding);
        // Yield to the event loop between histories, so that node traffic and timers are served.
        await new Promise((resolve) => setImmediate(resolve));
      }
    }
    return findings;
  }

  override async stop(): Promise<void> {
    await super.stop();
    this.#endStall();
  }

  #startClient(name: string): void {
    const keys = new KeyClient(name, this.keys, this.revisions);
    const counters = new CounterClient(name, this.counters);
    this.counterClients.push(counters);
    let written = 0;
    const next = (): string => `${name}.${++written}`;
    this.repeat(THINKING_MS, async (client, random) => {
      const end = await this.#runRandomOperation({ keys, counters, client, random, next });
      if (end.outcome === "applied") this.#endStall();
      else await sleep(random.below(2 * AFTER_FAILURE_MS));
    });
  }

  async #runRandomOperation({ keys, counters, client, random, next }: Turn): Promise<OperationResult<unknown>> {
    if (random.chance(0.2)) {
      const counter = this.#counted.pick(random);
      return await (random.chance(0.8) ? counters.increment(client, counter) : counters.get(client, counter));
    }
    const key = (random.chance(0.6) ? this.#hot : this.#many).pick(random);
    const choice = random.nextFloat();
    if (choice < 0.35) return await keys.get(client, key);
    if (choice < 0.5) return await keys.delete(client, key, random.chance(0.5));
    const name = next();
    const value = paddedValue(name, random);
    if (choice < 0.65) return await keys.put(client, key, name, value);
    const blind = keys.lastObserved(key) === undefined ? await keys.get(client, key) : undefined;
    return blind?.outcome === "applied" || blind === undefined
      ? await keys.compareAndSet(client, key, name, value)
      : blind;
  }

  /** Ends the current stall, on an acknowledgement or when the load stops. */
  #endStall(): void {
    const now = performance.now();
    if (now - this.#lastAt >= STALL_MS) this.#stalls.push({ fromMs: this.#lastAt, toMs: now });
    this.#lastAt = now;
  }
}

interface Turn {
  readonly keys: KeyClient;
  readonly counters: CounterClient;
  readonly client: Client;
  readonly random: Random;
  /** Returns a unique name for the next value. */
  readonly next: () => string;
}

const STALL_MS = 1_000;
