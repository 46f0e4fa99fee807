import type { Random } from "../../chaos/random.ts";

// Requests are in the form that both the JSON API and the gRPC client accept: base64 for bytes, and numbers for enums.

export const base64 = (text: string): string => Buffer.from(text, "latin1").toString("base64");
export const zeroByte: string = base64("\0");
export const allKeys: { key: string; range_end: string } = { key: zeroByte, range_end: zeroByte };
const [int64Min, int64Max] = [String(-(2n ** 63n)), String(2n ** 63n - 1n)];

/** The order of ties in etcd's sort is arbitrary beyond twelve keys. */
const keys = ["\0", "a", "a\0", "a/1", "a/2", "a0", "b", "\x7f", "\x80", "\xc3\xa9", "\xff", "\xff\xff"].map(base64);
const values = ["", "\0", "1", "10", "2", "\xfe", "x".repeat(300)].map(base64);
const leaseIds = ["1", "-1", "4294967296", "9007199254740993", int64Min, int64Max];

/** Draws requests, most of them valid. */
export class Requests {
  /** The current revision. */
  revision = 1;
  readonly #random: Random;

  constructor(random: Random) {
    this.#random = random;
  }

  leaseId(): string {
    return this.#random.chance(0.03) ? "0" : this.#random.pick(leaseIds);
  }

  nearRevision(): number | string {
    if (this.#random.chance(0.06)) return this.#random.pick([0, 1, -1, -2, int64Min, int64Max]);
    return this.revision + 1 - this.#random.below(this.#random.pick([4, 15, 60]));
  }

  /** No lease lives short enough to expire during a run. */
  grant(): object {
    return {
      ID: this.#random.pick(leaseIds),
      TTL: this.#random.pick([86_400, 100_000, 100_000, 9_000_000_000, 9_000_000_001, int64Max]),
    };
  }

  range(): object {
    const filters = ["min_mod_revision", "max_mod_revision", "min_create_revision", "max_create_revision"];
    return {
      ...this.#interval(0.8),
      ...Object.fromEntries(filters.filter(() => this.#random.chance(0.1)).map((name) => [name, this.nearRevision()])),
      limit: this.#random.pick([0, 0, 0, 1, 2, 3, 5, -1, int64Max]),
      revision: this.#random.chance(0.3) ? this.nearRevision() : 0,
      sort_order: this.#random.below(3),
      sort_target: this.#random.below(5),
      serializable: this.#random.chance(0.3),
      keys_only: this.#random.chance(0.2),
      count_only: this.#random.chance(0.1),
    };
  }

  put(mayIgnore = true): object {
    const [ignore_value, ignore_lease] = [mayIgnore && this.#random.chance(0.1), mayIgnore && this.#random.chance(0.1)];
    return {
      key: this.#key(),
      value: ignore_value && this.#random.chance(0.9) ? "" : this.#random.pick(values),
      lease: this.#random.chance(ignore_lease ? 0.1 : 0.3) ? this.leaseId() : 0,
      prev_kv: this.#random.chance(0.5),
      ignore_value,
      ignore_lease,
    };
  }

  deleteRange(mayBeUnbounded = true): object {
    const { key, range_end } = this.#interval(0.3);
    return {
      key,
      range_end: range_end === zeroByte && !mayBeUnbounded ? "" : range_end,
      prev_kv: this.#random.chance(0.5),
    };
  }

  /** An unbounded delete is never combined with a put that needs its key to exist, which etcd does not check for. */
  txn(depth = 0, mayIgnore: boolean = this.#random.chance(0.5)): object {
    const op = (): object => {
      if (this.#random.chance(0.003)) return {};
      if (depth < 3 && this.#random.chance(0.2)) return { request_txn: this.txn(depth + 1, mayIgnore) };
      if (this.#random.chance(0.4)) return { request_range: this.range() };
      return this.#random.chance(0.7)
        ? { request_put: this.put(mayIgnore) }
        : { request_delete_range: this.deleteRange(!mayIgnore) };
    };
    const list = (bound: number, item: () => object): object[] =>
      Array.from({ length: this.#random.below(bound) }, item);
    const nearLimit = () => Array.from({ length: 125 + this.#random.below(6) }, () => ({ key: zeroByte }));
    const compare = this.#random.chance(0.02) ? nearLimit() : list(3, () => this.#compare());
    return { compare, success: list(5, op), failure: list(4, op) };
  }

  watch(): { start_revision: number; [field: string]: unknown } {
    return {
      ...this.#interval(0.7),
      start_revision: this.#random.chance(0.5)
        ? 0
        : Math.max(0, this.revision + 3 - this.#random.below(this.#random.pick([8, 80]))),
      filters: [0, 1, 7].filter(() => this.#random.chance(0.15)),
      prev_kv: this.#random.chance(0.5),
      watch_id: this.#random.chance(0.3) ? this.#random.pick([1, 2, 5, int64Max]) : 0,
      fragment: this.#random.chance(0.2),
    };
  }

  permission(): { permType: number; key: string; range_end?: string } {
    return { permType: this.#random.pick([0, 0, 1, 1, 2, 2, 2, 7]), ...this.#interval(0.7) };
  }

  #key(): string {
    return this.#random.chance(0.01) ? "" : this.#random.pick(keys);
  }

  /** An empty end is omitted, as proto3 prescribes. If it is encoded, etcd's reads mistake it for an unbounded one. */
  #interval(rangeProbability: number): { key: string; range_end?: string } {
    const key = this.#key();
    if (!this.#random.chance(rangeProbability)) return { key };
    return {
      key: this.#random.chance(0.3) ? zeroByte : key,
      range_end: this.#random.chance(0.4) ? zeroByte : this.#random.pick(keys),
    };
  }

  #compare(): object {
    const operands = [
      { version: this.#random.below(4) },
      { create_revision: this.nearRevision() },
      { mod_revision: this.nearRevision() },
      { value: this.#random.pick(values) },
      { lease: this.leaseId() },
    ];
    const [target, result] = [
      this.#random.chance(0.02) ? 9 : this.#random.below(5),
      this.#random.chance(0.02) ? 9 : this.#random.below(4),
    ];
    return {
      ...this.#interval(0.3),
      target,
      result,
      ...operands[this.#random.chance(0.1) ? this.#random.below(7) : target],
    };
  }
}
