import type { Route } from "./routes.ts";

/** The maximum number of instances that one search visits. */
const visitsMax = 10_000;

/** The routes that wait for space in their receiver, as a wait-for graph between instances. Pure. */
export class BlockedRoutes {
  readonly #receivers = new Map<string, Set<string>>();

  add({ sender, receiver }: Route): void {
    this.#receivers.set(sender, (this.#receivers.get(sender) ?? new Set()).add(receiver));
  }

  delete({ sender, receiver }: Route): void {
    const receivers = this.#receivers.get(sender);
    if (receivers?.delete(receiver) === true && receivers.size === 0) this.#receivers.delete(sender);
  }

  /** Whether the receiver waits, directly or through other instances, for space in the sender. */
  isDeadlocked({ sender, receiver }: Route): boolean {
    // The iteration also visits the instances that are added during it.
    const reached = new Set([receiver]);
    for (const instance of reached) {
      if (instance === sender) return true;
      if (reached.size < visitsMax) for (const next of this.#receivers.get(instance) ?? []) reached.add(next);
    }
    return false;
  }
}
