/** A register as it appears in a backup, without its revision or duplicate-detection state. */
export interface BackupEntry {
  /** The stored key. */
  readonly key: string;
  /** The value. */
  readonly payload: Uint8Array;
  /** The number of writes since the key was created, at least 1. */
  readonly version: number;
  /** The metadata stored with the payload, if any. */
  readonly tag?: string | undefined;
}
