import { MultiMap } from "@quorate/primitives";

/** The heap of an entry without its name, if its lease holds no other lock. */
const entryBytes = 350;

/** Finds the locks that a lease holds. */
export class HolderIndex {
  readonly #leases = new Map<string, string>();
  readonly #locks = new MultiMap<string, string>();
  /** The estimated heap of the index. */
  bytes = 0;

  has(register: string): boolean {
    return this.#leases.has(register);
  }

  /** Records the lease of a lock's holder, or forgets the lock. */
  set(register: string, lease: string | undefined): void {
    const previous = this.#leases.get(register);
    if (previous === lease) return;
    if (previous === undefined) this.bytes += entryBytes + register.length;
    if (lease === undefined) this.bytes -= entryBytes + register.length;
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
