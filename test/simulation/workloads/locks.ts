import { type Lease, type Lock, QuorateError } from "@quorate/client";
import type { Stream } from "@quorate/simulator/services";
import { type ClientProcess, type Context, randomCallOptions, classifyFailure } from "../context.ts";
import { sleep } from "../globals.ts";
import { postLock } from "./rest-lock.ts";

const name = "lock";
const ttlMs = 2_000;

/** A caller whose lock request succeeded. */
interface Holder {
  readonly name: string;
  readonly fence: number;
  /** Whether the caller may still rely on the lock. */
  readonly isValid: () => boolean;
  readonly release: () => Promise<void>;
}

function holderOf({ name: holder }: ClientProcess, lock: Lock): Holder {
  return { name: holder, fence: lock.fence, isValid: () => !lock.signal.aborted, release: () => lock.release() };
}

/** Contends for one lock, through `client.lock` and as REST callers do, and checks mutual exclusion and fencing tokens. */
export class LockWorkload {
  readonly #context: Context;
  readonly #stream: Stream;
  #last: Holder | undefined;
  #requests = 0;

  constructor(context: Context) {
    this.#context = context;
    this.#stream = context.simulation.stream.fork("lock workload");
  }

  async runClient(process: ClientProcess): Promise<void> {
    const stream = this.#stream;
    while (!this.#context.isOver()) {
      await sleep(stream.between(0, 100));
      try {
        await (stream.chance(0.5) ? this.#lockThroughClient(process) : this.#lockThroughRest(process));
      } catch (error) {
        classifyFailure(this.#context, error);
      }
    }
  }

  /**
   * Acquires the lock once more while all clients are still open. This fails if a live lease keeps an abandoned queue
   * entry.
   */
  async checkAcquirable(process: ClientProcess): Promise<void> {
    const lock = await process.client.lock(name, { ttlMs, timeoutMs: 20_000 }).catch((error: unknown) => {
      this.#context.report("an abandoned lock becomes free", "R73, liveness", String(error));
    });
    if (lock !== undefined) await this.#holdAndRelease(holderOf(process, lock));
  }

  async #lockThroughClient(process: ClientProcess): Promise<void> {
    const value = String(++this.#requests);
    const options = { ttlMs, value, ...randomCallOptions(this.#context, this.#stream, process) };
    const lock = await this.#checkOutcome(
      `lock request ${value}`,
      process.client.lock(name, options),
      async () => (await process.client.election(name).leader())?.proposal === value,
    );
    await this.#holdAndRelease(holderOf(process, lock));
  }

  /** A REST caller brings its own lease, waits in a single request, and retries with that lease if the request fails. */
  async #lockThroughRest(process: ClientProcess): Promise<void> {
    const lease = await this.#grantLease(process);
    const [isValid, release] = [() => !lease.signal.aborted, () => lease.end()];
    try {
      for (let attempt = 0; attempt < 4 && !lease.signal.aborted; attempt++) {
        const fence = await this.#sendRestRequest(process, lease);
        if (fence === undefined) continue;
        return await this.#holdAndRelease({ name: `${process.name} (REST)`, fence, isValid, release });
      }
    } finally {
      await lease.end();
    }
  }

  /** A failed call returns no id, so a unique TTL identifies its lease. */
  #grantLease(process: ClientProcess): Promise<Lease> {
    const options = { ttlMs: ttlMs + ++this.#requests, ...randomCallOptions(this.#context, this.#stream, process) };
    return this.#checkOutcome(`the lease of ${options.ttlMs} ms`, process.client.lease(options), async () => {
      const { leases } = process.client;
      for await (const id of leases.list()) if ((await leases.status(id)).ttlMs === options.ttlMs) return true;
      return false;
    });
  }

  /** Looks for the state of a call that fails as not applied. */
  async #checkOutcome<Result>(subject: string, call: Promise<Result>, exists: () => Promise<boolean>): Promise<Result> {
    try {
      return await call;
    } catch (error) {
      if (error instanceof QuorateError && error.outcome === "not-applied" && (await exists()))
        this.#context.report(
          "a call reported as not applied has no effect",
          "R16",
          `${subject} exists after ${error.reason}`,
        );
      throw error;
    }
  }

  #sendRestRequest(process: ClientProcess, lease: Lease): Promise<number | undefined> {
    const stream = this.#stream;
    const options = randomCallOptions(this.#context, stream, process);
    const endpoint = stream.pick(process.client.endpoints);
    return postLock(process, endpoint, { name, lease: lease.id, waitMs: stream.pick([0, 100, 1_000, 1_000]) }, options);
  }

  async #holdAndRelease(holder: Holder): Promise<void> {
    const { simulation, count, report } = this.#context;
    const { name: who, fence } = holder;
    // A caller that was frozen may read its response after its lease has run out.
    if (holder.isValid()) {
      count("lock acquired");
      simulation.trace.note("locked", who, fence, () => `with fencing token ${fence}`);
      const last = this.#last;
      if (last?.isValid() === true) {
        report("a lock has one holder", "R73", `${who} acquired the lock while ${last.name} held it`);
      } else if (last !== undefined && fence <= last.fence) {
        report("fencing tokens increase", "R72", `${who} got ${fence} after ${last.name} got ${last.fence}`);
      }
      this.#last = holder;
      await sleep(this.#stream.pick([5, 50, 300]));
    }
    await holder.release();
  }
}
