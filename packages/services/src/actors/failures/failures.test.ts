import { describe, expect, it, vi } from "vitest";
import { fireAlarm } from "../alarms/fire.ts";
import { noCredentials, toStoredToken } from "../../store/auth/caller.ts";
import { type UsersChange, operator } from "../../store/auth/change.ts";
import { withCaller } from "../../store/auth/context.ts";
import type { Grant } from "../../store/auth/rights.ts";
import { updateUsers } from "../../store/auth/update-users.ts";
import { deleteState } from "../instances/delete-state.ts";
import { MemoryReplica, memoryNode } from "../../testing/memory-node.test-support.ts";
import { createTestClient, dueAlarm, job } from "./failures.test-support.ts";
import { recordFailedMessages, recordFailure } from "./record.ts";

const register = "machine/job/a";
const cause = { reason: "EFFECT_FAILED", message: "no" };
const messageTo = (id: string, input = "hello") => ({ machine: "job", id, transition: "note", input });
const mail = { mail: { type: "email", input: "ann", onDone: "gated" } };

function firstOf<Item>([item]: readonly Item[]): Item {
  if (item === undefined) throw new Error("no such work is pending");
  return item;
}

/** A node without background work, so that each test decides when work fails. */
function setUp(valueBytesMax = 1024 * 1024) {
  const replica = new MemoryReplica();
  const node = memoryNode(replica, { machines: new Map([["job", job]]), valueBytesMax });
  const calls = createTestClient(node);
  const fire = async (id = "a") => fireAlarm(node, `machine/job/${id}`, firstOf((await calls.pending(id)).alarms));
  return {
    replica,
    node,
    ...calls,
    fire,
    failAlarm: async (id = "a") => {
      await calls.run("do", { alarms: { wake: dueAlarm("gated", "woke") } }, id);
      await fire(id);
    },
    failMessage: async (id = "a") => {
      const message = firstOf((await calls.pending(id)).messages);
      return await recordFailure(node, `machine/job/${id}`, { kind: "message", message }, cause, calls.soon());
    },
    failEffect: async (input?: string) => {
      const effect = firstOf((await calls.pending()).effects);
      const source = { name: effect.name, id: effect.id };
      const result = input && {
        ...messageTo("a", input),
        transition: "gated",
        key: "k",
        at: 0,
        code: "",
        effect: source,
      };
      await recordFailure(node, register, { kind: "effect", effect, result: result || undefined }, cause, calls.soon());
      return effect;
    },
  };
}

