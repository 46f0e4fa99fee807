import { services } from "@quorate/protos/calls";
import { QuorateError } from "../error.ts";
import { integer } from "../input/integer.ts";
import { invalid, requireOptions } from "../input/validate.ts";
import type { CallOptions, Runner } from "../operations/runner.ts";
import { status } from "../status.ts";
import { now } from "../wait.ts";

/** A lease that this process renews by itself, until it is ended or lost. */
export interface Lease extends AsyncDisposable {
  readonly id: string;
  readonly ttlMs: number;
  /**
   * Aborted as soon as the lease cannot be counted on any more, which is before anybody else may take what belongs to it. A
   * process that was frozen learns of it when it goes on: whatever must never be done twice needs a lock's number, too.
   */
  readonly signal: AbortSignal;
  /** Ends it, and deletes at once what was written with it. */
  end(): Promise<void>;
}

export interface LeaseOptions extends CallOptions {
  /** How long it outlives the last renewal; 1 s to a day, 10 s unless given. */
  readonly ttlMs?: number | undefined;
}

export const ttlMsDefault = 10_000;

/** The holder counts on a lease for this part of its time (R24). */
const safeShare = 7 / 8;
/** It is renewed after this part, and looked after so often in its time. */
const renewShare = 1 / 3;
const looks = 32;
/** How long the end of a lease takes at most that was lost before. */
const lostMs = 1_000;

/** A moment by the clock that never jumps, and by the one that goes on while the machine sleeps. */
interface Moment {
  readonly steadyMs: number;
  readonly wallMs: number;
}

function moment(): Moment {
  return { steadyMs: now(), wallMs: Date.now() };
}

/** By whichever clock ran further: the one stands still while the machine sleeps, the other may be set back. */
function elapsedMs({ steadyMs, wallMs }: Moment): number {
  return Math.max(now() - steadyMs, Date.now() - wallMs);
}

/** Begins a lease, and renews it. */
export async function beginLease(runner: Runner, given: LeaseOptions = {}): Promise<RenewedLease> {
  requireOptions(given, "ttlMs");
  const { ttlMs = ttlMsDefault, ...options } = given;
  const sentAt = moment();
  // Chosen here, so that a repeated call finds the same lease.
  const request = { id: crypto.randomUUID(), ttlMs: requireTtl(ttlMs) };
  const granted = await runner.unary({ name: "lease", kind: "read", method: services.Lease.Grant, request }, options);
  return new RenewedLease(runner, granted.id, integer(granted.ttlMs), sentAt);
}

export function requireTtl(ttlMs: unknown): number {
  if (Number.isSafeInteger(ttlMs) && Number(ttlMs) > 0) return Number(ttlMs);
  throw invalid(`ttlMs must be a positive whole number of milliseconds, got ${String(ttlMs)}`);
}

/** See {@link beginLease}. */
export class RenewedLease implements Lease {
  readonly id: string;
  readonly ttlMs: number;
  private readonly runner: Runner;
  private readonly loss = new AbortController();
  private readonly timer: NodeJS.Timeout;
  private readonly forget: () => void;
  /** When the last renewal was sent that was answered. */
  private sentAt: Moment;
  private isRenewing = false;
  /** Whether it was to end, and not lost before. */
  private isEnding = false;
  private ended: Promise<void> | undefined;

  constructor(runner: Runner, id: string, ttlMs: number, sentAt: Moment) {
    this.runner = runner;
    this.id = id;
    this.ttlMs = ttlMs;
    this.sentAt = sentAt;
    this.timer = setInterval(() => this.look(), ttlMs / looks);
    this.forget = runner.untilClosed("lease", () => this.lose("the client was closed"));
  }

  get signal(): AbortSignal {
    // A process that was frozen may ask before its timers run.
    if (this.isOver) this.lose("it could not be renewed in time");
    return this.loss.signal;
  }

  async end(): Promise<void> {
    this.ended ??= this.revoke().catch((error: unknown) => {
      this.ended = undefined;
      throw error;
    });
    await this.ended;
  }

  /** Whether the process is to live as long as there is nothing else to do. */
  keepProcess(isKept: boolean): void {
    if (isKept) this.timer.ref();
    else this.timer.unref();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.end();
  }

  private get isOver(): boolean {
    return elapsedMs(this.sentAt) >= safeShare * this.ttlMs;
  }

  private async revoke(): Promise<void> {
    const isLost = this.signal.aborted && !this.isEnding;
    this.isEnding = true;
    this.lose("it was ended");
    const operation = {
      name: "end of a lease",
      kind: "idempotent",
      method: services.Lease.Revoke,
      request: { id: this.id },
    } as const;
    // Nobody is to wait for nodes, or to hear of them, because of a lease that ends by itself by now.
    if (isLost) await this.runner.unary(operation, { timeoutMs: lostMs }).catch(() => undefined);
    else await this.runner.unary(operation, {});
  }

  private look(): void {
    if (this.isOver) this.lose("it could not be renewed in time");
    else if (!this.isRenewing && elapsedMs(this.sentAt) >= renewShare * this.ttlMs) void this.renew();
  }

  private async renew(): Promise<void> {
    this.isRenewing = true;
    const sentAt = moment();
    const timeoutMs = Math.max(1, Math.floor(safeShare * this.ttlMs - elapsedMs(this.sentAt)));
    const request = { id: this.id };
    try {
      const method = services.Lease.KeepAlive;
      await this.runner.unary(
        { name: "renewal", kind: "read", method, request },
        { timeoutMs, signal: this.loss.signal },
      );
      if (!this.isOver) this.sentAt = sentAt;
    } catch (error) {
      // Whatever else went wrong is tried again as long as there is time.
      if (error instanceof QuorateError && error.reason === "LEASE_NOT_FOUND") this.lose("it has ended", error);
    } finally {
      this.isRenewing = false;
    }
  }

  private lose(why: string, cause?: unknown): void {
    if (this.loss.signal.aborted) return;
    clearInterval(this.timer);
    this.forget();
    this.loss.abort(
      new QuorateError(`the lease ${this.id} cannot be counted on any more: ${why}`, {
        reason: "LEASE_LOST",
        outcome: "not-applied",
        retryable: false,
        code: status.ABORTED,
        cause,
      }),
    );
  }
}
