import { leaseBytes } from "../store/quota.ts";
import type { GatewayOptions } from "./api.ts";
import { alarmKey } from "./namespace.ts";
import type { Replica } from "./replica.ts";

/**
 * Active from when the quota rejects a write until that write would fit. Running gateways see the rejection in the log.
 * Checkpoints omit it, so a native key holds its size for those that start later.
 */
export class QuotaAlarm {
  readonly #replica: Replica;
  readonly #client: GatewayOptions["client"];
  readonly #key: string;
  #storedBytes = 0;
  #unsavedBytes = 0;
  #refreshing: Promise<void> | undefined;

  constructor(replica: Replica, { client, namespace }: GatewayOptions) {
    this.#replica = replica;
    this.#client = client;
    this.#key = alarmKey(namespace);
    // The alarm of a replayed rejection may have been disarmed.
    replica.store.takeRejectedBytes();
  }

  get isActive(): boolean {
    // No write is smaller than a lease.
    return [leaseBytes, this.#storedBytes, this.#unsavedBytes].some((bytes) => this.#lacksRoomFor(bytes));
  }

  /** Call it after each change of the store. Returns whether there is a rejection for `refresh` to save. */
  observe(): boolean {
    const bytes = this.#replica.store.takeRejectedBytes();
    if (!this.#lacksRoomFor(bytes)) return false;
    this.#unsavedBytes = bytes;
    return true;
  }

  /** Reads the key, and writes it if the alarm has been raised or has cleared. */
  refresh(): Promise<void> {
    return (this.#refreshing ??= this.#reconcile().finally(() => (this.#refreshing = undefined)));
  }

  async disarm(): Promise<void> {
    this.#unsavedBytes = 0;
    await this.#client.delete(this.#key);
    await this.#refreshing;
    this.#storedBytes = 0;
  }

  async #reconcile(): Promise<void> {
    const entry = await this.#client.get(this.#key);
    // A lagging store could have room that the namespace no longer has.
    if (entry !== undefined) await this.#replica.sync();
    const stored = (this.#storedBytes = Number(new TextDecoder().decode(entry?.value)));
    const unsaved = this.#unsavedBytes;
    const bytes = [stored, unsaved].find((each) => this.#lacksRoomFor(each)) ?? 0;
    if (bytes !== stored)
      await (bytes === 0 ? this.#client.delete(this.#key) : this.#client.put(this.#key, String(bytes)));
    this.#storedBytes = bytes;
    if (this.#unsavedBytes === unsaved) this.#unsavedBytes = 0;
  }

  /** A write that exceeds the whole quota does not count, because its alarm could never clear. */
  #lacksRoomFor(bytes: number): boolean {
    const { store, quotaBytes } = this.#replica;
    return bytes > 0 && bytes <= quotaBytes && store.sizeBytes + bytes > quotaBytes;
  }
}
