/** Finds the locks that a lease holds. */
export class HolderIndex {
  readonly #leases = new Map<string, string>();
  readonly #locks = new Map<string, Set<string>>();

  /** Records the lease of a lock's holder, or forgets the lock. */
  set(register: string, lease: string | undefined): void {
    const previous = this.#leases.get(register);
    if (previous === lease) return;
    if (previous !== undefined) {
      const locks = this.#locks.get(previous);
      locks?.delete(register);
      if (locks?.size === 0) this.#locks.delete(previous);
      this.#leases.delete(register);
    }
    if (lease === undefined) return;
    this.#leases.set(register, lease);
    this.#locks.set(lease, (this.#locks.get(lease) ?? new Set<string>()).add(register));
  }

  /** The registers of the locks that the lease holds. */
  heldBy(lease: string): readonly string[] {
    return [...(this.#locks.get(lease) ?? [])];
  }
}
