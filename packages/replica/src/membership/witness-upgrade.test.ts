import { membersOf, newestLevel } from "@quorate/membership";
import { describe, expect, it } from "vitest";
import type { TestNode } from "../test-support/cluster.test-support.ts";
import { changeMembersTo, describeRoles, startWitnessCluster } from "../test-support/witness.test-support.ts";

const withoutB = "a b:suspended w:witness";

function upgrade(by: TestNode): Promise<void> {
  return changeMembersTo(by, membersOf(by.replica.status().configuration!), { upgrade: true });
}

/** Returns the fields of a node's configuration that an upgrade must preserve. */
function lineageOf({ replica }: TestNode): object {
  const configuration = replica.status().configuration!;
  return { since: configuration.since, joined: configuration.joined, members: membersOf(configuration) };
}

describe("R26: an upgrade from format level 7 with a witness", () => {
  it("preserves the roles and membership epochs, so that a failover still works", async () => {
    const cluster = await startWitnessCluster(1, { firstLevel: 7 });
    const { a, b, w } = cluster;
    await cluster.put(a, "k", "1");
    const before = lineageOf(a);
    await upgrade(a);
    for (const { replica } of [a, b, w])
      expect(replica.status().configuration).toMatchObject({ ...before, level: newestLevel });
    a.crash();
    expect(await cluster.get(b, "k")).toBe("1");
  });

  it("keeps a voter suspended, which returns afterwards with the writes that it missed", async () => {
    const failover = { timeoutMs: 300, returnAfterMs: 3_000, returnAfterMaxMs: 3_000 };
    const cluster = await startWitnessCluster(2, { firstLevel: 7, limits: { failover } });
    const { a, b, w } = cluster;
    b.crash();
    await cluster.put(a, "k", "1");
    await b.restart();
    await cluster.untilLayout(withoutB, a, b, w);
    const before = lineageOf(a);
    await upgrade(a);
    expect(b.replica.status().configuration).toMatchObject({ ...before, level: newestLevel });
    await cluster.untilLayout("a b w:witness", a, b, w);
    a.crash();
    expect(await cluster.get(b, "k")).toBe("1");
  });

  it("is rejected while a suspended voter is down, and succeeds once that voter is removed", async () => {
    const cluster = await startWitnessCluster(3, { firstLevel: 7 });
    const { a, b, w } = cluster;
    b.crash();
    await cluster.untilLayout(withoutB, a, w);
    await expect(upgrade(a)).rejects.toThrow("b at memory://b does not answer; start this suspended voter, or remove");
    await changeMembersTo(a, [a, w]);
    await upgrade(a);
    expect([describeRoles(a), a.replica.status().level]).toEqual(["a w:witness", newestLevel]);
  });
});

it("R11: a repeated upgrade changes nothing while a voter is suspended, and needs the witness to confirm it", async () => {
  const cluster = await startWitnessCluster(4);
  const { a, b, w } = cluster;
  b.crash();
  await cluster.untilLayout(withoutB, a, w);
  const { configuration } = a.replica.status();
  await upgrade(a);
  expect(a.replica.status().configuration).toEqual(configuration);
  w.crash();
  await expect(upgrade(a)).rejects.toMatchObject({ reason: "NO_QUORUM", outcome: "not-applied" });
});
