import { createHash } from "node:crypto";
import type { Step } from "@quorate/services/runner";
import { BoundedMap, MultiMap } from "@quorate/primitives";

const suspectedMs = 60_000;
const instancesMax = 3;
/** How long a transition that exceeded a limit is blocked (R30). */
const blockedMs = 10_000;

/** One attempt of a transition. `on` is the state that it received, or "input" for an input check. */
export interface TransitionAttempt {
  readonly machine: string;
  readonly step: Step;
  readonly on: { readonly state: string | undefined } | "input";
}

/**
 * Remembers transitions that were killed. They run in isolation for a while. One that was killed in isolation too is
 * blocked briefly, because its callers would otherwise queue behind each other past their deadlines.
 */
export class Quarantine {
  /**
   * For each transition, the instances in which it was killed, and when each record expires.
   * The keys are digests, because a long id would count as several instances.
   */
  readonly #killed = new Map<string, Map<string, number>>();
  /** Transitions that have completed in at least one instance, by machine. */
  readonly #completed = new MultiMap<string, string>();
  /** Blocked transitions, and when each block expires. */
  readonly #blocked = new Map<string, number>();

  /**
   * Whether the transition must run in isolation. That applies to all instances if it failed in several, or failed in
   * one and has never completed.
   */
  isSuspect(machine: string, transition: string, id: string): boolean {
    // Fast path: no transition has been killed.
    if (this.#killed.size === 0) return false;
    const name = `${machine}/${transition}`;
    const instances = this.#killed.get(name);
    if (instances === undefined) return false;
    const now = performance.now();
    for (const [instance, until] of instances) if (until < now) instances.delete(instance);
    if (instances.size === 0) this.#killed.delete(name);
    const others = instances.size;
    return (
      instances.has(digestOf(id)) ||
      others >= instancesMax ||
      (others > 0 && !this.#completed.get(machine).has(transition))
    );
  }

  /** Whether the transition has completed on this node and was not killed recently. */
  isTrusted(machine: string, transition: string, id: string): boolean {
    return this.#completed.get(machine).has(transition) && !this.isSuspect(machine, transition, id);
  }

  /** Records that the transition completed. */
  recordCompletion(machine: string, transition: string, id: string): void {
    this.#completed.add(machine, transition);
    if (this.#killed.size > 0) this.#killed.get(`${machine}/${transition}`)?.delete(digestOf(id));
  }

  recordKill(machine: string, transition: string, id: string): void {
    const name = `${machine}/${transition}`;
    const instances = this.#killed.getOrInsertComputed(name, () => new BoundedMap<string, number>(instancesMax));
    instances.set(digestOf(id), performance.now() + suspectedMs);
  }

  /** Blocks a transition that was killed while running alone. */
  block(attempt: TransitionAttempt): void {
    const now = performance.now();
    for (const [each, until] of this.#blocked) if (until < now) this.#blocked.delete(each);
    this.#blocked.set(this.#blockKeyOf(attempt), now + blockedMs);
  }

  isBlocked(attempt: TransitionAttempt): boolean {
    if (this.#blocked.size === 0) return false;
    return (this.#blocked.get(this.#blockKeyOf(attempt)) ?? 0) > performance.now();
  }

  /**
   * A transition that has never completed is blocked entirely. Otherwise only the same input on the same state is, so
   * that one client's bad input does not affect other clients.
   */
  #blockKeyOf({ machine, step: [transition, input], on }: TransitionAttempt): string {
    const name = `${machine}/${transition}`;
    if (!this.#completed.get(machine).has(transition)) return name;
    return digestOf(JSON.stringify([name, input, on]));
  }
}

function digestOf(text: string): string {
  return createHash("sha256").update(text).digest("base64");
}

/** Killed processes may waste this share of one CPU, after an initial allowance. */
const wastedCpuShare = 0.25;
const allowanceMs = 5_000;
/** The approximate cost of killing a process and starting another. */
const startMs = 300;

/** Tracks the CPU time wasted on killed processes, so that runaway transitions cannot saturate the host. */
export class RestartBudget {
  #debtMs = 0;
  #at = 0;

  /** Records a process that was killed after running for `silentMs`. */
  recordKill(silentMs: number): void {
    this.#debtMs = this.#remainingDebtMs() + silentMs + startMs;
    this.#at = performance.now();
  }

  /** How long to wait before running the next transition that is suspected of hanging or crashing a process. */
  get pauseMs(): number {
    return Math.max(0, (this.#remainingDebtMs() - allowanceMs) / wastedCpuShare);
  }

  #remainingDebtMs(): number {
    return Math.max(0, this.#debtMs - (performance.now() - this.#at) * wastedCpuShare);
  }
}
