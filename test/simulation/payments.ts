import { type AnyMachine, defineMachine, message } from "@quorate/machine";
import { z } from "zod";
import { type Dimensions, slowdownFactor } from "./dimensions.ts";

// Two machines in two versions. Version 1 counts in whole dollars. Version 2 counts in cents and adds a currency, so an
// input is misread if older code runs it, and also if its migration is skipped or repeated.

export type Version = 1 | 2;

/** The kinds of work that each payment starts. Each ends in one booking. */
export const workKinds = ["message", "alarm", "effect"] as const;

/** A payment's input. `reference` records what its creator intended: its label, followed by the sum. */
export interface Money {
  readonly reference: string;
  readonly amount: number;
  readonly currency?: string;
}

export interface Books {
  /** The payments whose work this instance has started. */
  readonly started: readonly number[];
  readonly booked: readonly { readonly reference: string; readonly sum: string }[];
}

/** Returns a label that identifies a payment's message, alarm or effect wherever its input is stored. */
export function labelOf(kind: (typeof workKinds)[number], payment: number): string {
  return `<${kind} ${payment}>`;
}

/** Returns the sum that code of this version reads from an input. */
export function formatAmount(version: Version, { amount, currency }: Money): string {
  return version === 1 ? `${100 * amount} USD` : `${amount} ${currency}`;
}

/** Describes a misread input; undefined if `sum` is what its creator meant. */
export function findAmountMismatch(reference: string, sum: string): string | undefined {
  return reference.endsWith(`> ${sum}`) ? undefined : `${reference} was read as ${sum}`;
}

function createMoney(version: Version, label: string): Money {
  const money = version === 1 ? { amount: 5 } : { amount: 700, currency: "EUR" };
  return { ...money, reference: `${label} ${formatAmount(version, { ...money, reference: "" })}` };
}

function toVersion2(input: unknown): Money {
  const old = input as Money;
  return { ...old, amount: 100 * old.amount, currency: "USD" };
}

function bookingTransition(version: Version) {
  const dollars = z.object({ reference: z.string(), amount: z.number() });
  const input: z.ZodType<Money> = version === 1 ? dollars : dollars.extend({ currency: z.string() });
  return {
    internal: true as const,
    input,
    migrateInput: toVersion2,
    apply: (state: Books, money: Money) => ({
      state: { ...state, booked: [...state.booked, { reference: money.reference, sum: formatAmount(version, money) }] },
    }),
  };
}

const initial: Books = { started: [], booked: [] };
const payment = z.object({ number: z.number(), ledger: z.string(), afterMs: z.number() });
const retry = { attempts: 1_000, delayMs: 20, maxDelayMs: 200 };

/** The machines that a node or worker loads. The payer's messages have the form of the ledger's version. */
export function paymentMachines(dimensions: Dimensions, ledgerVersion: Version) {
  const payerVersion = dimensions.deployment?.changesSender === true ? ledgerVersion : 1;
  const timeoutMs = 1_500 * slowdownFactor(dimensions);
  const ledger = defineMachine({
    name: "ledger",
    version: ledgerVersion,
    migrate: (state) => state as Books,
    initial,
    transitions: { book: bookingTransition(ledgerVersion) },
  });
  const payer = defineMachine({
    name: "payer",
    version: payerVersion,
    migrate: (state) => state as Books,
    migrateEffectInput: { charge: toVersion2 },
    initial,
    transitions: {
      book: bookingTransition(payerVersion),
      pay: {
        input: payment,
        apply(state, { number, ledger: id, afterMs }) {
          const due = createMoney(payerVersion, labelOf("alarm", number));
          const charge = createMoney(payerVersion, labelOf("effect", number));
          return {
            state: { ...state, started: [...state.started, number] },
            send: [message(ledger, id, "book", createMoney(ledgerVersion, labelOf("message", number)))],
            alarms: { [`due-${number}`]: { afterMs, transition: "book", input: due } },
            effects: {
              [`charge-${number}`]: { type: "charge", input: charge, onDone: "book", timeoutMs, retry },
            },
          };
        },
      },
    },
  });
  return { payer, payerVersion, all: [ledger, payer] as readonly AnyMachine[] };
}
