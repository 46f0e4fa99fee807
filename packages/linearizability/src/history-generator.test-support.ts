import { createRandom } from "@quorate/primitives";
import type { Operation } from "./operation.ts";

/** A deterministic source of random integers. */
export interface RandomSource {
  /** Returns an integer in [0, bound). */
  readonly below: (bound: number) => number;
}

/** A generator of random integers. */
export function seededRandom(seed: number): RandomSource {
  const random = createRandom(seed);
  return { below: (bound) => Math.floor(random() * bound) };
}

/** Returns the item at `index` modulo the length. */
export function itemAtModulo<Item>(items: readonly Item[], index: number): Item {
  const item = items[index % items.length];
  if (item === undefined) throw new Error("there is nothing to pick from");
  return item;
}

/** A sequential reference implementation of an object. */
export interface ReferenceObject<Input, Output> {
  readonly chooseInput: (random: RandomSource, unique: number) => Input;
  /** Applies an operation in place and returns its output. */
  readonly apply: (input: Input) => Output;
}

/** The parameters of a generated history. */
export interface HistoryShape {
  readonly operations: number;
  readonly clients: number;
  readonly keys: number;
  readonly unknownPercent: number;
  readonly rejectedPercent: number;
}

/**
 * Generates a history that is linearizable by construction: reference objects apply each operation at a random time
 * between its call and its return. An unknown operation is applied late or never, and a rejected one is never applied.
 */
export function generateLinearizableHistory<Input, Output>(
  makeObject: () => ReferenceObject<Input, Output>,
  shape: HistoryShape,
  random: RandomSource,
): Operation<Input, Output>[] {
  const objects = Array.from({ length: shape.keys }, makeObject);
  const freeAt = Array.from({ length: shape.clients }, () => 0);
  const planned = Array.from({ length: shape.operations }, (_, unique) => {
    const client = random.below(shape.clients);
    const key = random.below(shape.keys);
    const input = itemAtModulo(objects, key).chooseInput(random, unique + 1);
    const call = itemAtModulo(freeAt, client) + random.below(15);
    const chance = random.below(100);
    const isUnknown = chance < shape.unknownPercent;
    const isRejected = !isUnknown && chance < shape.unknownPercent + shape.rejectedPercent;
    const taken = call + random.below(30) + (isUnknown ? random.below(300) : 0);
    const end = isUnknown ? call + random.below(60) : taken + random.below(30);
    freeAt[client] = end + 1;
    const isTaken = !isRejected && !(isUnknown && random.below(2) === 0);
    return { client: `c${client}`, key, input, call, taken, end, isUnknown, isTaken };
  });
  return planned
    .toSorted((a, b) => a.taken - b.taken)
    .map(({ client, key, input, call, end, isUnknown, isTaken }) => {
      const output = isTaken ? itemAtModulo(objects, key).apply(input) : undefined;
      const of = { client, key: `k${key}`, input, call, return: end };
      if (isUnknown) return { ...of, outcome: "unknown" as const };
      if (output === undefined) return { ...of, outcome: "not-applied" as const };
      return { ...of, output, outcome: "applied" as const };
    })
    .toSorted((a, b) => a.call - b.call);
}
