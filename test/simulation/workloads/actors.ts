import type { BackupEntry } from "@quorate/client";
import type { Stream } from "@quorate/simulator/services";
import { Audit, type Observed } from "../../actors/audit.ts";
import { type EffectRun, createHandlers } from "../../actors/handlers.ts";
import { order } from "../../actors/machines.ts";
import { randomOrder, retryFailures } from "../../actors/operations.ts";
import { type ClientProcess, type Context, takeBackup, randomCallOptions, classifyFailure } from "../context.ts";
import { padKey } from "../dimensions.ts";
import { sleep } from "../globals.ts";
import type { Workload } from "./workload.ts";

type Discards = Map<string, "discarded" | "unknown">;

/** A backup that was taken while the shop was running, and the orders that it must contain. */
export interface ShopBackup {
  readonly entries: readonly BackupEntry[];
  readonly placed: readonly string[];
  readonly discards: Discards;
}

const ordersMax = 16;

/** One seed in eleven runs the shop beside its other workloads, and so does every seed from 1,000,000 to 1,999,999. */
export function hasShopWorkload(seed: number): boolean {
  return seed % 11 === 7 || Math.floor(seed / 1_000_000) === 1;
}

/** Runs the shop of test/actors: orders and articles that exchange messages, with effects on workers that crash. */
export class ActorWorkload implements Workload {
  readonly invariant = "all messages, effects and alarms finish";
  /** The backup with the most pending work. */
  backup: ShopBackup | undefined;
  readonly #context: Context;
  readonly #stream: Stream;
  readonly #createProcess: (name: string) => ClientProcess;
  readonly #articles: number;
  readonly #placed: string[];
  readonly #discards: Discards;
  readonly #notPlaced: string[] = [];
  /** Undefined in a restored cluster, where some results come from the workers of the original. */
  readonly #runs: EffectRun[] | undefined;
  readonly #workers = new Map<ClientProcess, { close(): Promise<void> }>();
  #orders = 0;
  #workersStarted = 0;
  #pendingInBackup = 0;

  constructor(context: Context, createProcess: (name: string) => ClientProcess, restored?: ShopBackup) {
    this.#context = context;
    this.#createProcess = createProcess;
    this.#stream = context.simulation.stream.fork("actor workload");
    this.#articles = this.#stream.pick([1, 1, 3]);
    this.#placed = [...(restored?.placed ?? [])];
    this.#discards = new Map(restored?.discards);
    this.#runs = restored === undefined ? [] : undefined;
  }

