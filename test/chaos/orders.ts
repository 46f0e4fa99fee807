import { setTimeout as sleep } from "node:timers/promises";
import { type Client, QuorateError } from "@quorate/client";
import { eventually } from "@quorate/harness/wait";
import { mapConcurrently } from "@quorate/primitives";
import { Audit } from "../actors/audit.ts";
import { type Placement, order, workKinds } from "../actors/machines.ts";
import { randomOrder, retryFailures, readSnapshot } from "../actors/operations.ts";
import { ShopCluster } from "./orders-cluster.ts";
import { type Random, createSeededRandom } from "./random.ts";

/** The options of {@link runOrdersTest}. */
export interface OrdersOptions {
  readonly orders: number;
  readonly seed: number;
  /** Uses TLS and authentication, and connects the workers through a standby. */
  readonly isSecure: boolean;
  readonly echo: (line: string) => void;
}

/** What happened on one cluster. */
export interface ShopReport {
  readonly violations: readonly string[];
  readonly orders: number;
  readonly counts: Readonly<Record<string, number>>;
}

const ordersPerArticle = 50;
const width = 32;
/** The run fails if the shop makes no progress for this long. */
const stallMs = 120_000;
/** Orders are placed in batches. Each batch includes one node fault and one worker kill. */
const batchMax = 400;
const batchesMin = 6;
/** The orders of a batch are spread over at least this long, so that faults and the backup find work in flight. */
const batchMs = 4_000;
/** The outcomes of the first orders. For every seed, they cause an expiry and a failed message, alarm and effect. */
const firstFates = ["late", "reviewed", "reminded", "held"] as const;
const plainOrder: Placement = { sku: "a0", count: 1, fate: "paid", isDeleted: false };

interface Backup {
  readonly file: string;
  /** The orders that the backup must contain. */
  readonly placed: readonly string[];
  /** The orders that have pending work in the backup, and wait for `allow`. */
  readonly waiting: readonly string[];
}

/**
 * Places orders while nodes and workers are killed and voters are replaced. Then restores a backup that was taken
 * halfway, and lets the new cluster finish the pending work under the same faults. Both are audited.
 */
export async function runOrdersTest(options: OrdersOptions): Promise<Record<"original" | "restored", ShopReport>> {
  const random = createSeededRandom(options.seed);
  const first = await ShopCluster.create(random.fork(), options.isSecure);
  const second = await ShopCluster.create(random.fork(), options.isSecure);
  let current = first;
  try {
    await first.start();
    const shop = new Shop(first, [], (line) => options.echo(`original: ${line}`));
    const backup = await shop.placeOrders(options.orders, random);
    const original = await shop.drainAndAudit(true);
    await first.stop();

    current = second;
    await second.start({ file: backup.file, token: first.token });
    const copy = new Shop(second, backup.placed, (line) => options.echo(`restored: ${line}`));
    await Promise.all([second.killNode().then(() => second.replaceVoter()), second.killWorker()]);
    await copy.releaseWaitingOrders(backup.waiting);
    return { original, restored: await copy.drainAndAudit(false) };
  } catch (error) {
    options.echo(current.logs());
    throw error;
  } finally {
    await Promise.all([first.close(), second.close()]);
  }
}

/** The customers, operator and auditor of one cluster. */
class Shop {
  readonly #cluster: ShopCluster;
  readonly #placed: string[];
  readonly #echo: (line: string) => void;
  readonly #violations = new Set<string>();
  /** The ids of the failures that were retried. The final audit verifies that their work was applied. */
  readonly #retried = new Set<string>();
  readonly #counts: Record<string, number> = {};
  readonly #startedAt = performance.now();

  constructor(cluster: ShopCluster, placed: readonly string[], echo: (line: string) => void) {
    this.#cluster = cluster;
    this.#placed = [...placed];
    this.#echo = (line) => echo(`${line} (${((performance.now() - this.#startedAt) / 1_000).toFixed(0)} s)`);
  }

