import { cpSync, rmSync } from "node:fs";
import { freePort } from "@quorate/harness/ports";
import { eventually } from "@quorate/harness/wait";
import { expect, it, onTestFinished } from "vitest";
import { addAdministrator, createTestNodes } from "./cluster.test-support.ts";
import type { EmbeddedNode } from "./open.ts";
import { rescue } from "./rescue.ts";

const waitForRole = (node: EmbeddedNode, role: string): Promise<void> =>
  eventually(async () => expect([(await node.status()).role, await node.health()]).toEqual([role, "serving"]));

const getText = async (node: EmbeddedNode, key: string): Promise<string> =>
  Buffer.from((await node.get(key))?.value ?? []).toString();

/** Waits for a log message, and returns the groups of its match. */
const waitForLog = (log: () => string, pattern: RegExp): Promise<string[]> =>
  eventually(() => {
    expect(log()).toMatch(pattern);
    return pattern.exec(log())?.slice(1) ?? [];
  });

it("a voter that left the cluster restarts as a standby with unchanged options, even while all members are down", async () => {
  const { start, logOf } = createTestNodes();
  const a = await start("a");
  const b = await start("b", { join: [a.url] });
  const s = await start("s", { join: [a.url], role: "standby" });
  await a.put("k", "1");
  await a.autopilot.set({});
  await b.close({ leave: true });
  await waitForRole(s, "voter");
  await Promise.all([a.close(), s.close()]);
  const restarting = start("b", { join: [a.url] });
  await waitForLog(() => logOf("b"), /it becomes a standby once the members have confirmed that/);
  const [again] = await Promise.all([restarting, start("a"), start("s", { join: [a.url], role: "standby" })]);
  await waitForRole(again, "standby");
  expect(await getText(again, "k")).toBe("1");
});

it("a reimaged initial member logs the `member add` command, and joins after that command is run", async () => {
  const { start, directoryOf, logOf } = createTestNodes();
  const peers = { a: `http://127.0.0.1:${await freePort()}`, b: `http://127.0.0.1:${await freePort()}` };
  const startPeer = (name: "a" | "b") => start(name, { peers, listen: peers[name] });
  const [a, b] = await Promise.all([startPeer("a"), startPeer("b")]);
  expect(logOf("a") + logOf("b")).not.toContain("already running");
  await b.put("k", "1");
  await b.removeMember("a");
  await a.close();
  rmSync(directoryOf("a"), { recursive: true });
  const starting = startPeer("a");
  const [name = "", url = "", endpoints] = await waitForLog(
    () => logOf("a"),
    /`quorate member add (\S+) --peer-urls (\S+) --endpoints (\S+)`/,
  );
  expect(endpoints).toBe(b.url);
  await b.addMember(name, url);
  expect(await getText(await starting, "k")).toBe("1");
});

it("a promoted standby replaces its store if it starts from a copy taken before its promotion", async () => {
  const { start, directoryOf, logOf } = createTestNodes();
  const a = await start("a");
  await start("b", { join: [a.url] });
  const options = { join: [a.url], role: "standby" } as const;
  await (await start("s", options)).close();
  cpSync(directoryOf("s"), directoryOf("copy"), { recursive: true });
  const s = await start("s", options);
  await a.addMember("s", s.url);
  await s.put("k", "1");
  const { storeId } = await s.status();
  await s.close();
  // An embedded node cannot restart its process, so the program opens it again.
  const startFromCopy = () => start("s", { ...options, dir: directoryOf("copy") });
  const first = startFromCopy()
    .then((node) => node.closed)
    .catch(() => undefined);
  await waitForLog(() => logOf("s"), /the store is damaged/);
  await first;
  const replaced = await startFromCopy();
  await waitForRole(replaced, "voter");
  expect((await replaced.status()).storeId).not.toBe(storeId);
  expect(await getText(replaced, "k")).toBe("1");
});

it("a copy of a running standby's directory is rejected, and the node joins with an empty directory", async () => {
  const { start, directoryOf } = createTestNodes();
  const a = await start("a");
  const options = { join: [a.url], role: "standby" } as const;
  await (await start("s", options)).close();
  cpSync(directoryOf("s"), directoryOf("t"), { recursive: true });
  const s = await start("s", options);
  await expect(start("t", options)).rejects.toThrow("start this node with an empty data directory and its own name");
  expect((await a.members()).standbys).toMatchObject([{ name: "s", peerUrl: s.url }]);
  rmSync(directoryOf("t"), { recursive: true });
  await start("t", options);
  expect((await a.members()).standbys).toMatchObject([{ name: "s" }, { name: "t" }]);
});

it.each([false, true])(
  "a witness of a former cluster logs how to join the restored cluster (authentication: %s)",
  async (isSecured) => {
    const { start, directoryOf, logOf } = createTestNodes();
    const old = await start("a");
    const witness = await start("w", { join: [old.url], role: "witness" });
    await Promise.all([old.close(), witness.close()]);
    const dir = directoryOf("restored");
    await rescue({ from: [directoryOf("a")], dir, name: "a", advertise: old.url });
    const a = await start("a", { dir });
    await a.put("k", "1");
    const token = isSecured ? await addAdministrator(a) : undefined;
    if (isSecured) await a.auth.change({ enabled: true });
    const waiting = new AbortController();
    onTestFinished(() => waiting.abort());
    const stranded = start("w", { join: [a.url], role: "witness", signal: waiting.signal }).then(
      (node) => node.close(),
      () => {},
    );
    const [url = ""] = await waitForLog(
      () => logOf("w"),
      /restart it with an empty --data-dir and --join (\S+) --role witness/,
    );
    waiting.abort();
    await stranded;
    rmSync(directoryOf("w"), { recursive: true });
    const joined = await start("w", { join: [url], role: "witness", token });
    await waitForRole(joined, "witness");
    expect(await getText(joined, "k")).toBe("1");
  },
);

it("a standby with neverPromote is promoted only after a restart without the option", async () => {
  const { start } = createTestNodes();
  const a = await start("a");
  const options = { join: [a.url], role: "standby" } as const;
  const s = await start("s", { ...options, neverPromote: true });
  await expect(a.addMember("s", s.url)).rejects.toThrow("restart it without that option");
  // The cluster's registry of standbys does not list this URL, so it cannot enforce `neverPromote`.
  await expect(a.addMember("s", s.url.replace("127.0.0.1", "localhost"))).rejects.toThrow("must have a blank");
  await a.autopilot.set({ voters: 2 });
  const nodes = [{ name: "a" }, { name: "s", health: "reachable", note: "started with --never-promote" }];
  await eventually(async () => expect(await a.autopilot.status()).toMatchObject({ reason: "no-standby", nodes }));
  await s.close();
  await waitForRole(await start("s", options), "voter");
});
