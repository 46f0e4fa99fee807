import { createHash } from "node:crypto";
import type { Step } from "@quorate/services/runner";

const suspectedMs = 60_000;
const instancesMax = 3;
const barredMs = 10_000;

/** One attempt of a transition. `on` is the state that it received, or "input" for an input check. */
export interface Try {
  readonly machine: string;
  readonly step: Step;
  readonly on: { readonly state: string | undefined } | "input";
}

/**
 * Remembers transitions that were killed. They run in isolation for a while. One that was killed in isolation too is
 * blocked briefly, because its callers would otherwise queue behind each other past their deadlines.
 */
export class Quarantine {
  /** For each transition, the instances in which it was killed, and when each record expires. */
  readonly #stopped = new Map<string, Map<string, number>>();
  /** Transitions that have completed in at least one instance. */
  readonly #proven = new Set<string>();
  /** Blocked transitions, and when each block expires. */
  readonly #barred = new Map<string, number>();

  /** A transition is suspect in all instances if it failed in several, or failed in one and has never completed. */
  has(machine: string, transition: string, id: string): boolean {
    // Fast path: no transition has been killed.
    if (this.#stopped.size === 0) return false;
    const name = `${machine}/${transition}`;
    const instances = this.#stopped.get(name);
    if (instances === undefined) return false;
    const now = performance.now();
    for (const [instance, until] of instances) if (until < now) instances.delete(instance);
    if (instances.size === 0) this.#stopped.delete(name);
    const others = instances.size;
    return instances.has(id) || others >= instancesMax || (others > 0 && !this.#proven.has(name));
  }

  /** Whether the transition has completed on this node and was not killed recently. */
  trusts(machine: string, transition: string, id: string): boolean {
    return this.#proven.has(`${machine}/${transition}`) && !this.has(machine, transition, id);
  }

  /** Records that the transition completed. */
  clear(machine: string, transition: string, id: string): void {
    const name = `${machine}/${transition}`;
    this.#proven.add(name);
    if (this.#stopped.size > 0) this.#stopped.get(name)?.delete(id);
  }

  add(machine: string, transition: string, id: string): void {
    const name = `${machine}/${transition}`;
    const instances = this.#stopped.get(name) ?? new Map<string, number>();
    this.#stopped.set(name, instances);
    instances.delete(id);
    instances.set(id, performance.now() + suspectedMs);
    const [oldest] = instances.keys();
    if (instances.size > instancesMax && oldest !== undefined) instances.delete(oldest);
  }

  /** Blocks a transition that was killed while running alone. */
  bar(tried: Try): void {
    const now = performance.now();
    for (const [each, until] of this.#barred) if (until < now) this.#barred.delete(each);
    this.#barred.set(this.#scopeOf(tried), now + barredMs);
  }

  isBarred(tried: Try): boolean {
    if (this.#barred.size === 0) return false;
    return (this.#barred.get(this.#scopeOf(tried)) ?? 0) > performance.now();
  }

  /**
   * A transition that has never completed is blocked entirely. Otherwise only the same input on the same state is, so
   * that one client's bad input does not affect other clients.
   */
  #scopeOf({ machine, step: [transition, input], on }: Try): string {
    const name = `${machine}/${transition}`;
    if (!this.#proven.has(name)) return name;
    return createHash("sha256")
      .update(JSON.stringify([name, input, on]))
      .digest("base64");
  }
}
