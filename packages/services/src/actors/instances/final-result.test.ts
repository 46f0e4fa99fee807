import { expect, it } from "vitest";
import { farDeadline } from "../../testing/memory-cluster.test-support.ts";
import { createActorNode, executeStep, messageTo } from "./actor.test-support.ts";
import { deleteState } from "./delete-state.ts";
import { putState } from "./put-state.ts";

const finish = { state: 1, output: 2, delete: true, keepResultMs: 60_000 };
const result = { state: "1", output: "2", version: 1, keepMs: 60_000 };

it("a final result starts to expire only after the messages of its instance are delivered", async () => {
  const { node, run, tag, deliver } = createActorNode();
  expect(await run({ ...finish, send: [messageTo("b")] })).toEqual({ output: 2, version: 0 });
  expect(node.ttlExpiry.size).toBe(0);
  await deliver();
  expect([await tag(), node.ttlExpiry.size]).toEqual([{ result }, 1]);
});

it("a final result is replaced by no transition, and discarded by a delete", async () => {
  const { node, run, tag, txn } = createActorNode();
  const [, second] = await Promise.allSettled([run(finish), run({ state: 5 })]);
  expect(second).toMatchObject({ reason: { outcome: "not-applied", metadata: { code: "INSTANCE_FINISHED" } } });
  await expect(txn([executeStep({ delete: true })])).rejects.toThrow("has finished");
  await run({});
  expect(await tag()).toEqual({ result });
  await txn([{ kind: "deleteState", machine: "actor", id: "a", ifRevision: undefined }, executeStep(finish)]);
  expect(await deleteState(node, "actor", "a", undefined, farDeadline())).toBe(1);
  expect([await tag(), node.ttlExpiry.size]).toEqual([{}, 0]);
});

it("a final result is limited in size", async () => {
  const { run } = createActorNode();
  await expect(run({ ...finish, output: "x".repeat(262_144) })).rejects.toThrow("must be at most 262144 bytes");
  await run({ ...finish, output: "x".repeat(262_000) });
});

it("a final result is restored from a valid backup entry, and expires again", async () => {
  const { node, tag } = createActorNode();
  const restore = (state: string, given: object) => {
    const entry = { machine: "actor", id: "a", state: Buffer.from(state), tag: JSON.stringify({ result: given }) };
    return putState(node, { ...entry, pendingWork: "" }, farDeadline());
  };
  await expect(restore("1", result)).rejects.toThrow("both a state and a final result");
  await expect(restore("", { ...result, output: "{" })).rejects.toThrow("tag.result must be");
  await restore("", result);
  expect([await tag(), node.ttlExpiry.size]).toEqual([{ result }, 1]);
});
