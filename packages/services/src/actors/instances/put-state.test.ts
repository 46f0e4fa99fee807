import { describe, expect, it } from "vitest";
import { farDeadline } from "../../testing/memory-cluster.test-support.ts";
import { createActorNode, messageTo } from "./actor.test-support.ts";
import { putState } from "./put-state.ts";

/** An instance with two messages and an effect, and a function that restores its current content. */
async function setUpBackup(last: object = {}) {
  const actors = createActorNode();
  await actors.run({ state: 7, send: [messageTo("b"), messageTo("c")], effects: { mail: { type: "email" } } });
  await actors.run(last);
  const { payload, tag } = (await actors.replica.read("machine/actor/a", farDeadline()))!;
  const entry = { machine: "actor", id: "a", state: Buffer.from(payload), tag: tag!, pendingWork: "" };
  const restore = (fields: object) => putState(actors.node, { ...entry, ...fields }, farDeadline());
  const readReceivers = async () => (await actors.tag()).outbox?.map(({ id }) => id);
  return { ...actors, restore, receivers: readReceivers, saved: await actors.tag() };
}

describe("restoring one instance", () => {
  it("requires the pendingWork option if the backup entry has pending work", async () => {
    const { restore } = await setUpBackup();
    const message = expect.stringContaining("2 undelivered messages and 1 pending effects");
    await expect(restore({})).rejects.toMatchObject({ reason: "INVALID_ARGUMENT", message });
    await expect(restore({ pendingWork: "keep" })).rejects.toMatchObject({ reason: "INVALID_ARGUMENT" });
  });

  it("keeps the undelivered messages of the instance, and does not duplicate them", async () => {
    const { restore, run, deliver, receivers: readReceivers, tag, saved } = await setUpBackup();
    await deliver();
    await run({ send: [messageTo("d")] });
    await restore({ pendingWork: "discard" });
    expect([await readReceivers(), (await tag()).effects]).toEqual([["c", "d"], undefined]);
    await restore({ pendingWork: "restore" });
    await restore({ pendingWork: "restore" });
    expect([await readReceivers(), (await tag()).effects]).toEqual([["b", "c", "d"], saved.effects]);
  });

  it("restores the messages of a deleted instance, which counts as absent", async () => {
    const { restore, deliver, receivers: readReceivers } = await setUpBackup({ delete: true });
    await deliver();
    expect(await restore({ pendingWork: "restore", absent: {} })).toEqual({ revision: "", version: 0 });
    expect(await readReceivers()).toEqual(["b", "c"]);
    await expect(restore({ tag: undefined })).rejects.toMatchObject({ reason: "INVALID_ARGUMENT" });
  });

  it("rejects malformed metadata with a message that names the invalid field", async () => {
    const { restore, saved } = await setUpBackup();
    const [message, effect] = [saved.outbox![0], saved.effects![0]];
    for (const [tag, text] of [
      [null, "tag must be an object"],
      [{ later: 1 }, "does not support"],
      [{ version: "2" }, "tag.version"],
      [{ alarms: { ring: null } }, "alarms[0] must be an object"],
      [{ outbox: {} }, "tag.outbox must be an array"],
      [{ outbox: [{ ...message, input: "{" }] }, "outbox[0].input"],
      [{ outbox: [{ ...message, machine: "a/b" }] }, "outbox[0].machine"],
      [{ alarms: { ring: { at: 1, transition: "run", name: "other" } } }, "alarms[0] has a field"],
      [{ effects: [{ ...effect, timeoutMs: 2 ** 32 }] }, "effects[0].timeoutMs"],
      [{ effects: [{ ...effect, attempt: 0.5 }] }, "effects[0].attempt"],
      [{ outbox: [message, message] }, "same key"],
      [{ effects: [{ ...effect, at: "soon" }] }, "effects[0].at"],
      [{ outbox: Array.from({ length: 1_001 }, (_, key) => ({ ...message, key: `${key}` })) }, "at most 1000"],
    ] as const) {
      const failure = { reason: "INVALID_ARGUMENT", message: expect.stringContaining(text) };
      await expect(restore({ tag: JSON.stringify(tag), pendingWork: "restore" })).rejects.toMatchObject(failure);
    }
  });
});
