import { eventually } from "@quorate/harness/wait";
import { callRest, post, type Target } from "./features.ts";

// The stored formats added in release 0.3.0: messages, effects and failures, on instances of `pending-work-machine.ts`.

/** The items that are pending or have failed, without the fields that change while they wait. */
export interface PendingWork {
  readonly messages: readonly unknown[];
  readonly effects: readonly unknown[];
  readonly failures: readonly unknown[];
}

/** Leaves two messages and an effect pending, and one message failed. */
export async function writePendingWork(target: Target): Promise<PendingWork> {
  await post(target, "machines/desk/full/execute", { transition: "fill" });
  await post(target, "machines/desk/sender/execute", { transition: "start" });
  return await eventually("the failure", async () => {
    const work = await readPendingWork(target);
    return work.failures.length === 1 && work.messages.length === 2 ? work : undefined;
  });
}

/** Reads what `writePendingWork` left, without changing it. */
export async function readPendingWork(target: Target): Promise<PendingWork> {
  const { messages, effects } = (await callRest(target, "GET", "machines/desk/sender/pending")).body;
  const { failures } = (await callRest(target, "GET", "failures")).body;
  return {
    messages: itemsOf(messages).map(({ id, transition, input }) => ({ id, transition, input })),
    effects: itemsOf(effects).map(({ effectId, input }) => ({ effectId, input })),
    failures: itemsOf(failures).map(({ failureId, kind, id }) => ({ failureId, kind, id })),
  };
}

/** Lets the pending work finish. Resolves with the states of the receiver and the sender. */
export async function finishPendingWork(target: Target): Promise<readonly unknown[]> {
  await post(target, "machines/desk/full/execute", { transition: "empty" });
  await completeEffect(target, "desk", "mail", "sent");
  await eventually("the delivery", async () => (await readPendingWork(target)).messages.length === 0);
  const stateOf = async (id: string) => (await callRest(target, "GET", `machines/desk/${id}`)).body["state"];
  return [await stateOf("full"), await stateOf("sender")];
}

/** Claims the next effect of a type, and reports its output. */
export async function completeEffect(target: Target, machine: string, type: string, output?: string): Promise<void> {
  const poll = () => post(target, `effects/${machine}/poll`, { types: [type], waitMs: 20_000 });
  const { id, effectId, claim } = await eventually(
    `a ${type} effect`,
    async () => itemsOf((await poll())["effects"])[0],
  );
  await post(target, `effects/${machine}/complete`, { id, effectId, claim, output });
}

export function itemsOf(list: unknown): readonly Readonly<Record<string, unknown>>[] {
  return Array.isArray(list) ? list : [];
}
