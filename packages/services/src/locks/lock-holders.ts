import { MultiMap } from "@quorate/primitives";

/** Finds the locks that a lease holds. */
export class HolderIndex {
  readonly #leases = new Map<string, string>();
  readonly #locks = new MultiMap<string, string>();

  /** Records the lease of a lock's holder, or forgets the lock. */
  set(register: string, lease: string | undefined): void {
    const previous = this.#leases.get(register);
    if (previous === lease) return;
    if (previous !== undefined) this.#locks.delete(previous, register);
    if (lease === undefined) return void this.#leases.delete(register);
    this.#leases.set(register, lease);
    this.#locks.add(lease, register);
  }

  /** The registers of the locks that the lease holds. */
  heldBy(lease: string): readonly string[] {
    return [...this.#locks.get(lease)];
  }
}
