import { existsSync } from "node:fs";
import { join } from "node:path";
import { type Client } from "@quorate/client";
import { eventually } from "@quorate/harness/wait";
import { defineMachine } from "@quorate/machine";
import { expect, it } from "vitest";
import { addAdministrator, createTestNodes } from "./cluster.test-support.ts";
import type { EmbeddedNode } from "./open.ts";
import { connectClient } from "../integration/client.test-support.ts";

function connectTo({ url }: EmbeddedNode, token?: string): Client {
  return connectClient(url, { token, discovery: false });
}

const getText = async (client: Pick<Client, "get">, key: string): Promise<string> =>
  Buffer.from((await client.get(key))?.value ?? []).toString();

const listStandbyNames = async (node: Pick<Client, "members">): Promise<string[]> =>
  ((await node.members()).standbys ?? []).map(({ name }) => name);

const waitForRole = (node: EmbeddedNode, role: string): Promise<void> =>
  eventually(async () => expect([(await node.status()).role, await node.health()]).toEqual([role, "serving"]));

it("a standby proxies keys, watches, locks and transitions to a voter", async () => {
  const { start } = createTestNodes();
  const machineForNode = (node: string) =>
    defineMachine({
      name: "where",
      initial: {},
      transitions: { ask: { apply: (state) => ({ state, output: node }) } },
    });
  const voter = await start("a", { machines: [machineForNode("a")], zone: "east" });
  const standby = await start("s", {
    join: [voter.url],
    role: "standby",
    zone: "west",
    machines: [machineForNode("s")],
    http: "http://127.0.0.1:0",
  });
  expect(await standby.members()).toMatchObject({
    members: [{ name: "a", zone: "east" }],
    standbys: [{ name: "s", zone: "west", role: "standby" }],
  });
  expect(await standby.machine("where", "1").execute("ask")).toMatchObject({ output: "a" });

  const events = await fetch(`${standby.httpUrl}/v1/watch?key=k`);
  for (const client of [standby, connectTo(standby)]) {
    const value = String(client === standby);
    const watch = client.watch({ key: "k" });
    await client.put("k", value);
    for await (const event of watch) if (event.type === "put" && Buffer.from(event.value).toString() === value) break;
    const held = await voter.lock("l");
    const waiting = client.lock("l");
    await eventually(async () =>
      expect(await (await fetch(`${standby.httpUrl}/v1/locks/l`)).json()).toMatchObject({ waiting: 1 }),
    );
    await held.release();
    const next = await waiting;
    expect(next.fence).toBeGreaterThan(held.fence);
    await next.release();
  }
  let received = "";
  for await (const chunk of events.body ?? []) {
    received += Buffer.from(chunk).toString();
    if (received.includes('"value":"false"')) break;
  }
  expect(received).toContain('"value":"false"');
  expect(await standby.status()).toMatchObject({
    role: "standby",
    stage: "blank",
    registers: 0,
    clusterId: (await voter.status()).clusterId,
  });
  expect((await voter.status()).epoch).toBe(1);

  await standby.close();
  expect(await listStandbyNames(voter)).toEqual([]);
});

it("a standby is promoted in place, and restarts with the same options after the node in `join` is gone", async () => {
  const { start, directoryOf } = createTestNodes();
  const first = await start("a");
  const token = await addAdministrator(first);
  await first.auth.change({ enabled: true });
  await first.put("k", "1");
  const options = { join: [first.url], role: "standby", zone: "z" } as const;
  const [promoted, other] = await Promise.all([start("b", { ...options, token }), start("c", { ...options, token })]);
  const client = connectTo(promoted, token);
  expect(await getText(client, "k")).toBe("1");

  await client.replaceMember("a", "b", promoted.url);
  expect(await first.closed).toEqual({ reason: "removed" });
  await waitForRole(promoted, "voter");
  await other.put("k", "2");
  expect(await getText(client, "k")).toBe("2");
  await eventually(() => expect(existsSync(join(directoryOf("b"), "quorate-standby.json"))).toBe(false));
  await other.close();
  await promoted.close();

  // Neither node needs the administrator's token to restart.
  const [voter, standby] = await Promise.all([start("b", options), start("c", options)]);
  expect(await getText(standby, "k")).toBe("2");
  expect(await voter.members()).toMatchObject({ members: [{ name: "b", zone: "z" }], standbys: [{ name: "c" }] });
  await expect(connectTo(standby).get("k")).rejects.toMatchObject({ reason: "UNAUTHENTICATED" });
  await expect(connectTo(standby).status(standby.url)).rejects.toMatchObject({ reason: "UNAUTHENTICATED" });
});

