import { createHash } from "node:crypto";
import type { Step } from "@quorate/services/transitions/job";

const suspectedMs = 60_000;
const instancesMax = 3;
const barredMs = 10_000;

/** One try of a transition; `on` is the state that it got, or that only its input was to be checked. */
export interface Try {
  readonly machine: string;
  readonly step: Step;
  readonly on: { readonly state: string | undefined } | "input";
}

/**
 * Transitions that had to be stopped, for a while. They are run apart from all others; and what was stopped there too is
 * not tried again soon, else those who call it wait behind each other for longer than any of them can.
 */
export class Suspects {
  /** For each transition the instances it was stopped in, and until when that counts. */
  readonly #stopped = new Map<string, Map<string, number>>();
  /** Transitions that have ended, in any instance. */
  readonly #proven = new Set<string>();
  /** What is not tried, and until when. */
  readonly #barred = new Map<string, number>();

  /** Where it is wrong for several instances, it probably is for others too; for one, if it never went well. */
  has(machine: string, transition: string, id: string): boolean {
    // As good as always.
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

  /** Whether it has ended here before, and did not have to be stopped of late. */
  trusts(machine: string, transition: string, id: string): boolean {
    return this.#proven.has(`${machine}/${transition}`) && !this.has(machine, transition, id);
  }

  /** It has ended by itself. */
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

  /** It was stopped with nothing else in its process. */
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
   * A transition that never ended is barred as a whole. Of one that did, only the same input on the same state is, which
   * would do the same again: whoever sends one bad input takes it from nobody else.
   */
  #scopeOf({ machine, step: [transition, input], on }: Try): string {
    const name = `${machine}/${transition}`;
    if (!this.#proven.has(name)) return name;
    return createHash("sha256")
      .update(JSON.stringify([name, input, on]))
      .digest("base64");
  }
}
