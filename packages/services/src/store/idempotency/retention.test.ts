import { streamOf } from "@quorate/simulator/services";
import { expect, it, vi } from "vitest";
import { noCredentials, toStoredToken } from "../auth/caller.ts";
import { type UsersChange, operator } from "../auth/change.ts";
import { withCaller } from "../auth/context.ts";
import { updateUsers } from "../auth/update-users.ts";
import { leasePrefix } from "../leases/content.ts";
import { type StoreNode, startRoutedStoreCluster } from "../../testing/store-nodes.test-support.ts";
import { put } from "../writes/write.ts";
import { digestOf } from "./record.ts";

const users = ["ann", "bob", "eve"];
const retentionMs = 10 * 60_000;
/** No multiple of this is close to the retention period, so a record is either retained or has been deleted. */
const stepMs = 135_000;
const seed = Number(process.env["SEED"] ?? 1);

/** Three nodes with authentication. `write` resolves with the version that the request's first application produced. */
async function setUp() {
  const { clock, nodes } = await startRoutedStoreCluster();
  const changes = users.flatMap((user): UsersChange[] => [
    { kind: "addUser", user, id: `id of ${user}` },
    { kind: "addToken", user, token: toStoredToken(user, 0) },
    { kind: "giveRole", user, role: "admin" },
  ]);
  for (const change of [...changes, { kind: "enable" } as const]) {
    await updateUsers(nodes[0], change, operator, clock.now() + 5_000);
  }
  await clock.sleep(1_500);
  const write = async (node: StoreNode, user: string, idempotencyKey: string): Promise<number> => {
    const context = withCaller(node, node.access.callerWith({ ...noCredentials, authorization: `Bearer ${user}` }));
    return (await put(context, { key: "k", value: Buffer.from("v"), idempotencyKey }, clock.now() + 5_000)).version;
  };
  return { clock, nodes, write };
}

it("a request locks only one idempotency record if no other user has used its key", async () => {
  const { nodes, write } = await setUp();
  const transact = vi.spyOn(nodes[0].replica(), "transact");
  await write(nodes[0], "ann", "key");
  expect(transact.mock.calls.map(([registers]) => registers.length)).toEqual([2]);
});

it("R16: users who use the same idempotency key have independent retention periods", async () => {
  const { clock, nodes, write } = await setUp();
  const stream = streamOf(seed);
  const requests = users.flatMap((user) => Array.from({ length: 20 }, (_, key) => [user, String(key)] as const));
  const applied = new Map<string, { readonly version: number; readonly atMs: number }>();
  for (const user of users) await write(nodes[0], user, "never repeated");
  let applications = users.length;
  for (let step = 0; step < 10; step++) {
    const [atMs, before] = [clock.now(), applications];
    const check = async ([user, key]: readonly [string, string]): Promise<void> => {
      const name = `${user} with key ${key}`;
      const versions = await Promise.all([0, 1].map(() => write(stream.pick(nodes), user, key)));
      const [version = 0] = versions;
      const last = applied.get(name);
      if (last !== undefined && atMs - last.atMs < retentionMs) {
        return expect(versions, `${name} is retained`).toEqual([last.version, last.version]);
      }
      expect(version, `${name} is unused`).toBeGreaterThan(before);
      expect(versions, `${name} is applied once`).toEqual([version, version]);
      applied.set(name, { version, atMs });
      applications++;
    };
    await Promise.all(requests.filter(() => stream.chance(0.3)).map(check));
    await clock.sleep(stepMs);
  }
  const replica = nodes[0].replica();
  expect(await replica.read("kv/k", clock.now() + 5_000)).toMatchObject({ version: applications });
  // Two retention periods have passed, so even the marker of a collision has been deleted.
  const key = digestOf("never repeated");
  expect(await replica.read(`${leasePrefix}~done.${key}`, clock.now() + 5_000)).toBeUndefined();
});
