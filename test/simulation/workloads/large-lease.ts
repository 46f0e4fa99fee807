import { type Lease, QuorateError } from "@quorate/client";
import type { Stream } from "@quorate/simulator/services";
import { type ClientProcess, type Context, classifyFailure } from "../context.ts";
import { type Sizes, padKey, slowdownFactor } from "../dimensions.ts";
import { sleep } from "../globals.ts";
import { postLock } from "./rest-lock.ts";
import type { Workload } from "./workload.ts";

const prefix = "leased/";
const lockName = "leader";
/** How often the holder tries each step. */
const attemptsMax = 5;

/**
 * A lock holder attaches many keys to its lease, and then revokes the lease or crashes. Checks that the lease ends, that
 * the lock passes to a waiter, and that the waiter sees none of the keys (R71).
 */
export class LargeLeaseWorkload implements Workload {
  readonly invariant = "every lease ends, with its keys and locks";
  readonly #context: Context;
  readonly #sizes: Sizes;
  readonly #stream: Stream;
  readonly #holder: ClientProcess;
  readonly #ttlMs: number;
  #isWaiting = false;

  constructor(context: Context, sizes: Sizes, holder: ClientProcess) {
    this.#context = context;
    this.#sizes = sizes;
    this.#stream = context.simulation.stream.fork("large lease workload");
    this.#holder = holder;
    this.#ttlMs = 2_000 * slowdownFactor(context.plan);
  }

  async run(processes: readonly ClientProcess[]): Promise<void> {
    const [holder, waiter] = [this.#holder, this.#stream.pick(processes)];
    await holder.spawn(async () => {
      const lease = await this.#withRetries(() => holder.client.lease({ ttlMs: this.#ttlMs }));
      if (lease !== undefined) {
        if (await this.#acquireLock(lease)) void waiter.spawn(() => this.#takeOverLock(waiter));
        await this.#attachKeys(lease);
        const ending = this.#sizes.leaseEnding;
        this.#context.count(`large lease ${ending}`);
        if (ending === "abandoned") return void (holder.alive = false);
        await lease.end().catch((error: unknown) => classifyFailure(this.#context, error));
      }
      holder.client.close();
    });
  }

  async findUnfinishedWork(auditor: ClientProcess): Promise<string | undefined> {
    return this.#isWaiting ? "the lock of the lease is not free" : await this.#findLeftoverKey(auditor);
  }

  async stop(): Promise<void> {}

  /** Only a REST caller can take a lock with a lease that also has keys. */
  async #acquireLock(lease: Lease): Promise<boolean> {
    const holder = this.#holder;
    const request = { name: lockName, lease: lease.id, waitMs: 0 };
    for (let left = attemptsMax; left > 0; left--) {
      const endpoint = this.#stream.pick(holder.client.endpoints);
      if ((await postLock(holder, endpoint, request, { timeoutMs: this.#ttlMs })) !== undefined) return true;
    }
    return false;
  }

  /**
   * Attaches the keys in transactions that are as large as possible. Each also rewrites the lease's list of keys, which must
   * fit into one value, so the lease may be full before it has all of them.
   */
  async #attachKeys(lease: Lease): Promise<void> {
    const { plan, count } = this.#context;
    const keys = Array.from({ length: this.#sizes.keysPerLease }, (_, index) => padKey(plan, `${prefix}${index}/`));
    for (let batch = 128; keys.length > 0;) {
      const then = keys.slice(0, batch).map((key) => ({ put: { key, value: "up", lease: lease.id } }));
      // oxlint-disable-next-line unicorn/no-thenable -- the name of the field in the client API
      const txn = { then };
      const isAttached = await this.#withRetries(() =>
        this.#holder.client.txn(txn).then(() => true, rethrowUnlessTooLarge),
      );
      if (isAttached === undefined || lease.signal.aborted) return;
      if (isAttached) keys.splice(0, batch);
      else if (batch > 1) batch = Math.floor(then.length / 2) || 1;
      else return count("large lease full");
    }
    count("large lease with all keys");
  }

  /** Waits for the lock. The holder never releases it, so its lease has ended by then. */
  async #takeOverLock(process: ClientProcess): Promise<void> {
    const { report, count } = this.#context;
    for (this.#isWaiting = true; this.#isWaiting; await sleep(50)) {
      try {
        const lock = await process.client.lock(lockName, { ttlMs: this.#ttlMs });
        try {
          const leftover = await this.#findLeftoverKey(process);
          if (leftover !== undefined) report("a lock outlasts the keys of its lease", "R71", leftover);
        } finally {
          await lock.release();
        }
        count("large lease succeeded");
        this.#isWaiting = false;
      } catch (error) {
        classifyFailure(this.#context, error);
      }
    }
  }

  async #findLeftoverKey({ client }: ClientProcess): Promise<string | undefined> {
    for await (const { key } of client.list({ prefix, limit: 1 })) return `${key.slice(0, 16)} has outlived its lease`;
    return undefined;
  }

  async #withRetries<Result>(call: () => Promise<Result>): Promise<Result | undefined> {
    for (let left = attemptsMax; left > 0; left--) {
      try {
        return await call();
      } catch (error) {
        classifyFailure(this.#context, error);
        await sleep(50);
      }
    }
    return undefined;
  }
}

function rethrowUnlessTooLarge(error: unknown): false {
  if (error instanceof QuorateError && error.reason === "VALUE_TOO_LARGE") return false;
  throw error;
}
