import { type Message, defineMachine, effectError, message, reject } from "@quorate/machine";
import { z } from "zod";

const count = z.number().int().positive();

// The two machines refer to each other. The declared return types let TypeScript infer both.
const soldOut = (id: string): Message => message(order, id, "soldOut");
const reserved = (id: string, totalCents: number): Message => message(order, id, "reserved", { totalCents });

/** The stock of one article. The instance ID is its SKU. */
export const article = defineMachine({
  name: "article",
  initial: { stock: 0, priceCents: 0 },
  transitions: {
    supply: {
      input: z.object({ count, priceCents: count }),
      apply: (state, { count, priceCents }) => ({ state: { stock: state.stock + count, priceCents } }),
    },
    reserve: {
      internal: true,
      input: z.object({ order: z.string(), count }),
      apply: (state, { order, count }) => {
        // A rejected message would be listed as a failure. Being sold out is normal, so the article replies instead.
        if (state.stock < count) return { state, send: [soldOut(order)] };
        return {
          state: { ...state, stock: state.stock - count },
          send: [reserved(order, count * state.priceCents)],
        };
      },
    },
    restock: {
      internal: true,
      input: z.object({ count }),
      apply: (state, { count }) => ({ state: { ...state, stock: state.stock + count } }),
    },
  },
});

export interface Order {
  readonly status: "new" | "reserving" | "sold-out" | "open" | "paying" | "paid" | "expired";
  readonly sku: string;
  readonly count: number;
  readonly email: string;
  readonly totalCents: number;
  /** The Unix time in milliseconds at which an unpaid order expires. */
  readonly expiresAt: number;
  readonly chargeId?: string;
  /** Why the last payment failed. */
  readonly problem?: string;
}

const newOrder: Order = { status: "new", sku: "", count: 0, email: "", totalCents: 0, expiresAt: 0 };
const paymentWindowMs = 30 * 60_000;

function requireStatus({ status }: Order, expected: Order["status"]): void {
  if (status !== expected) reject("WRONG_STATUS", { status }, `the order must be ${expected}, but it is ${status}`);
}

function emailEffect({ email }: Order, subject: string) {
  return { type: "email", input: { to: email, subject } } as const;
}

/** An order holds its articles for 30 minutes. If it is not paid by then, it returns them. */
export const order = defineMachine({
  name: "order",
  initial: newOrder,
  // Keeps the last 20 transitions for `quorate history`, without card numbers.
  history: { redact: ["card"] },
  transitions: {
    place: {
      input: z.object({ sku: z.string().min(1), count, email: z.email() }),
      apply: (state, input, { id }) => {
        requireStatus(state, "new");
        return {
          state: { ...state, ...input, status: "reserving" },
          send: [message(article, input.sku, "reserve", { order: id, count: input.count })],
        };
      },
    },
    soldOut: {
      internal: true,
      // The shop needs no record of this order, but the buyer may still ask for its outcome.
      apply: (state) => ({ state: { ...state, status: "sold-out" }, delete: true, keepResultMs: 60 * 60_000 }),
    },
    reserved: {
      internal: true,
      input: z.object({ totalCents: z.number() }),
      apply: (state, { totalCents }, { now }) => {
        const expiresAt = now + paymentWindowMs;
        return {
          state: { ...state, status: "open", totalCents, expiresAt },
          alarms: { expire: { at: expiresAt, transition: "expire" } },
        };
      },
    },
    pay: {
      input: z.object({ card: z.string() }),
      apply: (state, { card }) => {
        requireStatus(state, "open");
        return {
          state: { ...state, status: "paying" },
          // The order must not expire while the card is being charged.
          alarms: { expire: null },
          effects: {
            charge: {
              type: "charge",
              input: { card, cents: state.totalCents },
              // The payment provider's limits apply to all orders and workers together.
              limit: { concurrency: 10, rate: { count: 100, perMs: 1_000 } },
              // Without a worker, the order would otherwise hold its stock forever.
              startTimeoutMs: 10 * 60_000,
              onDone: "charged",
              onError: "declined",
            },
          },
        };
      },
    },
    charged: {
      internal: true,
      input: z.object({ chargeId: z.string() }),
      apply: (state, { chargeId }, { id }) => ({
        state: { ...state, status: "paid", chargeId },
        effects: { mail: emailEffect(state, `Order ${id} is paid`) },
      }),
    },
    declined: {
      internal: true,
      input: effectError,
      apply: (state, error) => ({
        state: { ...state, status: "open", problem: error.message },
        alarms: { expire: { at: state.expiresAt, transition: "expire" } },
      }),
    },
    expire: {
      internal: true,
      apply: (state, _, { id }) => ({
        state: { ...state, status: "expired" },
        send: [message(article, state.sku, "restock", { count: state.count })],
        effects: { mail: emailEffect(state, `Order ${id} has expired`) },
      }),
    },
  },
});
