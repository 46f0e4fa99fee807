import type { StoredRegister } from "@quorate/replica";
import { type Ballot, type ProposerId, zeroBallot } from "@quorate/synod";
import { describe, expect, it, vi } from "vitest";
import { Caller } from "../store/auth/caller.ts";
import type { Users } from "../store/auth/content.ts";
import { UserIndex } from "../store/auth/user-index.ts";
import { MemoryReplica, memoryNode } from "../testing/memory-node.test-support.ts";
import { inspectLocalRegister } from "./inspect.ts";

const ballot = (counter: number): Ballot => ({ epoch: 3, counter, proposer: "p1" as ProposerId });
const storedRegister = (key: string, more: Partial<StoredRegister> = {}): StoredRegister => ({
  key,
  promised: ballot(8),
  accepted: ballot(7),
  bytes: 120,
  content: { kind: "value", revision: "3.7.p1.0", version: 2 },
  payload: Buffer.from("v"),
  ...more,
});
const emptySubject = { key: "", machine: "", id: "" };

describe("inspectLocalRegister", () => {
  it("returns the ballots and lease of a register, and its value only on request", async () => {
    const replica = new MemoryReplica();
    vi.spyOn(replica, "inspect").mockResolvedValue({ registers: [storedRegister("kv/a", { tag: "l1" })], last: true });
    const { members, stage, register } = await inspectLocalRegister(
      memoryNode(replica),
      { ...emptySubject, key: "a" },
      false,
    );
    expect([members, stage]).toEqual([[expect.objectContaining({ name: "n1" })], "member"]);
    expect(register).toMatchObject({ accepted: "3.7.p1", promised: "3.8.p1", revision: "3.7.p1.0", lease: "l1" });
    expect(register).not.toHaveProperty("value");
    const withValue = await inspectLocalRegister(memoryNode(replica), { ...emptySubject, key: "a" }, true);
    expect(withValue.register?.value).toEqual(Buffer.from("v"));
  });

  it("returns null if only a longer key with the same prefix exists", async () => {
    const replica = new MemoryReplica();
    vi.spyOn(replica, "inspect").mockResolvedValue({ registers: [storedRegister("kv/ab")], last: true });
    expect((await inspectLocalRegister(memoryNode(replica), { ...emptySubject, key: "a" }, true)).register).toBeNull();
  });

  it("reports transaction state, alarms without their input, and a register that has only a promise", async () => {
    const replica = new MemoryReplica();
    const tag = JSON.stringify({
      alarms: { due: { at: 5, transition: "expire", input: '"secret"', set: "s", code: "c" } },
    });
    const hold = { transaction: "t1", home: "kv/h" };
    const note = { transaction: "t0", keys: ["kv/x"] };
    vi.spyOn(replica, "inspect").mockResolvedValue({
      registers: [storedRegister("machine/m/1", { tag, hold, note })],
      last: true,
    });
    const subject = { ...emptySubject, machine: "m", id: "1" };
    const { register } = await inspectLocalRegister(memoryNode(replica), subject, false);
    expect(register).toMatchObject({ heldBy: "t1", home: "kv/h", decided: "t0", unfinished: ["kv/x"] });
    expect(register).not.toHaveProperty("lease");
    expect(register?.alarms).toEqual([{ name: "due", atMs: 5, transition: "expire", inputJson: "" }]);
    const { payload: _, ...promised } = storedRegister("machine/m/1", {
      accepted: zeroBallot,
      content: { kind: "promise" },
    });
    vi.spyOn(replica, "inspect").mockResolvedValue({ registers: [promised], last: true });
    expect((await inspectLocalRegister(memoryNode(replica), subject, true)).register).toMatchObject({
      kind: "promise",
      accepted: "",
    });
  });

  it("hides lease ids and the names of registers that the caller may not read", async () => {
    const replica = new MemoryReplica();
    const node = memoryNode(replica);
    const grants = [{ right: "read", on: "kv/a", isPrefix: true }] as const;
    const users: Users = {
      isEnabled: true,
      users: [{ name: "ada", id: "1", roles: ["reader"], tokens: [] }],
      roles: [{ name: "reader", grants }],
    };
    const userIndex = new UserIndex(users);
    const credentials = { authorization: undefined, certified: () => "ada", from: () => "there" };
    const own = { ...node, caller: new Caller(() => userIndex, credentials) };
    const inspectWith = async (more: Partial<StoredRegister>) => {
      vi.spyOn(replica, "inspect").mockResolvedValue({ registers: [storedRegister("kv/a", more)], last: true });
      return (await inspectLocalRegister(own, { ...emptySubject, key: "a" }, false)).register;
    };
    const seen = await inspectWith({
      tag: "l1",
      hold: { transaction: "t1", home: "kv/secret" },
      note: { transaction: "t0", keys: ["kv/ab", "kv/secret"] },
    });
    expect(seen).toMatchObject({ kind: "value", version: 2 });
    expect(JSON.stringify(seen)).not.toMatch(/secret|l1/);
    const mine = { hold: { transaction: "t1", home: "kv/a" }, note: { transaction: "t0", keys: ["kv/ab"] } };
    expect(await inspectWith({ tag: "~1", ...mine })).toMatchObject({
      lease: "~1",
      home: "kv/a",
      unfinished: ["kv/ab"],
    });
  });

  it("rejects an invalid subject, and fails with NOT_READY on a node without a cluster", async () => {
    const replica = new MemoryReplica();
    for (const subject of [
      emptySubject,
      { ...emptySubject, machine: "m" },
      { ...emptySubject, id: "1" },
      { key: "a", machine: "m", id: "1" },
    ]) {
      await expect(inspectLocalRegister(memoryNode(replica), subject, false)).rejects.toMatchObject({
        reason: "INVALID_ARGUMENT",
      });
    }
    replica.overrides.configuration = undefined;
    await expect(inspectLocalRegister(memoryNode(replica), { ...emptySubject, key: "a" }, false)).rejects.toMatchObject(
      {
        reason: "NOT_READY",
      },
    );
  });
});