describe("R35: a failed alarm", () => {
  it("is recorded as one failure even if several nodes fire it", async () => {
    const { node, run, pending, list } = setUp();
    const log = vi.spyOn(node.failureLog, "error");
    await run("do", { alarms: { wake: dueAlarm("gated", 1), later: dueAlarm("note", 2, 4e12) } });
    const alarm = firstOf((await pending()).alarms);
    await Promise.all([1, 2, 3].map(() => fireAlarm(node, register, alarm)));
    expect(await list()).toMatchObject([
      {
        machine: "job",
        id: "a",
        count: 1,
        work: { alarm },
        cause: { reason: "REJECTED_BY_TRANSITION", code: "CLOSED" },
      },
    ]);
    expect((await pending()).alarms).toMatchObject([{ name: "later" }]);
    expect(node.workCounters.failures).toEqual({ alarm: 1, message: 0, effect: 0 });
    // A deliberate rejection is not an error of the machine.
    expect(log).not.toHaveBeenCalled();
  });

  it("stays set until its failure is stored", async () => {
    const { replica, run, fire, pending, list } = setUp();
    await run("do", { alarms: { wake: dueAlarm("gated", 1) } });
    vi.spyOn(replica, "transact").mockRejectedValueOnce(new Error("crashed"));
    await expect(fire()).rejects.toThrow("crashed");
    expect((await pending()).alarms).toHaveLength(1);
    await fire();
    expect(await list()).toHaveLength(1);
  });

  it("does not run again after a later alarm", async () => {
    const { replica, run, fire, state, list } = setUp();
    await run("do", {
      alarms: { x: dueAlarm("note", "x", 1), y: dueAlarm("gated", "y", 2), z: dueAlarm("note", "open", 3) },
    });
    vi.spyOn(replica, "transact").mockRejectedValueOnce(new Error("crashed"));
    await expect(fire()).rejects.toThrow("crashed");
    await fire();
    expect(await state()).toEqual(["x", "open"]);
    expect(await list()).toMatchObject([{ work: { alarm: { name: "y" } } }]);
  });

  it("does not block later alarms or transitions, and has its error message truncated", async () => {
    const { run, state, list } = setUp();
    const alarms = { w: dueAlarm("note", "w", 1), x: dueAlarm("crash", undefined, 2), y: dueAlarm("gated", "y", 3) };
    await run("do", { alarms: { ...alarms, z: dueAlarm("note", "z", 4) } });
    await run("note", "next");
    expect(await state()).toEqual(["w", "z", "next"]);
    const lengths = (await list()).map((failure) => failure.cause.message.length);
    expect(lengths).toHaveLength(2);
    expect(Math.max(...lengths)).toBe(1_000);
  });

  it("shares its failure record and id with later failures of the same alarm name", async () => {
    const { failAlarm, firstId, list } = setUp();
    await failAlarm();
    const failureId = await firstId();
    await failAlarm();
    expect(await list()).toMatchObject([{ failureId, count: 2 }]);
  });

  it("is stored in one transaction with a state of the maximum size, and can be retried", async () => {
    const { replica, run, fire, firstId, retry } = setUp();
    await run("do", { state: ["x".repeat(1024 * 1024 - 4)], alarms: { wake: dueAlarm("crash") } });
    const transact = vi.spyOn(replica, "transact");
    await fire();
    expect(transact.mock.settledResults).toMatchObject([{ type: "fulfilled" }]);
    expect(await retry(await firstId())).toBe(true);
  });
});

describe("an alarm", () => {
  it("can delete its instance without dropping undelivered messages", async () => {
    const { replica, run, fire, pending, soon } = setUp();
    await run("do", { alarms: { end: dueAlarm("do", { delete: true }), never: dueAlarm("note", 1, 2) } });
    await fire();
    expect(await replica.read(register, soon())).toBeUndefined();
    await run("do", { alarms: { end: dueAlarm("do", { delete: true, send: [messageTo("b")] }) } });
    await fire();
    expect(await pending()).toMatchObject({ alarms: [], messages: [{ id: "b" }] });
  });

  it("waits while the outbox is full, and so do calls", async () => {
    const { run, fire, failMessage, state, pending, list } = setUp();
    const send = Array.from({ length: 1_000 }, () => messageTo("b"));
    await run("do", { send, alarms: { more: dueAlarm("do", { send: [messageTo("c")] }) } });
    expect(await fire()).toBe(1_000);
    await expect(run("note", "next")).rejects.toMatchObject({ reason: "OVERLOADED", outcome: "not-applied" });
    expect([await state(), await list()]).toEqual([[], []]);
    await failMessage();
    expect(await fire()).toBeUndefined();
    expect((await pending()).messages.at(-1)).toMatchObject({ id: "c" });
  });
});

