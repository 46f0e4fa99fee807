import { backoffMs } from "@quorate/primitives";

// Detects that forwarded transactions are much slower than local ones, whatever the cause: a throttled or overloaded
// coordinator, or a slow transaction that delays the others in its group commit. This is a hint only. Pure.

/**
 * The latency of forwarded transactions is averaged over this long, so that one garbage collection or slow sync does
 * not count.
 */
const windowMs = 500;

/** Forwarding is slow if its mean latency exceeds this multiple of the local latency, plus the margin. */
const slowFactor = 2;
const marginMs = 5;

/** The weight of each new sample in the local latency. */
const localWeight = 1 / 32;

/**
 * Slow forwarding is suspended for this many times the length of its window. The factor doubles with each consecutive
 * slow window.
 */
const backoffMin = 4;
const suspendedMsMax = 30_000;

/** Compares the latency of this node's forwarded and local transactions. */
export class ForwardingLatency {
  #localMs: number | undefined;
  #window: { startedAtMs: number; totalMs: number; count: number } | undefined;
  #forwardedAtMs = Number.NEGATIVE_INFINITY;
  #slowWindows = 0;
  #suspendedUntilMs = Number.NEGATIVE_INFINITY;

  /** Records a transaction that ran on this node. */
  local(startedAtMs: number, nowMs: number): void {
    // The sample is skipped while the coordinator carries most of the load, because it would understate the latency of
    // running everything locally.
    if (nowMs - this.#forwardedAtMs < windowMs && !this.isSlow(nowMs)) return;
    const tookMs = nowMs - startedAtMs;
    const meanMs = this.#localMs ?? tookMs;
    this.#localMs = meanMs + localWeight * (tookMs - meanMs);
  }

  /** Records an attempt to forward a transaction, including any takeover. */
  relayed(startedAtMs: number, nowMs: number): void {
    if (this.isSlow(nowMs)) return;
    // A window continues after a gap, because a slow coordinator can itself keep this node from being busy.
    const gapMs = startedAtMs - this.#forwardedAtMs;
    if (this.#window !== undefined && gapMs >= windowMs) this.#window.startedAtMs += gapMs;
    this.#forwardedAtMs = nowMs;
    const window = (this.#window ??= { startedAtMs, totalMs: 0, count: 0 });
    window.totalMs += nowMs - startedAtMs;
    window.count++;
    const lengthMs = nowMs - window.startedAtMs;
    if (lengthMs < windowMs) return;
    this.#window = undefined;
    const isSlow = window.totalMs / window.count > slowFactor * (this.#localMs ?? 0) + marginMs;
    if (isSlow) this.#suspendedUntilMs = nowMs + backoffMs(backoffMin * lengthMs, this.#slowWindows, suspendedMsMax);
    this.#slowWindows = isSlow ? this.#slowWindows + 1 : 0;
  }

  /** Whether uncontended transactions should stay on this node. */
  isSlow(nowMs: number): boolean {
    return nowMs < this.#suspendedUntilMs;
  }
}
