import { type InstanceContext, type Message, defineMachine, effectError, message, reject } from "@quorate/machine";
import { z } from "zod";

// A shop whose machines record every message and effect result that they apply. Unlike an application, they never
// ignore a duplicate, so that `audit.ts` can see it.

/** The stock of every article before the first order. */
export const initialStock = 1_000;

/**
 * The scenarios that an order can follow. The last three always cause a failure that an operator must retry, and
 * `bounced` sometimes does.
 */
export const fates = [
  "paid",
  "flaky",
  "declined",
  "expired",
  "soldOut",
  "bounced",
  "held",
  "reviewed",
  "reminded",
] as const;

/** The kinds of pending work. */
export const workKinds = ["message", "alarm", "effect"] as const;

const placement = z.object({
  sku: z.string(),
  count: z.number(),
  /** A `late` order always expires, whereas an `expired` one races with its charge. */
  fate: z.enum([...fates, "late"]),
  isDeleted: z.boolean(),
  /** Until `allow` is called, the order reserves nothing and always has pending work of this kind. */
  waitsWith: z.enum(workKinds).optional(),
});
export type Placement = z.infer<typeof placement>;

/** Every message except `review` carries its number among those from its sender to its receiver, starting at 1. */
const numbered = z.object({ from: z.string(), number: z.number(), count: z.number() });
export type Numbered = z.infer<typeof numbered>;

const orderState = z.object({
  status: z.enum(["new", "placed", "reserved", "paid", "declined", "expired", "soldOut"]),
  placement: placement.nullable(),
  /** The units that the order has received from its article and not passed on. */
  held: z.number(),
  sent: z.number(),
  received: z.array(z.number()),
  /** The effect results, with the id from the context and the id that the handler returned. */
  results: z.array(z.object({ name: z.string(), id: z.string(), returned: z.string().nullable() })),
  reminders: z.number(),
  isAllowed: z.boolean(),
  isClosed: z.boolean(),
});
export type Order = z.infer<typeof orderState>;

/** What an article knows about one order. `archived` is the last state of an order that deleted itself. */
export interface OrderAccount {
  sent: number;
  received: number[];
  reviews: number;
  isAllowed?: true;
  archived?: Order;
}

export interface Article {
  stock: number;
  sold: number;
  orders: Record<string, OrderAccount>;
}

const newArticle: Article = { stock: initialStock, sold: 0, orders: {} };
const newOrder: Order = {
  status: "new",
  placement: null,
  held: 0,
  sent: 0,
  received: [],
  results: [],
  reminders: 0,
  isAllowed: false,
  isClosed: false,
};

function orderAccountOf(state: Article, id: string): OrderAccount {
  return (state.orders[id] ??= { sent: 0, received: [], reviews: 0 });
}

function recordReceived(state: Article, { from, number }: Numbered): Article {
  orderAccountOf(state, from).received.push(number);
  return state;
}

function messageToOrder(
  state: Article,
  sku: string,
  id: string,
  name: "quote" | "reserved" | "soldOut",
  count = 0,
): Message {
  return message(order, id, name, { from: sku, number: ++orderAccountOf(state, id).sent, count });
}

export const article = defineMachine({
  name: "article",
  initial: newArticle,
  transitions: {
    reserve: {
      internal: true,
      input: numbered,
      apply(state, input, { id }) {
        const count = input.count <= state.stock ? input.count : 0;
        state.stock -= count;
        const send = [
          messageToOrder(state, id, input.from, "quote"),
          messageToOrder(state, id, input.from, count > 0 ? "reserved" : "soldOut", count),
        ];
        return { state: recordReceived(state, input), send };
      },
    },
    note: { internal: true, input: numbered, apply: (state, input) => ({ state: recordReceived(state, input) }) },
    sell: {
      internal: true,
      input: numbered,
      apply: (state, input) => ({ state: { ...recordReceived(state, input), sold: state.sold + input.count } }),
    },
    restock: {
      internal: true,
      input: numbered,
      apply: (state, input) => ({ state: { ...recordReceived(state, input), stock: state.stock + input.count } }),
    },
    archive: {
      internal: true,
      input: numbered.extend({ order: orderState }),
      apply(state, input) {
        orderAccountOf(state, input.from).archived = input.order;
        return { state: recordReceived(state, input) };
      },
    },
    review: {
      internal: true,
      input: z.string(),
      apply(state, from) {
        const customer = orderAccountOf(state, from);
        if (customer.isAllowed !== true) reject("NOT_ALLOWED");
        customer.reviews++;
        return { state };
      },
    },
    allow: {
      input: z.string(),
      apply(state, from) {
        orderAccountOf(state, from).isAllowed = true;
        return { state };
      },
    },
  },
});

const policy = { timeoutMs: 1_500, retry: { attempts: 4, delayMs: 20, maxDelayMs: 200 } };
const receipt = z.object({ effectId: z.string() });

/** A transition that reaches an order after its deletion finds no placement, and leaves a state that the audit reports. */
function orderDetailsOf(state: Order): Placement {
  return state.placement ?? { sku: "none", count: 0, fate: "paid", isDeleted: false };
}

