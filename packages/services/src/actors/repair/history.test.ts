import { type AnyMachine, defineMachine } from "@quorate/machine";
import { expect, it } from "vitest";
import { parseBackupTag } from "../instances/backup-tag.ts";
import { farDeadline } from "../../testing/memory-cluster.test-support.ts";
import { actor, createActorNode, executeStep, messageTo } from "../instances/actor.test-support.ts";
import { deleteState } from "../instances/delete-state.ts";
import { putState } from "../instances/put-state.ts";
import { describeInstance, readHistory } from "./describe.ts";
import { pause, replaceState, resume } from "./repair.ts";

function start(history: AnyMachine["history"], valueBytesMax = 2 ** 20) {
  const machine = defineMachine({ ...actor, history } as never) as AnyMachine;
  const started = createActorNode({ machines: new Map([["actor", machine]]), valueBytesMax });
  return {
    ...started,
    history: (id = "a") => readHistory(started.node, "actor", id, farDeadline()),
    storedTag: async () => (await started.replica.read("machine/actor/a", farDeadline()))?.tag,
  };
}

const instance = { machine: "actor", id: "a" };

it("keeps the last transitions that changed the instance, with their states and work", async () => {
  const { run, txn, history, storedTag } = start({ entries: 3 });
  for (const state of [1, 2, 3, 3]) await run({ state });
  await expect(run({ state: 9, send: [{ ...messageTo("b"), machine: "none" }] })).rejects.toThrow("not loaded");
  await txn([executeStep({ state: 4 }), executeStep({ state: 5, send: [messageTo("b")] })]);
  expect(await history()).toMatchObject({
    start: 2,
    entries: [
      { sequence: 3, cause: "user", transition: "run", input: { state: 3 }, state: 3, version: 1 },
      { sequence: 4, state: 4, work: [] },
      { sequence: 5, state: 5, work: [{ kind: "message", name: "actor/b", target: "run" }] },
    ],
  });
  expect(JSON.parse((await storedTag()) ?? "")).toMatchObject({ outbox: { length: 1 }, history: { length: 3 } });
});

it("stores nothing for a machine without history", async () => {
  const { run, history, storedTag } = start(undefined);
  await run({ state: 1 });
  expect([await storedTag(), await history()]).toMatchObject([undefined, { isRecording: false, entries: [] }]);
});

it("is dropped by a transition that is not recorded", async () => {
  const [recording, plain] = [start(true), start(false)];
  await recording.run({ state: 1 });
  await plain.replica.write("machine/actor/a", Buffer.from("1"), await recording.storedTag());
  await plain.run({ state: 2 });
  expect(await plain.storedTag()).toBeUndefined();
});

it.each([
  [["card"], { state: 1, output: [{ card: "[redacted]" }] }],
  [true, undefined],
])("does not store what redact: %j names", async (redact, input) => {
  const { run, history, storedTag } = start({ redact });
  await run({ state: 1, output: [{ card: "top secret" }] });
  const [entry] = (await history()).entries;
  expect([entry?.input, entry?.omitted]).toEqual([input, "redacted"]);
  expect(await storedTag()).not.toContain("top secret");
});

it("does not keep a redacted value that has left the state", async () => {
  const { run, history, storedTag } = start({ redact: ["card"] });
  for (const state of [{ card: null }, { card: "top secret" }, { card: "top secret", n: 1 }]) await run({ state });
  expect((await history()).entries[0]?.state).toEqual({ card: null });
  await run({ state: { n: 1, card: "top secret" } });
  await run({ state: "charged" });
  expect(JSON.stringify([await storedTag(), await history()])).not.toContain("secret");
});

it("does not keep a copy of a redacted value that has left the state", async () => {
  const { run, storedTag } = start({ redact: ["card"] });
  await run({ state: { source: "top secret" }, output: { card: "top secret" } });
  for (const state of [["moved", "top secret"], "charged"]) await run({ state });
  expect(await storedTag()).not.toContain("secret");
});