  /** Places the orders under faults, and resolves with a backup that was taken halfway. */
  async placeOrders(orders: number, random: Random): Promise<Backup> {
    const cluster = this.#cluster;
    const batches = Math.max(batchesMin, Math.ceil(orders / batchMax));
    const articles = Math.ceil(orders / ordersPerArticle);
    let backup: Backup | undefined;
    for (let batch = 0; batch < batches; batch++) {
      const client = cluster.client();
      const [from, to] = [Math.floor((batch * orders) / batches), Math.floor(((batch + 1) * orders) / batches)];
      const ids = Array.from({ length: to - from }, (_, index) => `o${from + index}`);
      const isHalfway = batch === Math.floor(batches / 2);
      const waiting = isHalfway ? ids.splice(-workKinds.length) : [];
      const startedAt = performance.now();
      const placing = mapConcurrently(ids.entries(), width, async ([index, id]) => {
        await sleep(Math.max(0, startedAt + (batchMs * index) / ids.length - performance.now()));
        const fate = firstFates.at(from + index);
        const drawn = randomOrder((limit) => random.below(limit), articles);
        await this.#placeOrder(client, id, fate === undefined ? drawn : { ...plainOrder, fate });
      });
      const injectFault = async (): Promise<void> => {
        await sleep(random.between(100, 700));
        if (isHalfway) backup = await this.#backUp(client, waiting);
        else await Promise.all([batch % 4 === 1 ? cluster.replaceVoter() : cluster.killNode(), cluster.killWorker()]);
      };
      await Promise.all([placing, injectFault(), this.#retryAllFailures(client)]);
      const audit = await this.#audit(client, false);
      this.#echo(`${to} orders placed; pending ${JSON.stringify(audit.pending)}`);
      client.close();
    }
    return backup!;
  }

  /** Counts the pending work of the waiting orders, and then lets them proceed. */
  async releaseWaitingOrders(waiting: readonly string[]): Promise<void> {
    const client = this.#cluster.client();
    const { pending } = await this.#audit(client, false);
    for (const kind of workKinds) this.#counts[`pending ${kind}s`] = pending[`${kind}s`];
    await this.#allowOrders(client, waiting);
    client.close();
  }

  /** Retries failures until no work is left. `knowsRuns` is false if some results came from another cluster's workers. */
  async drainAndAudit(knowsRuns: boolean): Promise<ShopReport> {
    const client = this.#cluster.client();
    for (let [mostClosed, progressAt] = [-1, 0]; ; await sleep(1_000)) {
      await this.#retryAllFailures(client);
      const audit = await this.#audit(client, knowsRuns);
      const left = audit.describePendingWork();
      const closed = [...audit.orders.values()].filter(({ isClosed }) => isClosed).length;
      if (closed > mostClosed) [mostClosed, progressAt] = [closed, performance.now()];
      if (left !== undefined && performance.now() - progressAt > stallMs) this.#violations.add(`no progress: ${left}`);
      if (left !== undefined && this.#violations.size === 0) {
        this.#echo(`${closed} orders closed; pending ${JSON.stringify(audit.pending)}`);
        continue;
      }
      for (const { status } of audit.orders.values()) this.#countEvent(status);
      const runs = this.#cluster.effectAttempts();
      const effects = { effects: new Set(runs.map(({ effectId }) => effectId)).size, attempts: runs.length };
      const counts = { ...this.#cluster.counts, ...effects, ...this.#counts };
      this.#echo(`${closed} orders closed; ${JSON.stringify(counts)}`);
      return { violations: [...this.#violations], orders: audit.orders.size, counts };
    }
  }

  async #placeOrder(client: Client, id: string, placement: Placement): Promise<void> {
    const placeOrder = () => client.machine(order, id).execute("place", placement, { idempotencyKey: id });
    await eventually(`the placement of ${id}`, placeOrder);
    this.#placed.push(id);
  }

  /** Takes a backup while the `waiting` orders have a pending message, alarm and effect. */
  async #backUp(client: Client, waiting: readonly string[]): Promise<Backup> {
    await Promise.all(
      waiting.map((id, index) => this.#placeOrder(client, id, { ...plainOrder, waitsWith: workKinds.at(index)! })),
    );
    const placed = [...this.#placed];
    const file = await this.#cluster.saveBackup();
    await this.#allowOrders(client, waiting);
    return { file, placed, waiting };
  }

  async #allowOrders(client: Client, ids: readonly string[]): Promise<void> {
    for (const id of ids) {
      await eventually(`the release of ${id}`, () => client.machine(order, id).execute("allow"));
    }
  }

  async #retryAllFailures(client: Client): Promise<void> {
    await retryFailures(client, {
      onAttempt: ({ kind, failureId }) => {
        if (!this.#retried.has(failureId)) this.#countEvent(`retried ${kind}s`);
        this.#retried.add(failureId);
      },
      onUnexpected: (problem) => this.#violations.add(problem),
    }).catch((error: unknown) => {
      // Ignore client errors. The next iteration retries the failures that are still listed.
      if (!(error instanceof QuorateError)) throw error;
    });
  }

  async #audit(client: Client, knowsRuns: boolean): Promise<Audit> {
    this.#cluster.checkAlive();
    const audit = new Audit(await eventually("a snapshot", () => readSnapshot(client)));
    const observed = { placed: this.#placed, ...(knowsRuns ? { runs: this.#cluster.effectAttempts() } : {}) };
    for (const { invariant, detail } of audit.findings(observed)) this.#violations.add(`${invariant}: ${detail}`);
    return audit;
  }

  #countEvent(event: string): void {
    this.#counts[event] = (this.#counts[event] ?? 0) + 1;
  }
}
