import { defineMachine, reject } from "@quorate/machine";
import { z } from "zod";
import { type Account, type Transition, balanceAfter } from "./model.ts";

const input = z.object({ id: z.number(), amount: z.number() });

function createTransition(name: Transition) {
  return {
    input,
    apply: (old: Account, { id, amount }: z.infer<typeof input>): { state: Account; output: Account } => {
      const state = {
        balance: balanceAfter(name, old.balance, amount) ?? reject("REJECTED"),
        history: `${old.history}.${id}`,
      };
      return { state, output: state };
    },
  };
}

/** The machine of the workload: a balance that cannot become negative, with the ids of the transitions that changed it. */
export const account = defineMachine({
  name: "account",
  initial: { balance: 0, history: "" },
  transitions: {
    deposit: createTransition("deposit"),
    take: createTransition("take"),
    raise: createTransition("raise"),
  },
});