it("a backup entry keeps the marks of its work, and must have valid ones", async () => {
  const { run, tag, storedTag } = start({ redact: ["card"] });
  const alarms = { a: { afterMs: 60_000, transition: "run", input: "top secret" } };
  await run({ state: 1, alarms, output: { card: "top secret" } });
  const stored = (await storedTag()) ?? "";
  expect(parseBackupTag(stored).alarms).toEqual((await tag()).alarms);
  expect(() => parseBackupTag(stored.replace("[[1,10]]", "[1]"))).toThrow("alarms[0].redacted must be");
});

it("deleting a paused instance does not release its messages", async () => {
  const { node, run, tag } = start(true);
  await run({ state: 1, send: [messageTo("b")] });
  await pause(node, instance, farDeadline());
  await run({ delete: true });
  expect((await tag()).pausedAt).toBeDefined();
  await resume(node, instance, farDeadline());
  expect(await tag()).toEqual({ outbox: [expect.objectContaining({ id: "b" })] });
});

it("stays within its size, and omits what is too large for an entry", async () => {
  const { run, history, tag } = start({ entries: 1_000, bytes: 1_024 });
  for (let index = 0; index < 30; index++) {
    await run({ state: "é".repeat(index) });
    expect(Buffer.byteLength((await tag()).history ?? "")).toBeLessThanOrEqual(1_024);
  }
  await run({ state: "x".repeat(5_000) });
  await run({ state: 0 });
  const last = (await history()).entries.slice(-2);
  expect(last.map(({ sequence, omitted, state }) => [sequence, omitted, state])).toEqual([
    [31, "too-large", undefined],
    [32, undefined, 0],
  ]);
});

it("does not count toward the size limit of an instance", async () => {
  const { run, history } = start(true, 16_384);
  await run({ state: 0, send: [messageTo("b")] });
  for (const letter of "abc") await run({ state: letter, output: letter.repeat(5_000) });
  await run({ state: "x".repeat(12_000) });
  expect((await history()).entries).toHaveLength(5);
});

it("yields to a transaction that would be too large with it", async () => {
  const { run, txn, history } = start({ bytes: 49_152 });
  const ids = Array.from({ length: 64 }, (_, index) => `i${index}`);
  for (const id of ids) for (const state of [1, 2]) await run({ state, output: "x".repeat(24_000) }, id);
  expect(await txn(ids.map((id) => Object.assign(executeStep({ state: 3 }), { id })))).toMatchObject({
    succeeded: true,
  });
  expect(await history("i1")).toMatchObject({ start: 2, entries: [{ sequence: 3 }] });
});

it("lasts as long as the final result", async () => {
  const { node, run, deliver, history, storedTag } = start(true);
  await run({ state: "new" });
  await run({ state: "paid", output: 7, delete: true, keepResultMs: 60_000, send: [messageTo("b")] });
  await deliver();
  expect((await history()).entries).toMatchObject([
    { state: "new", isCreated: true },
    { state: "paid", isDeleted: true },
  ]);
  expect(await describeInstance(node, "actor", "a", farDeadline())).toMatchObject({
    status: "finished",
    stateJson: '"paid"',
    outputJson: "7",
  });
  await deleteState(node, "actor", "a", undefined, farDeadline());
  expect([await storedTag(), (await history()).status]).toEqual([undefined, "absent"]);
});

it("records a replaced and a restored state, neither of which ends a pause", async () => {
  const { node, run, history, storedTag, tag } = start(true);
  const { revision: stale = "" } = await run({ state: 1 });
  const backup = {
    ...instance,
    state: Buffer.from("1"),
    tag: (await storedTag()) ?? "",
    absent: false,
    pendingWork: "",
  };
  const { revision } = await pause(node, instance, farDeadline());
  const replace = (ifRevision: string) =>
    replaceState(node, { ...instance, stateJson: " 2", ifRevision }, farDeadline());
  await expect(replace(stale)).rejects.toMatchObject({ reason: "REVISION_MISMATCH" });
  await replace(revision);
  await putState(node, backup, farDeadline());
  const { entries } = await history();
  expect(entries.map(({ transition, state }) => [transition, state])).toEqual([
    ["run", 1],
    ["pause", 1],
    ["replace-state", 2],
    ["restore", 1],
  ]);
  expect((await tag()).pausedAt).toBeDefined();
});
