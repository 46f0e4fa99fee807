// oxlint-disable unicorn/no-thenable -- `then` is a field of the transaction document.
import type { Random } from "../chaos/random.ts";
import { valueBytesMax } from "./model.ts";
import type { Expiry, Request } from "./request.ts";

/** The length of the prefix with which the runner replaces `$`. */
const prefixLength = 37;

const lease = "$lease";

/** Returns a size from `least` to `most`. It is the maximum half of the time, and otherwise log-uniform. */
function size(random: Random, least: number, most: number): number {
  return random.chance(0.5) ? most : Math.min(most, least - 1 + Math.floor((most - least + 2) ** random.unit()));
}

/**
 * Returns a case-local name of up to `bytesMax` bytes that cannot be mistaken for `$lease` or a revision placeholder.
 */
function name(random: Random, start: string, bytesMax: number): string {
  return `$${start}-`.padEnd(size(random, 1, bytesMax - prefixLength + 1), "k");
}

function put(random: Random, start: string, expiry: Expiry) {
  return { key: name(random, start, 1_024), value: "v".repeat(size(random, 0, valueBytesMax)), ...expiry };
}

function anyExpiry(random: Random): Expiry {
  return random.pick([{}, { lease }, { ttlMs: size(random, 600_000, 24 * 3_600_000) }]);
}

function transaction(random: Random, start: string, expiry: () => Expiry): Request {
  const some = <Item>(item: (index: number) => Item): Item[] =>
    Array.from({ length: size(random, 1, 128) }, (_, index) => item(index));
  return {
    kind: "txn",
    compare: some((index) => ({ key: name(random, `c${index}`, 1_024), absent: true })),
    then: some((index) => ({ put: put(random, `${start}${index}`, expiry()) })),
    else: some((index) => ({ get: { key: name(random, `g${index}`, 1_024) } })),
    idempotencyKey: name(random, start, 255),
  };
}

/**
 * Returns the requests of cases with random sizes and counts, up to the documented limits. Every seed gives the same
 * kinds of requests.
 */
export function drawnRequests(random: Random): readonly (readonly Request[])[] {
  const single = (): readonly Request[] => {
    const write = {
      kind: "put",
      ...put(random, "p", anyExpiry(random)),
      idempotencyKey: name(random, "i", 255),
    } as const;
    return [write, write, { kind: "get", key: write.key }];
  };
  const instance = (): readonly Request[] => {
    const subject = { machine: "counter", id: name(random, "m", 1_024) };
    return [
      { kind: "execute", ...subject, transition: "add", input: 1 },
      { kind: "readState", ...subject },
    ];
  };
  const listed = (): readonly Request[] => [
    transaction(random, "t", () => anyExpiry(random)),
    { kind: "list", prefix: "$", snapshot: true },
  ];
  const leased = (): readonly Request[] => [
    ...["t", "u"].map((start) => transaction(random, start, () => ({ lease }))),
    { kind: "showLease", lease },
    { kind: "revokeLease", lease },
  ];
  return [single, listed, instance, single, leased].map((draw) => draw());
}
