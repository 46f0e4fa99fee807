import { type Entry, QuorateError } from "@quorate/client";
import type { Lease } from "../store/records.ts";
import type { GatewayOptions } from "./api.ts";
import { expiryPermitKey } from "./namespace.ts";

/**
 * The native key without which no gateway expires a lease (E5). Full disks take no entry of the log, but they do take a
 * delete, so a gateway records a renewal by deleting this key.
 *
 * Its value is the position of the last logged renewal after the key was created, and is empty until that is known.
 */
export class ExpiryPermit {
  readonly #client: GatewayOptions["client"];
  readonly #key: string;
  #seen: { readonly revision: string; readonly position: number; readonly atMs: number } | undefined;

  constructor({ client, namespace }: Pick<GatewayOptions, "client" | "namespace">) {
    this.#client = client;
    this.#key = expiryPermitKey(namespace);
  }

  get isKnown(): boolean {
    return this.#seen !== undefined;
  }

  /** Keeps every lease that is not due yet alive for a TTL from now. */
  async withdraw(): Promise<void> {
    this.#seen = undefined;
    await this.#client.delete(this.#key);
  }

  /** Reads the key, and creates it if it is missing. `readLeases` must include every committed renewal. */
  async refresh(readLeases: () => Promise<Iterable<Lease>>): Promise<void> {
    const entry = await this.#readOrCreate(readLeases).catch(ignoreConflict);
    if (entry === undefined) this.#seen = undefined;
    else if (entry.revision !== this.#seen?.revision) {
      const position = Number(new TextDecoder().decode(entry.value));
      this.#seen = { revision: entry.revision, position, atMs: performance.now() };
    }
  }

  /** Whether a lease may expire, if it was due before the last `refresh` began at `askedAtMs`. */
  allows({ renewedAt, ttl }: Pick<Lease, "renewedAt" | "ttl">, askedAtMs: number): boolean {
    const seen = this.#seen;
    return seen !== undefined && (renewedAt > seen.position || askedAtMs - seen.atMs >= ttl * 1_000);
  }

  async #readOrCreate(readLeases: () => Promise<Iterable<Lease>>): Promise<Pick<Entry, "revision" | "value">> {
    const entry = await this.#client.get(this.#key);
    if (entry !== undefined && entry.value.length > 0) return entry;
    // The key is created before the log is read, so that a withdrawal in between fails the second write.
    const empty = entry ?? (await this.#client.compareAndSet(this.#key, { absent: true }, ""));
    let position = 0;
    for (const { renewedAt } of await readLeases()) position = Math.max(position, renewedAt);
    const value = Buffer.from(String(position));
    const { revision } = await this.#client.compareAndSet(this.#key, { revision: empty.revision }, value);
    return { revision, value };
  }
}

/** Another gateway has created or withdrawn the key meanwhile. */
function ignoreConflict(error: unknown): undefined {
  if (error instanceof QuorateError && ["REVISION_MISMATCH", "KEY_EXISTS"].includes(error.reason)) return undefined;
  throw error;
}
