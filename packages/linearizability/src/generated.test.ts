import { describe, expect, it } from "vitest";
import { checkHistory } from "./check.ts";
import type { Model } from "./model.ts";
import { compareAndSetRegisterModel } from "./models/compare-and-set-register.ts";
import { counterModel } from "./models/counter.ts";
import { machineModel } from "./models/machine.ts";
import type { Operation } from "./operation.ts";
import {
  injectDuplicateAppend,
  injectLostUpdate,
  injectUnwrittenRead,
  injectFutureRead,
  injectDuplicateTotal,
  injectStaleRead,
  injectDoubleCompareAndSet,
} from "./inject-violation.test-support.ts";
import {
  type RandomSource,
  seededRandom,
  itemAtModulo,
  type ReferenceObject,
  generateLinearizableHistory,
  type HistoryShape,
} from "./history-generator.test-support.ts";
import { list, createCounter, createList, createRegister } from "./reference-objects.test-support.ts";

// SEED replays a run; history i of a run has the seed SEED + i.
const firstSeed = Number(process.env["SEED"]);
console.info(`generated histories: SEED=${firstSeed}`);
const statesMax = 1_000_000;
const historiesPerTest = 10_000;

type ViolationInjector<Input, Output> = (
  history: readonly Operation<Input, Output>[],
  random: RandomSource,
) => readonly Operation<Input, Output>[];

/** Each order of unknown appends yields a different list, so their number is limited to keep the search short. */
interface Bounds {
  readonly operationsMax: number;
  readonly unknownPercentMax: number;
}

/** Returns functions that generate and check a history of one model, with and without an injected violation. */
function createCheckers<State, Input, Output>(
  model: Model<State, Input, Output>,
  real: () => ReferenceObject<Input, Output>,
  injectors: readonly ViolationInjector<Input, Output>[],
  bounds: Bounds,
): { readonly good: (seed: number) => string; readonly planted: readonly ((seed: number) => string)[] } {
  const generate = (random: RandomSource): Operation<Input, Output>[] =>
    generateLinearizableHistory(real, randomShape(random, bounds), random);
  const verdictOf = (history: readonly Operation<Input, Output>[]): string => {
    const verdict = checkHistory(model, history, { statesMax });
    if (verdict.kind !== "violation") return verdict.kind;
    const alone = checkHistory(model, verdict.part, { statesMax }).kind;
    // The violation is injected on k0. All other keys are linearizable.
    return alone === "violation" ? `violation on ${verdict.key}` : `violation of which the part alone is ${alone}`;
  };
  return {
    good: (seed) => verdictOf(generate(seededRandom(seed))),
    planted: injectors.map((plant) => (seed) => {
      const random = seededRandom(seed);
      return verdictOf(plant(generate(random), random));
    }),
  };
}

function randomShape(random: RandomSource, { operationsMax, unknownPercentMax }: Bounds): HistoryShape {
  return {
    operations: 4 + random.below(operationsMax - 3),
    clients: 2 + random.below(5),
    keys: 1 + random.below(3),
    unknownPercent: random.below(1 + unknownPercentMax),
    rejectedPercent: random.below(2) * 10,
  };
}

const kinds = [
  createCheckers(
    compareAndSetRegisterModel<number>(0),
    createRegister,
    [injectUnwrittenRead, injectStaleRead, injectFutureRead, injectDoubleCompareAndSet],
    {
      operationsMax: 32,
      unknownPercentMax: 20,
    },
  ),
  createCheckers(counterModel(), createCounter, [injectDuplicateTotal, injectLostUpdate], {
    operationsMax: 32,
    unknownPercentMax: 20,
  }),
  createCheckers(machineModel(list, { readOnly: ["read"] }), createList, [injectDuplicateAppend], {
    operationsMax: 18,
    unknownPercentMax: 8,
  }),
];

describe(`checkHistory on generated histories (SEED=${firstSeed})`, () => {
  it("accepts 10,000 histories produced by sequential reference objects", () => {
    for (let index = 0; index < historiesPerTest; index++) {
      const seed = firstSeed + index;
      expect(itemAtModulo(kinds, index).good(seed), `SEED=${seed}, kind ${index % kinds.length}`).toBe("linearizable");
    }
  });

  it("rejects 10,000 histories that each contain one injected violation", () => {
    const injectors = kinds.flatMap(({ planted }) => planted);
    for (let index = 0; index < historiesPerTest; index++) {
      const seed = firstSeed + index;
      const plant = index % injectors.length;
      expect(itemAtModulo(injectors, plant)(seed), `SEED=${seed}, plant ${plant}`).toBe("violation on k0");
    }
  });
});
