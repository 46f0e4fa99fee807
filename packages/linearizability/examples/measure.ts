import {
  type CompareAndSetInput,
  checkHistory,
  compareAndSetRegisterModel,
  type Operation,
} from "@quorate/linearizability";

// Measures how long it takes to check a million operations on a thousand registers: `node examples/measure.ts
// [operations] [keys]`.

const operationsMax = Number(process.argv[2] ?? 1_000_000);
const keysMax = Number(process.argv[3] ?? 1000);
const clientsPerKey = 8;
const unknownShare = 0.005;

type Input = CompareAndSetInput<number>;
type Output = number | boolean | null;

/** The state of a linear congruential generator. It is fixed so that every run checks the same history. */
let seed = 20_261_123;
function randomInt(below: number): number {
  seed = (Math.imul(seed, 1_664_525) + 1_013_904_223) >>> 0;
  return Math.floor((seed / 2 ** 32) * below);
}

/**
 * Generates a linearizable history: clients are always busy, and each operation takes effect at a random time before it
 * returns.
 */
function generateHistory(key: string, count: number): Operation<Input, Output>[] {
  const history: Operation<Input, Output>[] = [];
  const free = Array.from({ length: clientsPerKey }, () => 0);
  const planned = Array.from({ length: count }, (_, index) => {
    const client = index % clientsPerKey;
    const call = (free[client] ?? 0) + randomInt(20);
    const taken = call + 1 + randomInt(50);
    const returned = taken + 1 + randomInt(50);
    free[client] = returned + 1;
    return { client: `${key}/${client}`, call, taken, returned };
  });
  let value = 0;
  for (const { client, call, taken, returned } of planned.toSorted((a, b) => a.taken - b.taken)) {
    const expected = randomInt(4) === 0 ? randomInt(1000) : value;
    const input: Input = [
      { kind: "read" } as const,
      { kind: "write", value: taken } as const,
      { kind: "compare-and-set", expected, value: taken } as const,
    ][randomInt(3)] ?? { kind: "read" };
    const before = value;
    if (input.kind === "write" || (input.kind === "compare-and-set" && before === expected)) value = taken;
    if (randomInt(1 / unknownShare) === 0) {
      history.push({ client, key, input, call, outcome: "unknown" });
      continue;
    }
    const output = input.kind === "read" ? before : input.kind === "write" ? null : before === expected;
    history.push({ client, key, input, output, call, return: returned, outcome: "applied" });
  }
  return history;
}

const history = Array.from({ length: keysMax }, (_, key) =>
  generateHistory(`key-${key}`, Math.floor(operationsMax / keysMax)),
).flat();
const startedAtMs = performance.now();
const verdict = checkHistory(compareAndSetRegisterModel<number>(0), history, { statesMax: 10_000_000 });
const seconds = ((performance.now() - startedAtMs) / 1000).toFixed(2);
const unknown = history.filter(({ outcome }) => outcome === "unknown").length;
const megabytes = Math.round(process.memoryUsage.rss() / 2 ** 20);
process.stdout.write(
  `${verdict.kind}: ${history.length} operations on ${keysMax} keys, ${clientsPerKey} clients each, ` +
    `${unknown} unknown, ${seconds} s, ${megabytes} MiB\n`,
);
process.stdout.write(verdict.kind === "linearizable" ? `${verdict.steps} steps\n` : `${JSON.stringify(verdict)}\n`);
process.exitCode = verdict.kind === "linearizable" ? 0 : 1;