describe("R35: retrying a failure", () => {
  it("takes effect once among concurrent retries and discards", async () => {
    const { run, failMessage, firstId, retry, discard, pending, list } = setUp();
    await run("do", { send: [messageTo("b")] });
    await failMessage();
    const failureId = await firstId();
    const results = await Promise.all([retry(failureId), retry(failureId), retry(failureId)]);
    expect([results.filter(Boolean), await discard(failureId), await list()]).toEqual([[true], false, []]);
    expect((await pending()).messages).toHaveLength(1);
    await failMessage();
    const again = await firstId();
    const [retried, discarded] = await Promise.all([retry(again), discard(again)]);
    expect([retried === discarded, (await pending()).messages.length]).toEqual([false, Number(retried)]);
  });

  it("a repeated retry or discard does not affect the next failure of the same alarm", async () => {
    const { failAlarm, fire, firstId, retry, discard, run, state } = setUp();
    await failAlarm();
    const first = await firstId();
    expect(await retry(first)).toBe(true);
    await fire();
    expect([await retry(first), await discard(first)]).toEqual([false, false]);
    await run("note", "open");
    expect(await retry(await firstId())).toBe(true);
    await fire();
    expect(await state()).toEqual(["open", "woke"]);
  });

  it("is not undone by a late report of the same failure", async () => {
    const { node, run, failEffect, firstId, retry, pending, soon, list } = setUp();
    await run("do", { effects: mail, send: [messageTo("b")] });
    const message = firstOf((await pending()).messages);
    const reportFailure = () => recordFailure(node, register, { kind: "message", message }, cause, soon());
    expect([await reportFailure(), await reportFailure(), await retry(await firstId()), await reportFailure()]).toEqual(
      [true, false, true, false],
    );
    const effect = await failEffect();
    await retry(await firstId());
    const earlier = { ...effect, attempt: 5 };
    expect(await recordFailure(node, register, { kind: "effect", effect: earlier }, cause, soon())).toBe(false);
    expect(await list()).toEqual([]);
  });

  it("restarts an effect at its first attempt with the same id", async () => {
    const { replica, run, failEffect, firstId, retry, pending, soon } = setUp();
    await run("do", { effects: mail });
    const { payload, tag = "" } = (await replica.read(register, soon())) ?? {};
    await replica.write(register, payload, tag.replace('"attempt":0', '"attempt":5,"claim":"c","error":"e"'));
    const { id, attempt } = await failEffect();
    expect([attempt, (await pending()).effects]).toEqual([5, []]);
    await retry(await firstId());
    const [effect] = (await pending()).effects;
    expect(effect).toMatchObject({ id, attempt: 0, input: '"ann"', onDone: "gated" });
    expect([effect?.claim, effect?.error]).toEqual([undefined, undefined]);
  });

  it("reruns the transition of a rejected effect result, or the effect if the result was too large to store", async () => {
    const { run, failEffect, firstId, retry, pending } = setUp();
    await run("do", { effects: mail });
    const { id } = await failEffect("1");
    await retry(await firstId());
    expect(await pending()).toMatchObject({
      effects: [],
      messages: [{ id: "a", transition: "gated", effect: { id } }],
    });
    await run("do", { effects: mail });
    await failEffect("1".repeat(300_000));
    await retry(await firstId());
    expect(await pending()).toMatchObject({ effects: [{ name: "mail" }], messages: { length: 1 } });
  });

  it("resends the message of a deleted instance, whose failed alarms and effects are deleted with it", async () => {
    const { node, run, failAlarm, failEffect, failMessage, retry, list, pending, soon } = setUp();
    await run("do", { state: ["old"], effects: mail, send: [messageTo("b")] });
    await Promise.all([failAlarm(), failEffect(), failMessage()]);
    const [alarm, effect, message] = (await list()).map(({ failureId }) => failureId) as [string, string, string];
    await deleteState(node, "job", "a", undefined, soon());
    expect(await retry(message)).toBe(true);
    for (const id of [alarm, effect]) expect(await retry(id)).toBe(false);
    expect(await pending()).toMatchObject({ alarms: [], effects: [], messages: [{ id: "b" }] });
    expect([await deleteState(node, "job", "a", undefined, soon()), (await list()).length]).toEqual([0, 0]);
  });

  it("fails and keeps the failure if the name is in use again or the outbox is full", async () => {
    const { run, failAlarm, failEffect, failMessage, retry, list } = setUp();
    await run("do", { effects: mail, send: [messageTo("b")] });
    await Promise.all([failAlarm(), failEffect(), failMessage()]);
    const send = Array.from({ length: 1_000 }, () => messageTo("b"));
    await run("do", { effects: mail, alarms: { wake: dueAlarm("note", 1, 4e12) }, send });
    const failures = await list();
    const reasons = failures.map(({ failureId }) => retry(failureId).catch(({ reason }: { reason: string }) => reason));
    expect(await Promise.all(reasons)).toEqual(["NAME_EXISTS", "NAME_EXISTS", "OVERLOADED"]);
    expect(await list()).toEqual(failures);
  });

  it.each(["", "job", "job/a/alarm-0", "job/a/other-0.0", "/a/alarm-0.0", `job/${"a".repeat(2_000)}/alarm-0.0`])(
    "rejects a malformed id (%#)",
    async (failureId) => {
      await expect(setUp().retry(failureId)).rejects.toMatchObject({ reason: "INVALID_ARGUMENT" });
    },
  );
});

