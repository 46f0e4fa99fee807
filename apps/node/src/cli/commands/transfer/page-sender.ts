import { randomUUID } from "node:crypto";
import type { ImportedPage } from "@quorate/client";
import { isQuorateError } from "../../../diagnostics/client-errors.ts";
import type { Session } from "../../command.ts";
import { forEachConcurrently } from "./concurrently.ts";
import type { Write } from "./mapping.ts";
import { perWrite } from "./pages.ts";

/** The result of a write. After an attempt with an unknown outcome, a key that is `found` may be the import's own. */
export type Sent = "written" | "existing" | "found";

type Report = (write: Write, result: Sent) => void;

/** How long the first attempt waits for a silent node. Each further one waits twice as long. */
const silenceMsMin = 4_000;
const repetitionsMax = 4;
const leaseMsMin = 600_000;
const lastRevocationMs = 1_000;

/** Whether a node is of a release that cannot import pages. */
export function isUnimplemented(error: unknown): boolean {
  return isQuorateError(error) && error.code === 12;
}

/** Writes pages under a lease, which it revokes before it repeats one whose outcome is unknown (R81). */
export class PageSender implements AsyncDisposable {
  /** The number of writes that were sent and may or may not have been applied. */
  uncertain = 0;
  readonly #session: Session;
  readonly #ifAbsent: boolean;
  readonly #signal: AbortSignal;
  #lease: Promise<string> | undefined;

  constructor(session: Session, ifAbsent: boolean, signal: AbortSignal) {
    this.#session = session;
    this.#ifAbsent = ifAbsent;
    this.#signal = signal;
  }

  /** Reports the result of each write as soon as it is known. */
  async send(writes: readonly Write[], report: Report): Promise<void> {
    const { client, timeoutMs } = this.#session;
    const inDoubt = new Set<Write>();
    const settle: Report = (write, result) => {
      const wasInDoubt = inDoubt.delete(write);
      report(write, wasInDoubt && result === "existing" ? "found" : result);
    };
    const options = { ifAbsent: this.#ifAbsent, timeoutMs, signal: this.#signal };
    try {
      for (let [left, repetitions] = [writes, 0]; left.length > 0;) {
        const lease = (this.#lease ??= this.#grant());
        const attempt = { ...options, whileLease: await lease, silenceMs: silenceMsMin * 2 ** repetitions };
        const entries = left.map(({ key, value, ttlMs }) => ({ key, value, ttlMs }));
        try {
          left = settlePage(left, await client.importPage(entries, attempt), settle);
        } catch (error) {
          if (!isQuorateError(error)) throw error;
          const isUnknown = error.outcome !== "not-applied";
          if (isUnknown) for (const write of left) inDoubt.add(write);
          else if (isUnimplemented(error) || error.reason === "VALUE_TOO_LARGE")
            return await forEachConcurrently(left, perWrite, (write) => this.#sendAlone(write, inDoubt, settle));
          else if (error.reason !== "LEASE_NOT_FOUND") throw error;
          // A page that was refused only because another one has replaced the lease keeps its attempts.
          const counts = isUnknown || this.#lease === lease;
          if (this.#signal.aborted || (counts && repetitions++ === repetitionsMax)) throw error;
          if (this.#lease === lease) this.#lease = this.#replace(attempt.whileLease);
        }
      }
    } finally {
      this.uncertain += inDoubt.size;
    }
  }

  /** A lease that remains expires, and permits only the writes that were reported as uncertain. */
  async [Symbol.asyncDispose](): Promise<void> {
    const { leases } = this.#session.client;
    await this.#lease?.then((id) => leases.revoke(id, { timeoutMs: lastRevocationMs })).catch(() => {});
  }

  /** For a node that has no pages, or no memory for all values that they replace. The client repeats this write. */
  async #sendAlone(write: Write, inDoubt: Set<Write>, settle: Report): Promise<void> {
    const { client, timeoutMs } = this.#session;
    // With an explicit expiry, the condition needs no read permission.
    const { key, value, ttlMs = Number.POSITIVE_INFINITY } = write;
    const once = { idempotencyKey: randomUUID(), timeoutMs, signal: this.#signal };
    try {
      await client.put(key, value, { ifAbsent: this.#ifAbsent, ttlMs, ...once });
      settle(write, "written");
    } catch (error) {
      if (isQuorateError(error) && error.reason === "KEY_EXISTS") return settle(write, "existing");
      if (isQuorateError(error) && error.outcome === "unknown") inDoubt.add(write);
      throw error;
    }
  }

  async #replace(id: string): Promise<string> {
    const { client, timeoutMs } = this.#session;
    await client.leases.revoke(id, { timeoutMs, signal: this.#signal });
    return await this.#grant();
  }

  async #grant(): Promise<string> {
    const { client, timeoutMs } = this.#session;
    return (await client.leases.grant(Math.max(leaseMsMin, timeoutMs), { timeoutMs, signal: this.#signal })).id;
  }
}

/** Reports the writes that have a result, and returns the others. */
function settlePage(writes: readonly Write[], page: ImportedPage, report: Report): readonly Write[] {
  const [existing, remaining] = [new Set(page.existing), new Set(page.remaining)];
  writes.forEach((write, index) => {
    if (!remaining.has(index)) report(write, existing.has(index) ? "existing" : "written");
  });
  return writes.filter((_, index) => remaining.has(index));
}