function messageToArticle(state: Order, id: string, name: "reserve" | "note" | "sell" | "restock", count = 0): Message {
  return message(article, orderDetailsOf(state).sku, name, { from: id, number: ++state.sent, count });
}

function messageToSelf(id: string): Message {
  return message(order, id, "proceed", null);
}

/**
 * Starts a message, alarm or effect that calls `proceed`. If that work is lost the order never closes, and if it is
 * duplicated the order reserves stock twice.
 */
function startPendingWork(state: Order, id: string) {
  const { waitsWith } = orderDetailsOf(state);
  const alarm = { afterMs: 200, transition: "proceed", input: null } as const;
  const retry = { ...policy.retry, attempts: 1_000_000 };
  const effect = { type: "pause", input: null, onDone: "proceed", ...policy, retry } as const;
  return {
    state,
    send: waitsWith === "message" ? [messageToSelf(id)] : [],
    alarms: { wait: waitsWith === "alarm" ? alarm : null },
    effects: { wait: waitsWith === "effect" ? effect : null },
  };
}

/** Passes on the units that the order holds, and sends the final mail. */
function settleOrder(state: Order, id: string, status: Order["status"]) {
  const { fate } = orderDetailsOf(state);
  const send = [messageToArticle(state, id, status === "paid" ? "sell" : "restock", state.held)];
  const retry = fate === "bounced" ? { attempts: 1 } : policy.retry;
  const mail = { type: "mail", input: { fate }, onDone: "mailed", ...policy, retry } as const;
  return { state: { ...state, status, held: 0 }, send, effects: { mail, charge: null } };
}

function recordEffectResult(state: Order, { effect }: InstanceContext, returned: string | null): Order {
  state.results.push({ name: effect?.name ?? "", id: effect?.id ?? "", returned });
  return state;
}

function receiveUnits(state: Order, { number, count }: Numbered): Order {
  return { ...state, held: state.held + count, received: [...state.received, number] };
}

export const order = defineMachine({
  name: "order",
  initial: newOrder,
  transitions: {
    place: {
      input: placement,
      apply(old, input, { id }) {
        const state: Order = { ...old, status: "placed", placement: input };
        if (input.waitsWith !== undefined) return startPendingWork(state, id);
        const review = input.fate === "reviewed" ? [message(article, input.sku, "review", id)] : [];
        const send = [
          messageToArticle(state, id, "note"),
          ...review,
          messageToArticle(state, id, "reserve", input.count),
        ];
        if (input.fate !== "reminded") return { state, send };
        return { state, send, alarms: { remind: { afterMs: 50, transition: "remind" } } };
      },
    },
    proceed: {
      internal: true,
      input: z.null(),
      apply: (state, _, { id }) =>
        state.isAllowed
          ? {
              state,
              send: [
                messageToArticle(state, id, "note"),
                messageToArticle(state, id, "reserve", orderDetailsOf(state).count),
              ],
            }
          : startPendingWork(state, id),
    },
    remind: {
      internal: true,
      apply: (state) => ({
        state: state.isAllowed ? { ...state, reminders: state.reminders + 1 } : reject("NOT_ALLOWED"),
      }),
    },
    quote: { internal: true, input: numbered, apply: (state, input) => ({ state: receiveUnits(state, input) }) },
    soldOut: {
      internal: true,
      input: numbered,
      apply: (state, input, { id }) => settleOrder(receiveUnits(state, input), id, "soldOut"),
    },
    reserved: {
      internal: true,
      input: numbered,
      apply(state, input) {
        const { fate } = orderDetailsOf(state);
        return {
          state: { ...receiveUnits(state, input), status: "reserved" },
          effects: { charge: { type: "charge", input: { fate }, onDone: "paid", onError: "declined", ...policy } },
          alarms: { expire: fate === "expired" || fate === "late" ? { afterMs: 150, transition: "expire" } : null },
        };
      },
    },
    paid: {
      internal: true,
      input: receipt,
      apply: (state, { effectId }, context) => ({
        ...settleOrder(recordEffectResult(state, context, effectId), context.id, "paid"),
        alarms: { expire: null },
      }),
    },
    declined: {
      internal: true,
      input: effectError,
      apply: (state, _, context) => ({
        ...settleOrder(recordEffectResult(state, context, null), context.id, "declined"),
        alarms: { expire: null },
      }),
    },
    expire: { internal: true, apply: (state, _, { id }) => settleOrder(state, id, "expired") },
    mailed: {
      internal: true,
      input: receipt,
      apply(old, { effectId }, context) {
        const { sku, fate, isDeleted } = orderDetailsOf(old);
        if (fate === "held" && !old.isAllowed) reject("NOT_ALLOWED");
        const state = { ...recordEffectResult(old, context, effectId), isClosed: true };
        if (!isDeleted) return { state };
        const input = { from: context.id, number: ++state.sent, count: 0, order: state };
        return { delete: true, send: [message(article, sku, "archive", input)] };
      },
    },
    // A repeated call must not create the order again after its deletion.
    allow: { apply: (state) => ({ state: { ...state, isAllowed: state.status !== "new" } }) },
  },
});