describe("listing failures", () => {
  it("filters by instance and kind, paginates, and orders messages by time of failure", async () => {
    const { run, failAlarm, failMessage, page, list } = setUp();
    for (const id of ["a", "a/alarm", "a.b\n", "é".repeat(512)]) await failAlarm(id);
    await run("do", { send: Array.from({ length: 40 }, (_, index) => messageTo(String(index))) });
    for (let index = 0; index < 40; index++) await failMessage();
    const receivers = (await list({ kind: "message" })).map(({ work }) => work.kind === "message" && work.message.id);
    expect(receivers).toEqual(Array.from({ length: 40 }, (_, index) => String(index)));
    expect(await list({ machine: "job", id: "a", kind: "alarm" })).toMatchObject([{ id: "a" }]);
    expect(await list({ machine: "job", id: "a" })).toHaveLength(41);
    const first = await page({ kind: "alarm", limit: 3 });
    const second = await page({ kind: "alarm", limit: 3, after: first.next ?? "" });
    expect([...first.entries, ...second.entries]).toEqual(await list({ kind: "alarm" }));
    expect([second.entries.length, second.next]).toEqual([1, undefined]);
  });

  it("keeps messages in order when overlapping batches of failures are stored concurrently", async () => {
    const { node, run, pending, list, soon } = setUp();
    const ids = Array.from({ length: 150 }, (_, index) => String(index));
    // Only some of the failures fit into a transaction beside this state.
    await run("do", { state: ["x".repeat(950_000)], send: ids.map((id) => messageTo(id)) });
    const long = { ...cause, message: "x".repeat(1_000) };
    for (let { messages } = await pending(); messages.length > 0; { messages } = await pending()) {
      const batches = [7, 140].map((length) => messages.slice(0, length).map((each) => [each, long] as const));
      const stored = await Promise.all(batches.map((batch) => recordFailedMessages(node, register, batch, soon())));
      expect(stored.filter(Boolean)).toHaveLength(1);
      if (messages.length < 140) await recordFailedMessages(node, register, batches[1]?.slice(7) ?? [], soon());
    }
    expect((await list()).map(({ work }) => work.kind === "message" && work.message.id)).toEqual(ids);
    expect(node.workCounters.failures.message).toBe(ids.length);
  });

  it("includes failures of a machine that is no longer loaded, and rejects an unknown machine name", async () => {
    const { node, failAlarm } = setUp();
    await failAlarm();
    const { list } = createTestClient({ ...node, machines: new Map() });
    expect(await list({ machine: "job" })).toHaveLength(1);
    expect(await list({ machine: "job", kind: "effect" })).toEqual([]);
    await expect(list({ machine: "jbo" })).rejects.toMatchObject({ reason: "UNKNOWN_MACHINE" });
  });

  it.each([{ id: "a" }, { kind: "alarms" }, { machine: "job/a" }, { limit: 10_001 }])(
    "rejects the invalid query %j",
    async (query) => {
      await expect(setUp().list(query)).rejects.toMatchObject({ reason: "INVALID_ARGUMENT" });
    },
  );
});

