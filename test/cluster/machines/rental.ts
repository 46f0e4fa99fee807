import { effectOf, fromXState } from "@quorate/xstate";
import { assign, fromPromise, sendParent, setup } from "xstate";

/**
 * A log of the promise actors and actions that ran in this process. It stays empty on nodes, because only workers run
 * them.
 */
export const journal: string[] = [];
/** The effect ids with which each rider was charged. */
export const charges: { readonly rider: string; readonly effectId: string | undefined }[] = [];

const lock = setup({ actors: { release: fromPromise(async () => "released") } }).createMachine({
  id: "lock",
  initial: "releasing",
  states: {
    releasing: { invoke: { src: "release", onDone: "open" } },
    open: { entry: sendParent({ type: "UNLOCKED" }), after: { 300: "locked" } },
    locked: { type: "final" },
  },
  output: { minutes: 12 },
});

const rental = setup({
  types: {
    input: {} as { readonly rider: string },
    context: {} as { readonly rider: string; readonly minutes: number; readonly error?: unknown },
    events: {} as { readonly type: "UNLOCKED" } | { readonly type: "WAIVE" },
  },
  actors: {
    lock,
    charge: fromPromise<void, { readonly rider: string }>(async ({ input: { rider }, self }) => {
      charges.push({ rider, effectId: effectOf(self)?.effectId });
      if (rider === "broke") throw Object.assign(new RangeError("card declined"), { code: 402 });
    }),
  },
  actions: { note: ({ context }, what: string) => void journal.push(`${context.rider} ${what}`) },
}).createMachine({
  id: "rental",
  context: ({ input }) => ({ rider: input.rider, minutes: 0 }),
  initial: "riding",
  states: {
    riding: {
      invoke: { src: "lock", onDone: { target: "paying", actions: assign(({ event }) => event.output as object) } },
      on: { UNLOCKED: { actions: { type: "note", params: "unlocked" } } },
    },
    paying: {
      entry: ({ context }) => void journal.push(`${context.rider} rode ${context.minutes} minutes`),
      invoke: {
        src: "charge",
        input: ({ context }) => ({ rider: context.rider }),
        onDone: "closed",
        onError: { target: "unpaid", actions: assign({ error: ({ event }) => event.error }) },
      },
      on: { WAIVE: "closed" },
    },
    unpaid: {},
    closed: { type: "final", entry: { type: "note", params: "closed" } },
  },
});

export const rentalMachine = fromXState(rental);
