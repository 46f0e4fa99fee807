import { describe, expect, it, vi } from "vitest";
import type { RequestContext } from "../assembly/services.ts";
import { noCredentials, toStoredToken } from "../store/auth/caller.ts";
import { type UsersChange, operator } from "../store/auth/change.ts";
import { withCaller } from "../store/auth/context.ts";
import { updateUsers } from "../store/auth/update-users.ts";
import { getKey } from "../store/kv/kv.ts";
import { pageBytesMax } from "../store/admission/cost.ts";
import { grantLease } from "../store/leases/lease.ts";
import { startRoutedCluster } from "../testing/routed-cluster.test-support.ts";
import { readKeys } from "../store/txn/txn.ts";
import { type Put, put } from "../store/writes/write.ts";

const value = Buffer.from("v");
const deadlineOf = ({ clock }: RequestContext) => clock.now() + 5_000;
const get = (node: RequestContext, key: string) => getKey(node, key, deadlineOf(node));
const attach = (node: RequestContext, key: string, options?: Partial<Put>) =>
  put(node, { key, value, expiry: { lease: "l" }, ...options }, deadlineOf(node));
const query = { prefix: "", after: "", limit: 0, reverse: false, mark: "", snapshot: true, keysOnly: false };
const read = (node: RequestContext, keys: readonly string[]) => readKeys(node, { ...query, keys }, deadlineOf(node));

/** Starts a cluster with the lease `l`. The sender regards the registers with this prefix as contended. */
async function setUp(contendedPrefix?: string) {
  const cluster = await startRoutedCluster();
  const { clock, nodes } = cluster;
  const [coordinator, sender] = nodes;
  await grantLease(coordinator, { id: "l", ttlMs: 60_000 }, deadlineOf(coordinator));
  const relay = sender.replica().relay;
  if (contendedPrefix !== undefined)
    vi.spyOn(relay.placement, "isContended").mockImplementation((key) => key.startsWith(contendedPrefix));
  return { cluster, clock, nodes, coordinator, sender, relay };
}

it("uncontended lease puts and snapshot reads stay local, even if another node holds the promises", async () => {
  const { clock, coordinator, sender, relay } = await setUp();
  const sent = vi.spyOn(relay, "send");
  for (const act of [
    () => attach(sender, "a"),
    () => attach(sender, "a", { idempotencyKey: "k" }),
    () => read(sender, ["a", "b"]),
  ]) {
    await attach(coordinator, "a").then(() => clock.sleep(1_500));
    await act();
  }
  expect(sent).not.toHaveBeenCalled();
});

