import { defineMachine, message } from "@quorate/machine";
import { z } from "zod";
import * as first from "../../../examples/shop/src/shop.ts";

// The shop's next version: prices have a currency, which a message carries to the order and an effect to the worker.

const count = z.number().int().positive();
const inDollars = (value: object) => ({ currency: "USD", ...value });

export const article = defineMachine({
  name: "article",
  version: 2,
  initial: { ...first.article.initial, currency: "USD" },
  migrate: (state) => ({ currency: "USD", ...state }),
  transitions: {
    supply: {
      input: z.object({ count, priceCents: count, currency: z.string() }),
      apply: (state, { count, ...price }) => ({ state: { ...price, stock: state.stock + count } }),
    },
    reserve: {
      internal: true,
      input: first.article.transitions.reserve.input,
      apply: (state, { order, count }) => ({
        state: { ...state, stock: state.stock - count },
        send: [message("order", order, "reserved", { totalCents: count * state.priceCents, currency: state.currency })],
      }),
    },
  },
});

const { place, reserved, pay, charged, declined, expire } = first.order.transitions;

export const order = defineMachine({
  name: "order",
  version: 2,
  initial: { ...first.order.initial, currency: "USD" },
  migrate: (state) => ({ currency: "USD", ...state }),
  migrateEffectInput: { charge: inDollars },
  transitions: {
    ...({ place, charged, declined, expire } as object),
    reserved: {
      internal: true,
      input: z.object({ totalCents: z.number(), currency: z.string() }),
      migrateInput: inDollars,
      apply: (state, input, context) => {
        const step = reserved.apply(state, input, context);
        return { ...step, state: { ...step.state, currency: input.currency }, alarms: step.alarms as never };
      },
    },
    pay: {
      input: pay.input,
      apply: ({ currency, ...state }, input) => {
        const step = pay.apply(state, input);
        const charge = { ...step.effects.charge, input: { ...step.effects.charge.input, currency } };
        return { ...step, state: { ...step.state, currency }, effects: { charge } as never };
      },
    },
  },
});
