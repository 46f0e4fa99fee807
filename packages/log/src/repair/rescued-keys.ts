/** A key of rescued data. It has a `tag` if it has a TTL or lease. */
export interface RescuedKey {
  readonly key: string;
  readonly payload: Uint8Array;
  readonly tag?: string | undefined;
}

/** The keys of a rescued cluster, before it serves them. Calls must not overlap. */
export interface RescuedKeys {
  get(key: string): Promise<RescuedKey | undefined>;
  /** Yields pages of the keys with a prefix, in order. A page reflects the changes made before it was read. */
  scan(prefix: string): AsyncIterable<readonly RescuedKey[]>;
  put(key: string, payload: Uint8Array): Promise<void>;
  delete(key: string): Promise<void>;
}

/** Tells the operator what a repair has changed. */
export interface RepairReport {
  /** `kind` must be a constant text. */
  add(kind: string, name: string, detail?: string): void;
}
