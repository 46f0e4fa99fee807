// oxlint-disable unicorn/no-thenable -- `then` is a field of the transaction document.
import type { Random } from "../chaos/random.ts";
import { valueBytesMax } from "./model.ts";
import type { Expiry, Request } from "./request.ts";

/** The length of the prefix with which the runner replaces `$`. */
const prefixLength = 37;

const lease = "$lease";

/** Returns a size from `least` to `most`. It is the maximum half of the time, and otherwise log-uniform. */
function randomSize(random: Random, least: number, most: number): number {
  return random.chance(0.5) ? most : Math.min(most, least - 1 + Math.floor((most - least + 2) ** random.nextFloat()));
}

/**
 * Returns a case-local name of up to `bytesMax` bytes that cannot be mistaken for `$lease` or a revision placeholder.
 */
function randomName(random: Random, start: string, bytesMax: number): string {
  return `$${start}-`.padEnd(randomSize(random, 1, bytesMax - prefixLength + 1), "k");
}

function randomPut(random: Random, start: string, expiry: Expiry) {
  return { key: randomName(random, start, 1_024), value: "v".repeat(randomSize(random, 0, valueBytesMax)), ...expiry };
}

function randomExpiry(random: Random): Expiry {
  return random.pick([{}, { lease }, { ttlMs: randomSize(random, 600_000, 24 * 3_600_000) }]);
}

function randomTransaction(random: Random, start: string, expiry: () => Expiry): Request {
  const randomArray = <Item>(item: (index: number) => Item): Item[] =>
    Array.from({ length: randomSize(random, 1, 128) }, (_, index) => item(index));
  return {
    kind: "txn",
    compare: randomArray((index) => ({ key: randomName(random, `c${index}`, 1_024), absent: true })),
    then: randomArray((index) => ({ put: randomPut(random, `${start}${index}`, expiry()) })),
    else: randomArray((index) => ({ get: { key: randomName(random, `g${index}`, 1_024) } })),
    idempotencyKey: randomName(random, start, 255),
  };
}

/**
 * Returns the requests of cases with random sizes and counts, up to the documented limits. Every seed gives the same
 * kinds of requests.
 */
export function randomRequests(random: Random): readonly (readonly Request[])[] {
  const singleKeyCase = (): readonly Request[] => {
    const write = {
      kind: "put",
      ...randomPut(random, "p", randomExpiry(random)),
      idempotencyKey: randomName(random, "i", 255),
    } as const;
    return [write, write, { kind: "get", key: write.key }];
  };
  const instanceCase = (): readonly Request[] => {
    const subject = { machine: "counter", id: randomName(random, "m", 1_024) };
    return [
      { kind: "execute", ...subject, transition: "add", input: 1 },
      { kind: "readState", ...subject },
    ];
  };
  const listCase = (): readonly Request[] => [
    randomTransaction(random, "t", () => randomExpiry(random)),
    { kind: "list", prefix: "$", snapshot: true },
  ];
  const leaseCase = (): readonly Request[] => [
    ...["t", "u"].map((start) => randomTransaction(random, start, () => ({ lease }))),
    { kind: "showLease", lease },
    { kind: "revokeLease", lease },
  ];
  return [singleKeyCase, listCase, instanceCase, singleKeyCase, leaseCase].map((draw) => draw());
}
