import { createRandom } from "@quorate/primitives";
import type { Register } from "@quorate/synod";
import type { AcceptorStore, StoreBatch } from "../api/ports.ts";
import { expect, listAllPages, acceptedRegister, sampleKeys, sortedKeys } from "./store-samples.ts";

const steps = 120;
const keys: readonly string[] = sampleKeys(40);

interface Model {
  readonly registers: Map<string, Register>;
  sequence: number;
  counter: number;
}

/**
 * Applies the same random steps to a store and to a plain map, and compares their contents after each reopening. The
 * seed determines the steps.
 */
export async function checkAgainstModel(subject: { reopen(): Promise<AcceptorStore> }, seed: number): Promise<void> {
  const random = createRandom(seed);
  const below = (limit: number): number => Math.floor(random() * limit);
  const model: Model = { registers: new Map(), sequence: 0, counter: 0 };
  let store = await subject.reopen();
  await store.open();
  await store.erase();
  for (let step = 0; step < steps; step++) {
    const kind = below(20);
    if (kind === 0) {
      await store.close();
      store = await subject.reopen();
      const { sequence, counter, registers } = await store.open();
      expect({ sequence, counter, registers }, `seed ${seed}, step ${step}, head`).toEqual(headOf(model));
      await expectContent(store, model, `seed ${seed}, step ${step}`);
    } else if (kind === 1 && below(3) === 0) {
      await store.erase();
      model.registers.clear();
      model.sequence = 0;
      model.counter = 0;
    } else {
      const batch = randomBatch(model, below);
      expect(await store.write(batch), `seed ${seed}, step ${step}, sequence`).toEqual(model.sequence);
    }
  }
  await expectContent(store, model, `seed ${seed}, at the end`);
  await store.close();
}

function headOf({ registers, sequence, counter }: Model): object {
  return { sequence, counter, registers: registers.size };
}

async function expectContent(store: AcceptorStore, { registers }: Model, label: string): Promise<void> {
  expect(await store.get(keys), `${label}, get`).toEqual(keys.map((key) => registers.get(key)));
  const wanted = sortedKeys([...registers.keys()]).map((key) => [key, registers.get(key)]);
  const entries = await listAllPages(store, 7, 1000, keys.length + 1);
  expect(entries, `${label}, list`).toEqual(wanted);
}

/** Generates a random batch and applies it to the model. */
function randomBatch(model: Model, below: (limit: number) => number): StoreBatch {
  const start = below(keys.length);
  const registers = keys.slice(start, start + below(8)).map((key) => {
    const isRemoved = below(3) === 0;
    return [key, isRemoved ? undefined : acceptedRegister(below(1000) + 1, `${below(2 ** 30)}`)] as const;
  });
  for (const [key, register] of registers) {
    if (register === undefined) model.registers.delete(key);
    else model.registers.set(key, register);
  }
  model.sequence++;
  model.counter += below(5);
  return { registers, meta: [], counter: model.counter, registersTotal: model.registers.size };
}