  /** Runs the customers, workers, operators and backups until the workload ends. */
  async run(processes: readonly ClientProcess[]): Promise<void> {
    const [first, last] = [processes.at(0)!, processes.at(-1)!];
    await Promise.all([
      ...[first, last].flatMap((process) => [
        process.spawn(() => this.#placeOrders(process)),
        process.spawn(() => this.#runOperator(process)),
      ]),
      last.spawn(() => this.#backUp(last)),
      this.#runWorkers(),
    ]);
  }

  /** Retries the failures and audits the shop. Describes the work that is left, or returns undefined if there is none. */
  async findUnfinishedWork(process: ClientProcess): Promise<string | undefined> {
    await this.#retryFailedWork(process);
    const entries = await takeBackup(this.#context, process);
    if (entries === undefined) return "no backup succeeds";
    const runs = this.#runs && { runs: this.#runs };
    const audit = this.#audit(entries, {
      placed: this.#placed,
      notPlaced: this.#notPlaced,
      discards: this.#discards,
      ...runs,
    });
    const left = audit.describePendingWork();
    if (left === undefined) for (const { status } of audit.orders.values()) this.#context.count(`order ${status}`);
    return left;
  }

  /** Closes the workers. */
  async stop(): Promise<void> {
    await Promise.all([...this.#workers.keys()].map((process) => this.#closeWorker(process)));
  }

  /** Places orders until the workload ends. An order without an idempotency key is never repeated. */
  async #placeOrders(process: ClientProcess): Promise<void> {
    const [context, stream] = [this.#context, this.#stream];
    while (!context.isOver() && this.#orders < ordersMax) {
      const name = `${this.#runs === undefined ? "r" : "o"}${++this.#orders}`;
      const id = padKey(context.plan, name);
      const placement = randomOrder((limit) => stream.below(limit), this.#articles);
      const key = stream.chance(0.5) ? { idempotencyKey: name } : undefined;
      for (let left = key === undefined ? 1 : 3; left > 0; left--) {
        try {
          const options = { ...randomCallOptions(context, stream, process), ...key };
          await process.client.machine(order, id).execute("place", placement, options);
          this.#placed.push(id);
          break;
        } catch (error) {
          if (classifyFailure(context, error) === "not-applied" && key === undefined) this.#notPlaced.push(id);
        }
      }
      await sleep(stream.between(1, 200));
    }
  }

  /** Keeps two workers running, and crashes, freezes or closes one at a time until the workload ends. */
  async #runWorkers(): Promise<void> {
    const { simulation, isOver, count } = this.#context;
    const stream = this.#stream;
    const meanMs = stream.pick([150, 500, 2_000]);
    for (;;) {
      while (this.#workers.size < 2) this.#startWorker();
      await simulation.time.sleep(stream.between(1, 2 * meanMs));
      if (isOver()) return;
      const process = stream.pick([...this.#workers.keys()]);
      if (process.paused) continue;
      const fault = stream.pick(["crash", "crash", "freeze", "close"] as const);
      count(`worker ${fault}`);
      if (fault === "close") void this.#closeWorker(process);
      else if (fault === "crash") {
        process.alive = false;
        this.#workers.delete(process);
      } else {
        process.paused = true;
        // The longest pause exceeds the timeout of an attempt.
        simulation.time.after(stream.between(1, 2_500), () => simulation.time.resume(process));
      }
    }
  }

  /** Retries failures until the workload ends. Several operators race for the same ones. */
  async #runOperator(process: ClientProcess): Promise<void> {
    while (!this.#context.isOver()) {
      await sleep(this.#stream.between(50, 600));
      await this.#retryFailedWork(process);
    }
  }

  /** Takes and audits backups until the workload ends. */
  async #backUp(process: ClientProcess): Promise<void> {
    while (!this.#context.isOver()) {
      await sleep(this.#stream.between(100, 900));
      const placed = [...this.#placed];
      const entries = await takeBackup(this.#context, process);
      if (entries === undefined) continue;
      // A discard may have happened before or after the snapshot.
      const discards: Discards = new Map([...this.#discards.keys()].map((id) => [id, "unknown"]));
      const audit = this.#audit(entries, { placed, discards });
      const pending = Object.values(audit.pending).reduce((sum, count) => sum + count);
      for (const [kind, count] of Object.entries(audit.pending)) {
        if (count > 0) this.#context.count(`backup with ${kind}`);
      }
      if (pending <= this.#pendingInBackup) continue;
      const own = entries.filter(({ key }) => /^(machine|failure)\/(order|article)\//.test(key));
      [this.backup, this.#pendingInBackup] = [{ entries: own, placed, discards }, pending];
    }
  }

  #startWorker(): void {
    const process = this.#createProcess(`worker${++this.#workersStarted}`);
    const handlers = createHandlers((run) => {
      this.#runs?.push(run);
      this.#context.count(`effect ${run.name}`);
    });
    const options = {
      concurrency: this.#stream.pick([1, 4, 16]),
      ttlMs: this.#stream.pick([1_000, 5_000]),
      onError: () => {},
    };
    this.#workers.set(
      process,
      process.spawn(() => process.client.work(order, handlers, options)),
    );
  }

  #closeWorker(process: ClientProcess): Promise<void> {
    const worker = this.#workers.get(process)!;
    this.#workers.delete(process);
    return process.spawn(() => worker.close().finally(() => process.client.close()));
  }

  async #retryFailedWork({ client }: ClientProcess): Promise<void> {
    const { report, count } = this.#context;
    await retryFailures(client, {
      onRetry: (kind) => count(`retried ${kind}`),
      onUnexpected: (problem) => report("only rejected work is listed as a failure", "R35", problem),
      onReview: async (id, failureId) => {
        if (!this.#stream.chance(0.3)) return;
        // The outcome stays unknown if this call finds nothing, because it may have been sent twice.
        if (!this.#discards.has(id)) this.#discards.set(id, "unknown");
        if (!(await client.failures.discard(failureId))) return;
        this.#discards.set(id, "discarded");
        count("discarded message");
      },
    }).catch((error: unknown) => classifyFailure(this.#context, error));
  }

  #audit(entries: readonly BackupEntry[], observed: Observed): Audit {
    const audit = new Audit(entries);
    for (const { invariant, rule, detail } of audit.findings(observed)) {
      this.#context.report(invariant, rule, detail);
    }
    return audit;
  }
}
