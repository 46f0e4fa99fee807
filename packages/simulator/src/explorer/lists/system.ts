import type { System } from "../system.ts";
import { type Flaw, type ListModel, comparison, singleScan } from "./lists.ts";
import {
  type Registers,
  type RegistersScope,
  committedState,
  expandRegisters,
  initialRegisters,
  majorityOf,
} from "./registers.ts";

export interface ListScope extends RegistersScope {
  readonly list: "comparison" | "single scan";
}

export interface ListState {
  readonly registers: Registers;
  readonly list: unknown;
  /** The committed states since the list was called. */
  readonly existed: readonly string[];
}

/** Builds the model of one list beside some writes. Its result must be a state that existed during its call (L1 to L5). */
export function listSystem(scope: ListScope, flaw?: Flaw): System<ListState> {
  const model = (scope.list === "comparison" ? comparison : singleScan)(majorityOf(scope), flaw) as ListModel<unknown>;
  const withHistory = (registers: Registers, list: unknown, existed: readonly string[]): ListState => {
    const now = committedState(scope, registers);
    return { registers, list, existed: model.isCalled(list) && !existed.includes(now) ? [...existed, now] : existed };
  };
  return {
    initial: [{ registers: initialRegisters(scope), list: model.initial, existed: [] }],
    expand({ registers, list, existed }, emit) {
      if (model.resultOf(list, registers) !== undefined) return;
      model.expand(list, registers, (next, label) => emit(withHistory(registers, next, existed), label));
      expandRegisters(scope, registers, (next, label, accept) =>
        emit(withHistory(next, accept ? model.onAccept(list, accept, next) : list, existed), label),
      );
    },
    key: ({ registers: { proposals, ...rest }, list, existed }) =>
      JSON.stringify([proposals.map(Object.values), Object.values(rest), list, existed]),
    invariant({ registers, list, existed }) {
      const result = model.resultOf(list, registers)?.join();
      if (result === undefined || existed.includes(result)) return undefined;
      return `the list returns (${result}), but only (${existed.join(") and (")}) existed`;
    },
  };
}