it("a promoted standby reverts to a standby with a new store when it is removed from the membership", async () => {
  const { start, directoryOf } = createTestNodes();
  const voter = await start("a");
  const node = await start("s", { join: [voter.url], role: "standby" });
  const stores = new Set<string>();
  for (const value of ["1", "2"]) {
    stores.add((await node.status()).storeId);
    await voter.addMember("s", node.url);
    await waitForRole(node, "voter");
    await node.put("k", value);
    await voter.removeMember("s");
    await waitForRole(node, "standby");
    expect(await getText(node, "k")).toBe(value);
    expect(await node.status()).toMatchObject({ stage: "blank", registers: 0 });
  }
  expect(stores.size).toBe(2);
  expect(existsSync(join(directoryOf("s"), "quorate-removed.json"))).toBe(false);
});

it("a witness proxies requests, even if authentication is enabled after it has joined", async () => {
  const { start } = createTestNodes();
  const a = await start("a");
  const b = await start("b", { join: [a.url] });
  const witness = await start("w", { join: [a.url], role: "witness" });
  await witness.put("k", "1");
  const token = await addAdministrator(witness);
  await witness.auth.change({ enabled: true });
  await expect(connectTo(witness).get("k")).rejects.toMatchObject({ reason: "UNAUTHENTICATED" });
  await a.close();
  await connectTo(witness, token).put("k", "2");
  expect(await getText(b, "k")).toBe("2");
  await b.close();
  await witness.close();
  await expect(start("w", { join: [a.url], role: "voter" })).rejects.toThrow(
    "w is a witness of its cluster, got role voter",
  );
});

it("a standby with the name of a member is rejected with MEMBER_EXISTS", async () => {
  const { start, directoryOf } = createTestNodes();
  const voter = await start("a");
  await expect(
    start("other", { name: "a", dir: directoryOf("other"), join: [voter.url], role: "standby" }),
  ).rejects.toMatchObject({
    reason: "MEMBER_EXISTS",
  });
});

it("a voter that autopilot replaced rejoins as a standby, and a voter that leaves transfers its vote to a standby", async () => {
  const { start } = createTestNodes();
  const a = await start("a");
  const token = await addAdministrator(a);
  await a.auth.change({ enabled: true });
  const b = await start("b", { join: [a.url], token });
  const c = await start("c", { join: [a.url], token });
  const spare = await start("s", { join: [b.url], role: "standby", token });
  await b.put("k", "1");
  await b.autopilot.set({ voters: 3, replaceAfterMs: 1_000 });
  const { storeId } = await a.status();
  await a.close();
  await waitForRole(spare, "voter");

  // The node's options would form a new cluster. Its own token was revoked, and it gets a new one when it registers.
  const returned = await start("a", { token });
  await waitForRole(returned, "standby");
  await returned.close();
  await waitForRole(await start("a"), "standby");
  const [standby] = (await b.members()).standbys ?? [];
  expect([standby?.name, standby?.storeId === storeId]).toEqual(["a", false]);

  await c.close({ leave: true });
  expect(await c.closed).toEqual({ reason: "removed" });
  await eventually(async () =>
    expect((await b.members()).members.map(({ name }) => name).toSorted()).toEqual(["a", "b", "s"]),
  );
  expect(await getText(spare, "k")).toBe("1");
});
