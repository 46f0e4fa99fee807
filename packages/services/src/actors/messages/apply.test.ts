import type { Change, Current } from "@quorate/replica";
import { expect, it } from "vitest";
import { type PendingMessage, encodeTag, parseTag } from "../transitions/tag.ts";
import type { TransitionResult } from "../transitions/transition-result.ts";
import { applyMessages } from "./apply.ts";

const [sender, receiver] = ["machine/m/s", "machine/m/r"];

function messageOf(key: string, fields: Partial<PendingMessage> = {}): PendingMessage {
  return { machine: "m", id: "r", transition: "t", key, at: 0, code: "", ...fields };
}

/** Applies the messages with the `prepared` keys, each of which appends its key to the receiver's state. `no` rejects. */
async function deliver(outbox: readonly PendingMessage[], prepared: readonly string[]) {
  const appendChange =
    (key: string): Change<TransitionResult> =>
    (current) =>
      key === "no"
        ? { kind: "keep", output: { kind: "rejected", message: "no" } }
        : {
            kind: "write",
            payload: Buffer.from(Buffer.from(current?.payload ?? []).toString() + key),
            output: { kind: "applied", output: "null" },
          };
  const changes = new Map(prepared.map((key) => [key, appendChange(key)]));
  const stored: Current = { payload: Buffer.from("0"), revision: "r", version: 1, tag: encodeTag({ outbox }) };
  const { writes, tags, output } = await applyMessages(
    [{ sender, receiver, changes, mayOverfill: false }],
    new Map([
      [sender, stored],
      [receiver, undefined],
    ]),
    { dueBy: () => undefined, valueBytesMax: 1024 ** 2, isLate: () => false, waitFor: async () => true },
  );
  const { outbox: left = [] } = parseTag(writes.has(sender) ? tags?.get(sender) : stored.tag);
  expect(output.outboxes.get(sender)).toEqual(left);
  return { state: writes.get(receiver)?.toString(), left: left.map(({ key }) => key) };
}

it("R33: delivery removes a message from its sender in the transaction that applies it", async () => {
  expect(await deliver([messageOf("a")], ["a"])).toEqual({ state: "a", left: [] });
});

it("R33: delivery keeps another sender's message with the same key, as after restoring one backup entry twice", async () => {
  const outbox = [messageOf("a")];
  const stored: Current = { payload: Buffer.from("0"), revision: "r", version: 1, tag: encodeTag({ outbox }) };
  const changes = new Map<string, Change<TransitionResult>>([
    ["a", () => ({ kind: "keep", output: { kind: "applied", output: "null" } })],
  ]);
  const { output } = await applyMessages(
    [
      { sender, receiver, changes, mayOverfill: false },
      { sender: "machine/m/copy", receiver, changes: new Map(), mayOverfill: false },
    ],
    new Map([sender, "machine/m/copy", receiver].map((key) => [key, key === receiver ? undefined : stored])),
    { dueBy: () => undefined, valueBytesMax: 1024 ** 2, isLate: () => false, waitFor: async () => true },
  );
  expect([output.outboxes.get(sender), output.outboxes.get("machine/m/copy")]).toEqual([[], outbox]);
});

it("R33: delivery stops at a rejected message, which another node could still apply", async () => {
  const keys = ["a", "no", "b"];
  expect(
    await deliver(
      keys.map((key) => messageOf(key)),
      keys,
    ),
  ).toEqual({ state: "a", left: ["no", "b"] });
});

it("R33: delivery applies only the validated messages that are still in the outbox, in outbox order", async () => {
  expect(await deliver([messageOf("b"), messageOf("c")], ["c", "a", "b"])).toEqual({ state: "bc", left: [] });
});

it("R33: a message does not overtake an earlier one that was not validated for this delivery", async () => {
  const outbox = ["a", "b", "c"].map((key) => messageOf(key));
  expect(await deliver(outbox, ["a", "c"])).toEqual({ state: "a", left: ["b", "c"] });
});

it("R33: a message is not blocked by earlier messages to other receivers", async () => {
  expect(await deliver([messageOf("a", { id: "x" }), messageOf("b")], ["b"])).toEqual({ state: "b", left: ["a"] });
});

it("delivery drops the retried result of an effect whose instance was deleted", async () => {
  const result = messageOf("a", { effect: { name: "mail", id: "e1" } });
  expect(await deliver([result], ["a"])).toEqual({ state: undefined, left: [] });
});
