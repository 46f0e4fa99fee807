import { BoundedMap } from "@quorate/primitives";
import type { PeerChannel } from "@quorate/replica";
import { contentionWindowMs } from "../base/contention-window.ts";

// Tracks which registers the transactions of several nodes compete for. These are hints only. Pure.

/** What the replica knows about contention. */
type Observations = Pick<PeerChannel, "isContended" | "phaseMs">;

/** The number of registers that are tracked. The least recently updated ones are evicted. */
const registersMax = 4_096;

/**
 * How many cold registers of forwarded transactions are remembered. One that is used again while remembered becomes
 * hot.
 */
const candidatesMax = 16;

/** The sender's view: a register is hot while its transactions should go to the coordinator. */
export class HotRegisters {
  readonly #sharedAtMs = new BoundedMap<string, number>(registersMax);
  readonly #candidates = new BoundedMap<string, true>(candidatesMax);
  #lastHotAtMs = Number.NEGATIVE_INFINITY;

  /** Whether this node, or the coordinator, has recently seen contention on any of the registers. */
  hasAny(registers: readonly string[], peers: Observations, nowMs: number): boolean {
    return registers.some((register) => this.#isHot(register, peers, nowMs));
  }

  /** Whether a transaction of this node has recently used a hot register. */
  wasAnyHot(peers: Observations, nowMs: number): boolean {
    return nowMs - this.#lastHotAtMs < contentionWindowMs(peers);
  }

  /**
   * Records that the coordinator found some of these registers shared with other nodes. A cold one becomes hot only if
   * it is used again soon. Otherwise one hot register would spread until all transactions are forwarded.
   */
  recordShared(registers: readonly string[], peers: Observations, nowMs: number): void {
    for (const register of registers) {
      if (this.#candidates.delete(register) || this.#isHot(register, peers, nowMs))
        this.#sharedAtMs.set(register, nowMs);
      else this.#candidates.set(register, true);
    }
  }

  #isHot(register: string, peers: Observations, nowMs: number): boolean {
    const sinceMs = nowMs - contentionWindowMs(peers);
    const isHot = (this.#sharedAtMs.get(register) ?? sinceMs) > sinceMs || peers.isContended(register, sinceMs);
    if (isHot) this.#lastHotAtMs = nowMs;
    return isHot;
  }
}

/** The coordinator's view: which nodes have recently used the registers of forwarded transactions. */
export class RegisterUsers {
  readonly #last = new BoundedMap<string, Readonly<{ user: string; atMs: number; otherAtMs: number }>>(registersMax);

  /** Records a forwarded transaction, and returns whether another node used one of its registers within the window. */
  relayed(registers: readonly string[], origin: string, nowMs: number, windowMs: number): boolean {
    let isShared = false;
    for (const register of registers) if (nowMs - this.#recordUse(register, origin, nowMs) < windowMs) isShared = true;
    return isShared;
  }

  /** Records a transaction of this node's own clients. */
  local(registers: readonly string[], nowMs: number): void {
    for (const register of registers) if (this.#last.has(register)) this.#recordUse(register, "", nowMs);
  }

  /** Returns when a different node last used the register. */
  #recordUse(register: string, user: string, atMs: number): number {
    const last = this.#last.get(register);
    const otherAtMs = (last?.user === user ? last.otherAtMs : last?.atMs) ?? Number.NEGATIVE_INFINITY;
    this.#last.set(register, { user, atMs, otherAtMs });
    return otherAtMs;
  }
}
