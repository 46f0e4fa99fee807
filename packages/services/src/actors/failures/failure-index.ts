import type { Current } from "@quorate/replica";
import type { WorkKind } from "../../base/work-counters.ts";
import { ttlTag } from "../../kv/ttl.ts";
import type { LeaseExpiry } from "../../leases/expiry.ts";
import { decodeFailure, isExpiring, rejectedAlarmTtlMs } from "./content.ts";
import { parseFailureRegister } from "./failure-id.ts";

/** Counts the failures in the local store, which may lag behind the cluster, and starts the TTL of those that expire. */
export class FailureIndex {
  /** The current number of failures of each kind. */
  readonly counts: Record<WorkKind, number> = { alarm: 0, message: 0, effect: 0 };
  readonly #registers = new Set<string>();
  readonly #expiring = new Set<string>();
  readonly #alarmCounts = new Map<string, number>();
  readonly #expiry: Pick<LeaseExpiry, "stored">;

  constructor(expiry: Pick<LeaseExpiry, "stored">) {
    this.#expiry = expiry;
  }

  /** The number of failed alarms that will expire. */
  get expiring(): number {
    return this.#expiring.size;
  }

  /** Must be called when the local store writes the register of a failure. */
  stored(register: string, current: Current | undefined): void {
    const location = parseFailureRegister(register);
    if (location?.kind === "alarm") this.#updateExpiry(register, current);
    if (location === undefined || this.#registers.has(register) === (current !== undefined)) return;
    const delta = current === undefined ? -1 : 1;
    if (current === undefined) this.#registers.delete(register);
    else this.#registers.add(register);
    this.counts[location.kind] += delta;
    if (location.kind !== "alarm") return;
    const count = this.alarmsOf(location.instance) + delta;
    if (count === 0) this.#alarmCounts.delete(location.instance);
    else this.#alarmCounts.set(location.instance, count);
  }

  /** Whether the local store has this failure. */
  has(register: string): boolean {
    return this.#registers.has(register);
  }

  /** The number of failed alarms of the instance with this register. */
  alarmsOf(instance: string): number {
    return this.#alarmCounts.get(instance) ?? 0;
  }

  /** A failure expires like a key with a TTL: by the nodes' running time, and only if it is unchanged (R24). */
  #updateExpiry(register: string, current: Current | undefined): void {
    if (current !== undefined && isExpiring(decodeFailure(current.payload))) {
      this.#expiring.add(register);
      const { payload, revision, version } = current;
      this.#expiry.stored(register, { payload, revision, version, tag: ttlTag(rejectedAlarmTtlMs) });
    } else {
      this.#expiring.delete(register);
      this.#expiry.stored(register, undefined);
    }
  }
}
