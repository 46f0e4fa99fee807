import { defineMachine, message } from "@quorate/machine";

export const mailbox = defineMachine({
  name: "mailbox",
  initial: { received: 0 },
  transitions: { receive: { apply: ({ received }) => ({ state: { received: received + 1 } }) } },
});

/** Copies a redacted value into an effect, sends a message, or crashes. */
export const payment = defineMachine({
  name: "payment",
  initial: { card: "" },
  history: { redact: ["card"] },
  transitions: {
    open: { apply: () => ({ state: { card: "4242424242424242" } }) },
    charge: {
      apply: (state) => ({ state, effects: { charge: { type: "charge", input: { memo: `card ${state.card}` } } } }),
    },
    notify: { apply: (state, _, { id }) => ({ state, send: [message(mailbox, id, "receive")] }) },
    crash: {
      apply: () => {
        throw Object.assign(new Error("out of stock"), { stack: "at apply (payment.js:1:1)" });
      },
    },
  },
});
