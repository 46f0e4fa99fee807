import { defineMachine } from "@quorate/machine";
import { describe, expect, it } from "vitest";
import { logMachine } from "./machine.ts";
import { FakeCluster } from "./fake-cluster.test-support.ts";

const v1 = defineMachine({
  name: "tally",
  initial: { count: 0 },
  transitions: { add: { apply: ({ count }) => ({ state: { count: count + 1 } }) } },
});

const v2 = defineMachine({
  name: "tally",
  version: 2,
  initial: { total: 0 },
  migrate: ({ count }: { count: number }) => ({ total: count }),
  transitions: { add: { apply: ({ total }) => ({ state: { total: total + 1 } }) } },
});

/** A log with two events of version 1 and a snapshot of them. */
async function createSnapshottedLog({ isTrimmed }: { readonly isTrimmed: boolean }) {
  const client = new FakeCluster().client();
  const old = logMachine(client, v1, "a");
  await old.execute("add");
  await old.execute("add");
  const { position } = await old.snapshot();
  if (isTrimmed) await old.log.trim(position);
  return { client, old };
}

describe("a new version of a log machine", () => {
  it("migrates an earlier snapshot once, and replays the events after it", async () => {
    const { client, old } = await createSnapshottedLog({ isTrimmed: true });
    await old.execute("add");
    const machine = logMachine(client, v2, "a");
    expect(await machine.get()).toMatchObject({ state: { total: 3 }, version: 3 });
    await machine.snapshot();
    expect((await logMachine(client, v2, "a").get()).state).toEqual({ total: 3 });
  });

  it("migrates a snapshot that it loads because the log was trimmed past its position", async () => {
    const { client, old } = await createSnapshottedLog({ isTrimmed: false });
    const machine = logMachine(client, v2, "a");
    await machine.get();
    await old.execute("add");
    await old.log.trim((await old.snapshot()).position);
    expect((await machine.get()).state).toEqual({ total: 3 });
  });

  it("fails if migrate throws", async () => {
    const { client } = await createSnapshottedLog({ isTrimmed: true });
    const migrate = (): never => {
      throw new Error("unexpected state");
    };
    const executed = logMachine(client, { ...v2, migrate }, "a").execute("add");
    await expect(executed).rejects.toMatchObject({ reason: "TRANSITION_FAILED", outcome: "not-applied" });
    await expect(executed).rejects.toThrow("unexpected state");
  });

  it("makes the old version fail with MACHINE_OUTDATED once it has written an event or a snapshot", async () => {
    const { client, old } = await createSnapshottedLog({ isTrimmed: false });
    const outdated = { reason: "MACHINE_OUTDATED", outcome: "not-applied" };
    const machine = logMachine(client, v2, "a");
    await machine.execute("add");
    await expect(old.execute("add")).rejects.toMatchObject(outdated);
    await machine.snapshot();
    await expect(logMachine(client, v1, "a").get()).rejects.toMatchObject(outdated);
    expect((await machine.get()).state).toEqual({ total: 3 });
  });
});

describe("a snapshot that has no machine version", () => {
  async function createLegacySnapshot(state: Record<string, number>, isTrimmed: boolean) {
    const { client } = await createSnapshottedLog({ isTrimmed });
    await client.update("log/tally%2Fa/snapshot", () => ({ version: 2, next: 2, state }));
    return client;
  }

  it("is read without migration by machine version 1", async () => {
    expect((await logMachine(await createLegacySnapshot({ count: 2 }, true), v1, "a").get()).state).toEqual({
      count: 2,
    });
  });

  it.each<[number, Record<string, number>]>([
    [1, { count: 2 }],
    [2, { total: 2 }],
  ])(
    "is skipped if the log is complete, and otherwise migrated from legacySnapshotVersion (written by version %i)",
    async (version, state) => {
      expect((await logMachine(await createLegacySnapshot(state, false), v2, "a").get()).state).toEqual({ total: 2 });
      const client = await createLegacySnapshot(state, true);
      expect((await logMachine(client, v2, "a").get()).state).toEqual(state);
      await logMachine(client, v2, "a", { legacySnapshotVersion: version }).snapshot();
      expect((await logMachine(client, v2, "a").get()).state).toEqual({ total: 2 });
    },
  );

  it("requires legacySnapshotVersion to be a positive integer", () => {
    expect(() => logMachine(new FakeCluster().client(), v2, "a", { legacySnapshotVersion: 0 })).toThrow("got 0");
  });
});