describe("a put with a contended lease", () => {
  it("runs at the owner, and returns the revision and version that it wrote", async () => {
    const { nodes } = await setUp();
    const write = async (node: RequestContext, caller: number) => {
      for (let version = 1; version <= 5; version++) {
        const { revision, ...written } = await attach(node, `k${caller}`);
        expect(written).toEqual({ version, created: version === 1 });
        expect(await get(node, `k${caller}`)).toMatchObject({ revision, version, tag: "l" });
      }
    };
    await Promise.all([...nodes, ...nodes, ...nodes].map(write));
    expect(nodes.map(({ router }) => router.forwarded > 0)).toEqual([false, true, true]);
  });

  it("has its own outcome if another put of its batch is rejected", async () => {
    const { sender } = await setUp("time/lease/");
    const puts = ["a", "a", "b"].map((key) => attach(sender, key, { condition: { kind: "absent" } }));
    puts.push(attach(sender, "c", { expiry: { lease: "missing" } }));
    expect(await Promise.allSettled(puts)).toMatchObject([
      { value: { version: 1 } },
      { reason: { reason: "KEY_EXISTS", outcome: "not-applied" } },
      { value: { version: 1 } },
      { reason: { reason: "LEASE_NOT_FOUND", outcome: "not-applied" } },
    ]);
    const condition = { holds: () => false, refusal: "KEY_EXISTS", text: "" } as const;
    await expect(attach(sender, "a", { condition })).rejects.toMatchObject({ reason: "KEY_EXISTS" });
  });

  it.each(["relay", "relayed"])(
    "is applied once, and returns its revision, if the %s message arrives too late",
    async (kind) => {
      const { cluster, clock, sender } = await setUp("time/lease/");
      const late: (() => void)[] = [];
      cluster.route = ({ messages }, deliver) =>
        messages.some(({ body }) => body.kind === kind) ? void late.push(deliver) : deliver();
      const { revision } = await attach(sender, "a");
      for (const deliver of late.splice(0)) deliver();
      expect(await clock.sleep(500).then(() => get(sender, "a"))).toMatchObject({ revision, version: 1 });
    },
  );

  it("is forwarded in a full batch, although the revisions enlarge the recorded result", async () => {
    const { sender } = await setUp("time/lease/");
    await Promise.all(Array.from({ length: 101 }, (_, index) => attach(sender, `k${index}`)));
    expect(sender.router.forwarded).toBe(2);
  });

  it("is declined by a coordinator that ignores the lease fields", async () => {
    const { coordinator, sender, relay } = await setUp("time/lease/");
    const send = relay.send.bind(relay);
    const sent = vi.spyOn(relay, "send").mockImplementation((store, request, deadline) => {
      const renamed = Buffer.from(request).toString("latin1").replace('"leases":', '"unread":');
      return send(store, Buffer.from(renamed, "latin1"), deadline);
    });
    const ranThere = vi.spyOn(coordinator.replica(), "transact");
    expect(await attach(sender, "a")).toMatchObject({ version: 1 });
    expect(await attach(sender, "a", { idempotencyKey: "k" })).toMatchObject({ version: 2 });
    expect(sent).toHaveBeenCalledTimes(2);
    expect(ranThere).not.toHaveBeenCalled();
  });

  it.each(["batch", "transaction"])("R27: needs the same permissions in a forwarded %s", async (form) => {
    const { clock, coordinator, sender } = await setUp("time/lease/owned");
    const changes: readonly UsersChange[] = [
      { kind: "addRole", role: "writer" },
      { kind: "grant", role: "writer", grant: { right: "write", on: "kv/k", isPrefix: true } },
      ...["ann", "bob", "root"].flatMap((user): UsersChange[] => [
        { kind: "addUser", user, id: `id of ${user}` },
        { kind: "addToken", user, token: toStoredToken(user, 0) },
        { kind: "giveRole", user, role: user === "root" ? "admin" : "writer" },
      ]),
      { kind: "enable" },
    ];
    for (const change of changes) await updateUsers(sender, change, operator, deadlineOf(sender));
    await clock.sleep(1_500);
    const asUser = (user: string) =>
      withCaller(sender, sender.access.callerWith({ ...noCredentials, authorization: `Bearer ${user}` }));
    await grantLease(asUser("ann"), { id: "owned", ttlMs: 60_000 }, deadlineOf(sender));
    const audits = [sender, coordinator].map(({ access }) => vi.spyOn(access.audit, "refused"));
    const write = (user: string, key = `k-${user}`) =>
      attach(asUser(user), key, { expiry: { lease: "owned" }, idempotencyKey: form === "batch" ? undefined : key });

    for (const user of ["ann", "root"]) await write(user);
    expect(sender.router.forwarded).toBe(2);
    await expect(write("bob")).rejects.toThrow("lease owned belongs to another user");
    await expect(write("root", "other")).rejects.toThrow("does not have write permission");
    expect(audits.map(({ mock }) => mock.calls.map(([{ user }]) => user))).toEqual([["bob", "root"], []]);
    const mixed = ["ann", "ann", "root", "bob"].map((user, at) => write(user, `k${at}`));
    const [written, denied] = [
      { status: "fulfilled" },
      { reason: { reason: "PERMISSION_DENIED", outcome: "not-applied" } },
    ];
    expect(await Promise.allSettled(mixed)).toMatchObject([written, written, written, denied]);
  });
});

describe("a snapshot read of contended keys", () => {
  it("runs at the owner, and returns the same entries as a local read", async () => {
    const { coordinator, sender } = await setUp("kv/");
    await Promise.all([attach(coordinator, "a"), attach(coordinator, "b", { value: Buffer.alloc(0) })]);
    const readAt = async (node: RequestContext) => {
      const { entries } = await read(node, ["b", "missing", "a", "b"]);
      return entries.map((entry) => ({ ...entry, value: [...entry.value] }));
    };
    expect(await readAt(sender)).toEqual(await readAt(coordinator));
    expect(sender.router.forwarded).toBe(1);
  });

  it.each([3, 7])("reports the page limit for %i values of half that size", async (length) => {
    const { coordinator, sender } = await setUp("kv/");
    const keys = Array.from({ length }, (_, at) => `k${at}`);
    for (const key of keys)
      await put(coordinator, { key, value: Buffer.alloc(pageBytesMax / 2) }, deadlineOf(coordinator));
    await expect(read(sender, keys)).rejects.toThrow(String(pageBytesMax));
  });
});
