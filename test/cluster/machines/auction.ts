import { defineMachine } from "@quorate/machine";
import { type Message, fromXState, instanceIdOf, message, now, sendMessage } from "@quorate/xstate";
import { assign, createMachine, setup } from "xstate";
import { z } from "zod";

const confirm = (id: string, lot: number): Message => message(auction, id, "send", { type: "LISTED", lot });

/** Numbers the auctions, and counts those that have closed. */
export const catalog = defineMachine({
  name: "catalog",
  initial: { listed: 0, closed: 0 },
  transitions: {
    list: {
      internal: true,
      input: z.string(),
      apply: (state, id) => ({ state: { ...state, listed: state.listed + 1 }, send: [confirm(id, state.listed + 1)] }),
    },
    close: { internal: true, apply: (state) => ({ state: { ...state, closed: state.closed + 1 } }) },
  },
});

const clerk = createMachine({ entry: sendMessage(({ self }) => message(catalog, "all", "list", instanceIdOf(self))) });

const chart = setup({
  types: {
    input: {} as { closesAt: number },
    context: {} as { closesAt: number; lot?: number; lateMs?: number },
    events: {} as { type: "LISTED"; lot: number },
  },
  actors: { clerk },
  actions: { announce: () => undefined },
  delays: { closing: ({ context }) => context.closesAt - now() },
}).createMachine({
  id: "auction",
  context: ({ input }) => ({ closesAt: input.closesAt }),
  initial: "listing",
  states: {
    listing: {
      invoke: { src: "clerk" },
      on: { LISTED: { target: "open", actions: assign({ lot: ({ event }) => event.lot }) } },
    },
    open: { after: { closing: { guard: ({ context }) => now() >= context.closesAt, target: "closed" } } },
    closed: {
      type: "final",
      entry: [
        assign({ lateMs: ({ context }) => now() - context.closesAt }),
        sendMessage(() => message(catalog, "all", "close")),
        "announce",
      ],
    },
  },
});

/** Gets a lot number from the catalog, closes at a given time, and is deleted once that has been announced. */
export const auction = fromXState(chart, { deleteWhenDone: { afterMs: 10 } });
