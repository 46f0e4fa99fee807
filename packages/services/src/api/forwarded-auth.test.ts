import { defineMachine } from "@quorate/machine";
import type { Txn, TxnStep } from "@quorate/protos/codecs";
import type { Intent } from "@quorate/replica";
import { expect, it, vi } from "vitest";
import type { RequestContext } from "../assembly/services.ts";
import { noCredentials, toStoredToken } from "../store/auth/caller.ts";
import { type UsersChange, operator } from "../store/auth/change.ts";
import { updateUsers } from "../store/auth/update-users.ts";
import { readPendingWork } from "../actors/instances/pending-work.ts";
import { startRoutedCluster } from "../testing/routed-cluster.test-support.ts";
import { txn } from "./operations/kv.ts";
import { Pipeline } from "./pipeline.ts";

const timer = defineMachine({
  name: "timer",
  initial: 0,
  transitions: {
    start: {
      apply: (count: number) => ({ state: count + 1, alarms: { ring: { at: 1_800_000_000_000, transition: "stop" } } }),
    },
    stop: { apply: () => ({ state: 0 }) },
  },
});

const put: TxnStep = { kind: "put", key: "a", value: Buffer.from("v") };
const start: TxnStep = { kind: "execute", machine: "timer", id: "t", transition: "start", inputJson: "" };

/**
 * Creates a cluster with authentication, whose second node forwards every transaction. Ann and Bob may write, and Eve
 * may not.
 */
async function setUp(hasOtherCode = false) {
  const { clock, nodes } = await startRoutedCluster({ machines: [timer] });
  const [coordinator, sender, other] = nodes;
  if (hasOtherCode) {
    vi.spyOn(coordinator.machines, "get").mockReturnValue({ ...sender.machines.get("timer")!, fingerprint: "other" });
  }
  const changes: readonly UsersChange[] = [
    ...["ann", "bob", "eve"].flatMap((user): UsersChange[] => [
      { kind: "addUser", user, id: `id of ${user}` },
      { kind: "addToken", user, token: toStoredToken(user, 0) },
    ]),
    { kind: "giveRole", user: "ann", role: "admin" },
    { kind: "giveRole", user: "bob", role: "admin" },
    { kind: "enable" },
  ];
  for (const change of changes) await updateUsers(sender, change, operator, clock.now() + 5_000);
  await clock.sleep(1_500);
  vi.spyOn(sender.router, "coordinatorFor").mockReturnValue(coordinator.replica().status().store);
  const send = (
    node: RequestContext,
    user: string,
    success: readonly TxnStep[],
    idempotencyKey?: string,
    parts?: Partial<Txn<TxnStep>>,
  ) => {
    const pipeline = new Pipeline(node);
    const context = pipeline.contextFor(txn, {
      metadata: () => [],
      credentials: () => ({ ...noCredentials, authorization: `Bearer ${user}` }),
    });
    const call = { name: "Txn", deadline: clock.now() + 5_000, idempotencyKey, isClosed: () => false };
    return pipeline.invoke(context, txn, { compare: [], success, failure: [], preview: false, ...parts }, call);
  };
  return { clock, coordinator, sender, other, send, ranThere: vi.spyOn(coordinator.replica(), "transact") };
}

it("a transaction of an unauthorized or unauthenticated caller is not forwarded", async () => {
  const { sender, send, ranThere } = await setUp();
  await expect(send(sender, "eve", [put], "key")).rejects.toMatchObject({ reason: "PERMISSION_DENIED" });
  await expect(send(sender, "nobody", [put], "key")).rejects.toMatchObject({ reason: "UNAUTHENTICATED" });
  expect(ranThere).not.toHaveBeenCalled();
});

it("the idempotency key of a forwarded write is scoped to its user", async () => {
  const { sender, other, send } = await setUp();
  const versionOf = async (node: RequestContext, user: string) => (await send(node, user, [put], "key")).results[0];
  expect(await versionOf(sender, "ann")).toMatchObject({ version: 1 });
  expect(await versionOf(sender, "bob")).toMatchObject({ version: 2 });
  expect(sender.router.forwarded).toBe(2);
  expect(await versionOf(other, "ann")).toMatchObject({ version: 1 });
  expect(await versionOf(other, "bob")).toMatchObject({ version: 2 });
});

it("an alarm that a forwarded transition sets records the user", async () => {
  const { clock, sender, send, ranThere } = await setUp();
  await send(sender, "bob", [put, start]);
  expect(ranThere).toHaveBeenCalledOnce();
  expect(JSON.stringify((await readPendingWork(sender, "timer", "t", clock.now() + 5_000)).alarms)).toContain(
    "id of bob",
  );
});

it("a transition runs locally if the coordinator has a different version of the machine", async () => {
  const { sender, send, ranThere } = await setUp(true);
  expect(await send(sender, "bob", [put, start])).toMatchObject({ succeeded: true });
  expect(ranThere).not.toHaveBeenCalled();
});

it.each([
  ["read", ["kv/a"]],
  ["write", ["kv/a", "kv/b"]],
] as const)("a retry with %s permission on a key that it only reads declares an intent on %j", async (right, keys) => {
  const { clock, coordinator, sender, send } = await setUp();
  const changes: readonly UsersChange[] = [
    { kind: "addRole", role: "r" },
    { kind: "grant", role: "r", grant: { right: "read", on: "kv/", isPrefix: true } },
    { kind: "grant", role: "r", grant: { right: "write", on: "kv/a", isPrefix: false } },
    { kind: "grant", role: "r", grant: { right, on: "kv/b", isPrefix: false } },
    { kind: "giveRole", user: "eve", role: "r" },
  ];
  for (const change of changes) await updateUsers(sender, change, operator, clock.now() + 5_000);
  const declare = vi.fn<Intent["declare"]>();
  vi.spyOn(coordinator.replica().internal.intents, "create").mockReturnValue({ declare, withdraw: () => {} });
  const compare = ["a", "b"].map(
    (key) => ({ key, machine: "", id: "", result: "EQUAL", target: { kind: "absent" } }) as const,
  );
  await send(sender, "eve", [put], undefined, { compare, retry: { id: "r", ageMs: 0, reserveMs: 50 } });
  expect(declare.mock.calls.map(([declared]) => declared)).toEqual([keys]);
});
