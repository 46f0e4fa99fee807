import type { Entry } from "@quorate/client";
import { expect, it, vi } from "vitest";
import { entryCodec, manifestCodec, slotCodec } from "../log/format.ts";
import { settle } from "../log/logs.test-support.ts";
import { encodeCommand } from "../store/commands.ts";
import type { Gateway, GatewayOptions } from "./api.ts";
import { TestCluster, bytes, call, put } from "./gateways.test-support.ts";
import { logPrefix, shortRevisionsKey } from "./namespace.ts";
import { openLog } from "./open-log.ts";

const prefix = logPrefix("test");
const asRoot = { signal: new AbortController().signal, credentials: { commonName: "root", receivedAt: 0 } };
const sizes = { ringSize: 32, chunkBytes: 2 ** 20, segmentBytes: 1_000 };

/** A gateway with a checkpoint of entry 1, and a put of each key from position 2. The next checkpoint is at 9. */
async function start(keys: string) {
  const original = new TestCluster();
  const gateway = await original.open("original", { sizes });
  for (const key of keys) await put(gateway, key);
  return { original, gateway };
}

/** A new cluster without the log's registers that match. */
function rescueWithout(original: TestCluster, lost?: RegExp) {
  const [cluster, reports] = [new TestCluster(original), [] as string[]];
  for (const key of cluster.entries.keys()) if (key.startsWith(prefix) && lost?.test(key)) cluster.entries.delete(key);
  const open = (name: string, options?: Partial<GatewayOptions>) =>
    cluster.open(name, { sizes, onRecovery: (message) => reports.push(message), ...options });
  return { cluster, entries: cluster.entries, reports, open };
}

async function keysOf(gateway: Gateway): Promise<string> {
  const { kvs } = await call(gateway, "range", { key: bytes("a"), rangeEnd: bytes("z") }, asRoot);
  return kvs.map(({ key }) => String(key)).join("");
}

/** The keys must outlast a lap of the ring, and a restart. */
async function expectStable({ open, cluster }: ReturnType<typeof rescueWithout>, keys: string): Promise<void> {
  const gateway = await open("first");
  expect(await keysOf(gateway)).toBe(keys);
  for (let count = 0; count <= sizes.ringSize; count++) await call(gateway, "put", { key: bytes("y") }, asRoot);
  expect([await keysOf(gateway), await keysOf(await open("second"))]).toEqual([`${keys}y`, `${keys}y`]);
  expect(cluster.fatalErrors).toEqual([]);
}

async function enableAuth(gateway: Gateway): Promise<void> {
  await call(gateway, "userAdd", { name: "root", options: { noPassword: true } });
  await call(gateway, "userGrantRole", { user: "root", role: "root" });
  await call(gateway, "authEnable", {});
}

/** Overwrites the key "a" until a sweep has dropped its old versions. */
async function sweep(gateway: Gateway): Promise<void> {
  for (let count = 0; count < 40; count++)
    await call(gateway, "put", { key: bytes("a"), value: new Uint8Array(400) }, asRoot);
  await call(gateway, "compact", { revision: gateway.metrics.revision }, asRoot);
  await vi.advanceTimersByTimeAsync(1_000);
}

function lastSegmentOf({ entries }: TestCluster): RegExp {
  return new RegExp(manifestCodec.decode(entries.get(`${prefix}manifest`)!.value).segments.at(-1)!.key);
}

it("drops and reports the entries after a hole", async () => {
  const { original, gateway } = await start("abcde");
  const rescued = rescueWithout(original, /ring\/4$/);
  expect((await rescued.open("a")).metrics.revision).toBeGreaterThan(gateway.metrics.revision);
  await expectStable(rescued, "ab");
  expect(rescued.reports).toEqual([
    "the rescued log is incomplete; dropping entries 4 to 6, and with them all writes after revision 3",
    "restoring the keys, users and roles of revision 3; authentication is DISABLED",
  ]);
});

it.each([
  ["a hole within the checkpoint", /ring\/4$/],
  ["a missing manifest", /manifest|versions/],
  ["missing segments", /segments/],
])("loses nothing to %s if other registers have the data", async (_, lost) => {
  const { original } = await start("abcdefghij");
  await expectStable(rescueWithout(original, lost), "abcdefghij");
});

it.each([
  ["its digest", false],
  ["a repeated batch, in an entry without a digest", true],
])("drops an entry that was not chosen, which it recognizes by %s", async (_, isOldFormat) => {
  const rescued = rescueWithout((await start("abcd")).original);
  const stored = (position: number): Entry => rescued.entries.get(`${prefix}ring/${position}`)!;
  const headerBytes = 12;
  const next = entryCodec.decode(slotCodec.decode(stored(5).value.subarray(headerBytes)) as Uint8Array);
  const write = (position: number, batches: typeof next.batches): void => {
    const slot = slotCodec.encode(entryCodec.encode({ ...next, batches, previousDigest: undefined }));
    const value = Buffer.concat([stored(position).value.subarray(0, headerBytes), slot]);
    rescued.entries.set(`${prefix}ring/${position}`, { ...stored(position), value });
  };
  if (isOldFormat) for (const position of [4, 5]) write(position, next.batches);
  else write(4, [{ id: "loser", commands: [encodeCommand({ put: { key: bytes("x") } })] }]);
  await expectStable(rescued, "ab");
});

