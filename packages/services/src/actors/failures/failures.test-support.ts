import { type AnyMachine, defineMachine, reject } from "@quorate/machine";
import { z } from "zod";
import type { RequestContext } from "../../assembly/services.ts";
import { execute, readState } from "../instances/execute.ts";
import { readPendingWork } from "../instances/pending-work.ts";
import { type FailureQuery, listFailures } from "./list.ts";
import { discardFailure, retryFailure } from "./resolve.ts";

/** A machine whose state is a list of notes. It accepts the transition `gated` only after the note "open". */
export const job: AnyMachine = defineMachine({
  name: "job",
  initial: [] as unknown[],
  transitions: {
    /** Returns its input as the result. */
    do: {
      input: z.unknown(),
      apply: (state, result) => ({ state, ...(result as object) }),
    },
    note: { input: z.unknown(), apply: (state, note) => ({ state: [...state, note] }) },
    gated: {
      input: z.unknown(),
      apply: (state, note) => (state.includes("open") ? { state: [...state, note] } : reject("CLOSED")),
    },
    double: { apply: (state) => ({ state: [...state, ...state] }) },
    crash: {
      apply: () => {
        throw new Error("x".repeat(5_000));
      },
    },
  },
});

/** An alarm that is already due. */
export const dueAlarm = (transition: string, input?: unknown, at = 1): object => ({ at, transition, input });

/** The calls that the tests make on one node. */
export function createTestClient(node: RequestContext) {
  const newDeadline = (): number => node.clock.now() + 20_000;
  const listPage = (query: Partial<FailureQuery> = {}) =>
    listFailures(node, { machine: "", id: "", kind: "", after: "", limit: 0, ...query }, newDeadline());
  return {
    soon: newDeadline,
    page: listPage,
    run: (transition: string, input?: unknown, id = "a") =>
      execute(node, { machine: "job", id, transition, input }, newDeadline()),
    state: async (id = "a") => (await readState(node, "job", id, newDeadline())).state,
    pending: (id = "a") => readPendingWork(node, "job", id, newDeadline()),
    list: async (query: Partial<FailureQuery> = {}) => (await listPage(query)).entries,
    firstId: async () => (await listPage()).entries[0]?.failureId ?? "",
    retry: (failureId: string, takesOver = false) => retryFailure(node, failureId, newDeadline(), takesOver),
    discard: (failureId: string) => discardFailure(node, failureId, newDeadline()),
  };
}
