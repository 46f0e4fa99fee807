// This module has no imports, so that the CLI can load it without the server.

/** The shortest TTL of a lease or key, in milliseconds. */
export const ttlMsMin = 1_000;

/** The longest TTL of a lease or key, in milliseconds. */
export const ttlMsMax: number = 24 * 60 * 60 * 1_000;

/** The size that leases, locks, users and other internal registers may reach, however low the value limit is. */
export const internalBytesMax: number = 1024 * 1024;

/**
 * Returns the payload size limits for a replica. `valueBytesMax` restricts only the values of keys and the states of
 * instances; internal registers may still reach `internalBytesMax`.
 */
export function payloadLimits(valueBytesMax: number): {
  readonly payloadBytesMax: number;
  readonly payloadBytesMaxOf?: (register: string) => number;
} {
  if (valueBytesMax >= internalBytesMax) return { payloadBytesMax: valueBytesMax };
  return {
    payloadBytesMax: internalBytesMax,
    payloadBytesMaxOf: (register) =>
      register.startsWith("kv/") || register.startsWith("machine/") ? valueBytesMax : internalBytesMax,
  };
}

/** The maximum size of a compressed bundle of state machine code, which is stored in one register. */
export const bundleBytesMax: number = 1024 * 1024;

/** The size up to which the register of a lease or lock may grow. */
export function registerBytesMax({ valueBytesMax }: { readonly valueBytesMax: number }): number {
  return Math.max(valueBytesMax, internalBytesMax);
}

/**
 * Whether the replica admits operations on a register beyond its limit: the leases of clients and workers, but not those
 * that implement the TTL of one key, and the users, which readiness checks and authorization read.
 */
export function isPriorityRegister(register: string): boolean {
  return /^(time\/lease\/([^~]|~worker\.)|access\/users$)/.test(register);
}