describe("R35: failures with authentication", () => {
  const grant = (right: Grant["right"], id: string, isPrefix = false): Grant => ({
    right,
    on: `machine/job/${id}`,
    isPrefix,
  });

  async function withUsers(users: Readonly<Record<string, readonly Grant[]>>) {
    const context = setUp();
    const { node, soon } = context;
    const change = async (wanted: UsersChange): Promise<void> => {
      await updateUsers(node, wanted, operator, soon());
      await node.access.ask(soon());
    };
    const root: Grant = { right: "admin", on: "", isPrefix: true };
    for (const [user, grants] of Object.entries({ root: [root], ...users })) {
      await change({ kind: "addUser", user, id: `id of ${user}` });
      await change({ kind: "addToken", user, token: toStoredToken(user, 0) });
      await change({ kind: "addRole", role: user });
      for (const each of grants) await change({ kind: "grant", role: user, grant: each });
      await change({ kind: "giveRole", user, role: user });
    }
    await change({ kind: "enable" });
    const clientAs = (user: string) =>
      createTestClient(withCaller(node, node.access.callerWith({ ...noCredentials, authorization: `Bearer ${user}` })));
    return { ...context, change, as: clientAs };
  }

  it("retried work keeps the permissions of the user who started it", async () => {
    const { as: clientAs, failEffect, failMessage, fire, pending } = await withUsers({ ann: [grant("execute", "a")] });
    await clientAs("root").run("do", {
      effects: mail,
      send: [messageTo("a"), messageTo("secret")],
      alarms: { wake: dueAlarm("gated", 1) },
    });
    await fire();
    await failEffect();
    for (const _ of [1, 2]) await failMessage();
    const ids = (await clientAs("root").list()).map(({ failureId }) => failureId);
    await expect(clientAs("ann").retry(ids.pop() ?? "")).rejects.toMatchObject({ reason: "PERMISSION_DENIED" });
    for (const failureId of ids) await clientAs("ann").retry(failureId);
    const root = [{ by: "id of root" }];
    expect(await pending()).toMatchObject({ alarms: root, messages: root, effects: root });
  });

  it("an administrator's retry delivers a denied message only if the sender has been granted the permission", async () => {
    const { as: clientAs, change, failMessage, pending } = await withUsers({ ann: [grant("execute", "a")] });
    await clientAs("ann").run("do", { send: [messageTo("secret")] });
    await failMessage();
    const failureId = await clientAs("root").firstId();
    await expect(clientAs("root").retry(failureId)).rejects.toMatchObject({ reason: "PERMISSION_DENIED" });
    await change({ kind: "grant", role: "ann", grant: grant("execute", "secret") });
    expect(await clientAs("root").retry(failureId)).toBe(true);
    expect((await pending()).messages).toMatchObject([{ by: "id of ann" }]);
  });

  it("the alarm of a deleted user fails, and another user can take it over", async () => {
    const { as: clientAs, change, fire, state } = await withUsers({ ann: [grant("execute", "a")] });
    await clientAs("ann").run("do", { alarms: { wake: dueAlarm("note", "woke") } });
    await change({ kind: "deleteUser", user: "ann", id: "id of ann" });
    await fire();
    expect(await clientAs("root").list()).toMatchObject([{ cause: { reason: "PERMISSION_DENIED" } }]);
    const failureId = await clientAs("root").firstId();
    await expect(clientAs("root").retry(failureId)).rejects.toThrow("--take-over");
    await clientAs("root").retry(failureId, true);
    await fire();
    expect(await state()).toEqual(["woke"]);
  });

  it("neither a page nor its cursor reveals an instance that the user may not read", async () => {
    const { as: clientAs, failAlarm } = await withUsers({
      ann: [grant("read", "a"), grant("read", "a-"), grant("read", "c/", true)],
    });
    for (const id of ["a", "a-", "a/hidden", "a/b", "b", "c", "c/1", "c/2", "d"]) await failAlarm(id);
    const seen: string[] = [];
    for (let after: string | undefined = ""; after !== undefined;) {
      const { entries, next } = await clientAs("ann").page({ limit: 1, after });
      seen.push(...entries.map(({ id }) => id));
      expect(entries[0]?.failureId.startsWith(next ?? "")).toBe(true);
      after = next;
    }
    expect(seen).toEqual(["a-", "a", "c/1", "c/2"]);
  });
});
