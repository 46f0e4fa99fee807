import { createHash } from "node:crypto";
import { levelOf } from "@quorate/membership";
import type { Contents, Current, Resolution } from "@quorate/replica";
import { ServiceError } from "../base/error.ts";
import { registerOfKey } from "../kv/kv.ts";
import { ttlTag, ttlTagLevel } from "../kv/ttl.ts";
import { type Lease, amended, encoded, leaseIn, leasePrefix, withRegister } from "./content.ts";
import { checkCountdownLimit } from "./countdown-limit.ts";
import { attachedAmong, checkTtl, noSuchLease, ttlLeasePrefix, registerOfLease } from "./lease.ts";
import { type LeaseContext, checkAttach } from "./permissions.ts";

/** The maximum number of keys of one lease, because all of them are deleted in one transaction. */
const registersMax = 1_000;

/** When a key expires: together with a lease, or after its own TTL. */
export type Expiry = { readonly lease: string } | { readonly ttlMs: number };

/** The lease that a key is attached to. With `ttlMs` it belongs to this key alone, and each put recreates it. */
export interface LeaseTarget {
  readonly id: string;
  readonly ttlMs?: number;
}

/** How the expiry of a key is stored: the tag of its register, and the lease to write with it, if there is one. */
export interface StoredExpiry {
  readonly tag: string;
  readonly lease?: LeaseTarget;
}

/** Validates the expiry of a key, and chooses its stored form by the format level. */
export function storedExpiry(node: LeaseContext, key: string, expiry: Expiry): StoredExpiry {
  const ttlMs = ttlForTag(node, key, expiry);
  if (ttlMs !== undefined) return { tag: ttlTag(ttlMs) };
  const lease = leaseFor(key, expiry);
  return { tag: lease.id, lease };
}

/**
 * The validated TTL, if it can be stored in the key's tag. Undefined if the key needs a lease. Throws OVERLOADED if the
 * node has no memory for another countdown.
 */
export function ttlForTag(node: LeaseContext, key: string, expiry: Expiry): number | undefined {
  if ("lease" in expiry) return undefined;
  checkTtl(expiry.ttlMs);
  const { configuration } = node.replica().status();
  const isTagged = configuration !== undefined && levelOf(configuration) >= ttlTagLevel;
  const register = isTagged ? registerOfKey(key) : leasePrefix + leaseFor(key, expiry).id;
  if (!node.leaseExpiry.tracks(register)) checkCountdownLimit(node);
  return isTagged ? expiry.ttlMs : undefined;
}

/** Validates the expiry of a key, and returns its lease. A TTL needs one only below {@link ttlTagLevel}. */
export function leaseFor(key: string, expiry: Expiry): LeaseTarget {
  if ("lease" in expiry) {
    registerOfLease(expiry.lease);
    return { id: expiry.lease };
  }
  checkTtl(expiry.ttlMs);
  return {
    id: ttlLeasePrefix + createHash("sha256").update(key).digest("base64url").slice(0, 24),
    ttlMs: expiry.ttlMs,
  };
}

/** Collects the changes that the puts of one transaction make to their leases. */
export class LeaseChanges {
  readonly #contents: Contents;
  readonly #changed = new Map<string, { readonly lease: Lease; readonly amends?: Current }>();

  /** `contents` must include the register of every lease that a key is attached to. */
  constructor(contents: Contents) {
    this.#contents = contents;
  }

  /** Attaches a key. Returns the error if the lease is missing or not the caller's, and "full" if it has no room. */
  attach(node: LeaseContext, { id, ttlMs }: LeaseTarget, register: string): ServiceError | "full" | undefined {
    if (ttlMs !== undefined) return void this.#changed.set(id, { lease: { ttlMs, registers: [register] } });
    const current = this.#contents.get(leasePrefix + id);
    if (current === undefined) return noSuchLease(id);
    const before = this.#changed.get(id)?.lease ?? leaseIn(current);
    try {
      checkAttach(node, "put", id, before, register);
    } catch (error) {
      if (error instanceof ServiceError) return error;
      throw error;
    }
    const lease = withRegister(before, register);
    if (lease.registers.length > registersMax) return "full";
    if (lease !== before) this.#changed.set(id, { lease, amends: current });
    return undefined;
  }

  /** Adds the changed leases to `writes`. A put restarts the key's own TTL, but never that of a shared lease. */
  addTo(writes: Map<string, Uint8Array | undefined>): void {
    for (const [id, { lease, amends }] of this.#changed) {
      writes.set(leasePrefix + id, amends === undefined ? encoded(lease) : amended(amends, lease));
    }
  }
}

export function leaseFull(id: string): ServiceError {
  const detail = `lease ${id} can have at most ${registersMax} keys; use another lease`;
  return new ServiceError("INVALID_ARGUMENT", detail, { field: "lease", limit: String(registersMax) });
}

/** If a lease has no room for `wanted` more keys, drops those that were deleted or overwritten since they were attached. */
export async function pruneLease(node: LeaseContext, id: string, wanted: number, deadline: number): Promise<void> {
  const register = leasePrefix + id;
  const current = await node.replica().read(register, deadline);
  if (current === undefined) return;
  const { registers } = leaseIn(current);
  if (registers.length + wanted <= registersMax) return;
  const isOthers = (key: Current | undefined): boolean => key?.tag !== id;
  const attached = new Set(await attachedAmong(node, id, registers, deadline));
  const others = registers.filter((each) => !attached.has(each));
  if (others.length === 0) return;
  const prune = (contents: Contents): Resolution<undefined> => {
    const lease = contents.get(register);
    if (lease === undefined) return { writes: new Map(), output: undefined };
    const gone = new Set(others.filter((each) => isOthers(contents.get(each))));
    const left = leaseIn(lease).registers.filter((each) => !gone.has(each));
    return { writes: new Map([[register, amended(lease, { ...leaseIn(lease), registers: left })]]), output: undefined };
  };
  await node.replica().transact([register, ...others], prune, deadline);
}