it("returns to the checkpoint from before an outage, although the manifest is newer", async () => {
  const { original, gateway } = await start("abc");
  await sweep(gateway);
  const rescued = rescueWithout(original);
  await put(gateway, "d");
  await sweep(gateway);
  rescued.entries.set(`${prefix}manifest`, original.entries.get(`${prefix}manifest`)!);
  await expectStable(rescued, "abc");
});

it("refuses a part of a swept checkpoint until the loss is accepted, and keeps authentication", async () => {
  const { original, gateway } = await start("abc");
  await enableAuth(gateway);
  await sweep(gateway);
  const rescued = rescueWithout(original, new RegExp(`ring|${lastSegmentOf(original).source}`));
  const before = new Map(rescued.entries);
  await expect(rescued.open("a")).rejects.toThrow(/--unsafe-accept-loss=keys$/);
  expect(rescued.entries).toEqual(before);
  const opened = await rescued.open("a", { acceptedLosses: ["keys"] });
  expect(opened.metrics.revision).toBeGreaterThan(gateway.metrics.revision);
  expect(await keysOf(opened)).toContain("bc");
  await sweep(opened);
  await expect(put(await rescued.open("b"), "a")).rejects.toThrow("user name is empty");
});

it.each([
  ["an entry", 0, /ring\/3$/],
  ["a segment", 16, /ring|segments\/2-/],
])("refuses to lose the authentication that %s shows", async (_, puts, lost) => {
  const { original, gateway } = await start("a".repeat(1 + puts));
  await enableAuth(gateway);
  for (let count = 0; count < puts; count++) await call(gateway, "put", { key: bytes("a") }, asRoot);
  const { open, reports } = rescueWithout(original, lost);
  await expect(open("a", { acceptedLosses: ["keys"] })).rejects.toThrow(/--unsafe-accept-loss=auth$/);
  await put(await open("a", { acceptedLosses: ["auth"] }), "b");
  expect(reports.join()).toContain("every client has full access");
});

it("does not return to the middle of a finished migration", async () => {
  const original = new TestCluster();
  const observer = { onChange: () => {}, hasWatchers: () => false, onError: () => {} };
  const options = {
    client: original.createClient("copy"),
    namespace: "test",
    name: "",
    clientUrls: [],
    peerUrl: "",
    sizes,
  };
  const log = await settle(
    openLog({ ...options, ...observer, transport: vi.fn<GatewayOptions["transport"]>(), onFatal: () => {} }, observer),
  );
  const mark = { source: "etcd", revision: 5 };
  const loads = ["a", "b"].map((key) => ({
    migrationLoad: { ...mark, kvs: [{ key: bytes(key), version: 1, modRevision: 2 }] },
  }));
  for (const command of [{ migrationBegin: mark }, ...loads, { migrationFinish: mark }])
    await settle(log.submit(encodeCommand(command)));
  const rescued = rescueWithout(original, /ring\/4$/);
  await expect(rescued.open("a")).rejects.toThrow("--unsafe-accept-loss=keys,auth");
  await rescued.open("a", { acceptedLosses: ["keys", "auth"] });
  await expectStable(rescued, "a");
});

it("reuses no revision if the whole log is lost, even after a jump beyond the clock", async () => {
  const { original } = await start("a");
  original.entries.delete(shortRevisionsKey("test"));
  const restored = rescueWithout(original);
  const revision = await put(await restored.open("a"), "b");
  const { open } = rescueWithout(restored.cluster, /./);
  await expect(open("b")).rejects.toThrow("--unsafe-accept-loss=keys,auth");
  expect((await open("b", { acceptedLosses: ["keys", "auth"] })).metrics.revision).toBeGreaterThan(revision);
});

it("keeps the writes that are made while another gateway's repair is stalled", async () => {
  const rescued = rescueWithout((await start("abcde")).original, /ring\/4$/);
  const client = rescued.cluster.createClient("slow");
  const repairAndWrite = async (): Promise<void> => {
    const gateway = await rescued.open("fast");
    for (let count = 0; count < sizes.ringSize; count++) await put(gateway, "f");
    await settle(gateway.close());
  };
  let fast: Promise<unknown> | undefined;
  const stalled: typeof client.put = async (...args) => {
    await (fast ??= repairAndWrite());
    return await client.put(...args);
  };
  await rescued.open("slow", { client: { ...client, put: stalled } });
  await expectStable(rescued, "abf");
});

it.each([1, 2, 3, 6, 20, 34, 36])("completes a repair that stopped after %i writes", async (writes) => {
  const rescued = rescueWithout((await start("abcde")).original, /ring\/4$/);
  let remaining = writes;
  rescued.cluster.failure = (name) => (name === "a write" && remaining-- <= 0 ? new Error("crash") : undefined);
  await expect(rescued.open("a")).rejects.toThrow("crash");
  await expectStable(rescued, "ab");
});

it("does not roll back a damaged log whose adoption marker is empty", async () => {
  const { original } = await start("abcde");
  await settle(original.createClient("old").put(shortRevisionsKey("test"), ""));
  original.entries.delete(`${prefix}ring/4`);
  await expect(original.open("a", { sizes })).rejects.toThrow("the log is corrupt after entry 3");
});
