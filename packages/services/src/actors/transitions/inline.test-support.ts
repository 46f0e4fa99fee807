import type { AnyMachine } from "@quorate/machine";
import { inlineChange, inlineMachines } from "./inline.ts";
import type { Machines } from "./hosted-machine.ts";

/**
 * Returns machines that run in the test process, but whose transitions can be forwarded like those of machines loaded
 * from files.
 */
export function forwardableMachines(definitions: readonly AnyMachine[]): Machines {
  const forwardable = definitions.map((machine) => {
    const hosted = inlineMachines([machine]).get(machine.name);
    if (hosted === undefined) throw new Error("a machine is known by its name");
    const forwardedChange: typeof hosted.forwardedChange = (id, step, host) => inlineChange(machine, step, id, host);
    return [machine.name, { ...hosted, mayTravel: () => true, forwardedChange }] as const;
  });
  return new Map(forwardable);
}
