import { useEventLoopClock } from "@quorate/harness/clock";
import { beforeEach, describe, expect, it } from "vitest";
import { type Client, connect } from "../client.ts";
import { connectTo, rejectionOf, startFakeNodes } from "../harness.test-support.ts";

beforeEach(useEventLoopClock);

/** Casts an argument that the compiler would reject but a JavaScript caller could pass. */
const unsafeCast = (value: unknown): never => value as never;
const callUntyped = <Result>(call: (...args: never[]) => Result, ...args: unknown[]): Result =>
  call(...args.map(unsafeCast));

const key = unsafeCast({ idempotencyKey: "a" });
const entry = { key: "machine/m/1", value: Buffer.from("0"), tag: undefined };

describe("R28: an unknown option", () => {
  it.each<[string, string, (client: Client, url: string) => unknown]>([
    ["put with a number for options", "number", (client) => client.put("k", "v", unsafeCast(5_000))],
    [
      "compareAndSet with a number for options",
      "number",
      (client) => client.compareAndSet("k", { absent: true }, "v", unsafeCast(5_000)),
    ],
    ["put", "overwrite", (client) => client.put("k", "v", unsafeCast({ overwrite: false }))],
    ["put", "did you mean ifRevision?", (client) => client.put("k", "v", unsafeCast({ ifRevison: "r" }))],
    ["get", "revision", (client) => client.get("k", unsafeCast({ revision: "r" }))],
    ["get with a number for options", "number", (client) => client.get("k", unsafeCast(7))],
    ["leases.revoke", "dryRun", (client) => client.leases.revoke("id", unsafeCast({ dryRun: true }))],
    ["saveBackup", "passphraseFile", (client) => client.saveBackup("/none/b", unsafeCast({ passphraseFile: "p" }))],
    [
      "the condition of compareAndSet",
      "expected.dryRun",
      (client) => client.compareAndSet("k", unsafeCast({ revision: "r", dryRun: true }), "v"),
    ],
    [
      "reconfigure",
      "members[0].witness",
      (client) => client.reconfigure([unsafeCast({ name: "n1", peerUrl: "h:1", witness: true })]),
    ],
    ["put", "ttl", (client) => client.put("k", "v", unsafeCast({ ttl: 5 }))],
    ["put", "if_absent", (client) => client.put("k", "v", unsafeCast({ if_absent: true }))],
    ["put", "idempotencyID", (client) => client.put("k", "v", unsafeCast({ idempotencyID: "a" }))],
    ["delete with a revision for options", "string", (client) => client.delete("k", unsafeCast("r1"))],
    ["execute", "ttlMs", (client) => client.machine("m", "1").execute("t", 1, unsafeCast({ ttlMs: 5_000 }))],
    ["lock", "lease", (client) => client.lock("a", unsafeCast({ lease: "id" }))],
    ["list", "startsWith", (client) => client.list(unsafeCast({ startsWith: "a" })).next()],
    [
      "compareAndSet",
      "ifAbsent",
      (client) => client.compareAndSet("k", { absent: true }, "v", unsafeCast({ ifAbsent: true })),
    ],
    [
      "the condition of compareAndSet",
      "ttlMs",
      (client) => client.compareAndSet("k", unsafeCast({ absent: true, ttlMs: 1 }), "v"),
    ],
    [
      "list with two objects",
      "single options object",
      (client) => callUntyped(client.list.bind(client), { prefix: "a" }, { limit: 1 }),
    ],
    ["watch", "key", (client) => client.watch(unsafeCast({ machine: "m", key: "k" })).next()],
    ["watch of a prefix", "id", (client) => client.watch(unsafeCast({ prefix: "k", id: "1" })).next()],
    ["transaction", "idempotencyKey", (client) => client.transaction(() => 1, key)],
    ["update", "idempotencyKey", (client) => client.update("k", () => ({}), key)],
    ["tx.put", "ifAbsent", (client) => client.transaction((tx) => tx.put("k", "v", unsafeCast({ ifAbsent: true })))],
    [
      "tx.delete",
      "ifRevision",
      (client) => client.transaction((tx) => void callUntyped(tx.delete.bind(tx), "k", { ifRevision: "r" })),
    ],
    [
      "tx.execute",
      "idempotencyKey",
      (client) => client.transaction((tx) => tx.machine("m", "1").execute(...(unsafeCast(["t", 1, key]) as [string]))),
    ],
    ["abortReconfiguration", "dryRun", (client) => client.abortReconfiguration(unsafeCast({ dryRun: true }))],
    ["addMember", "witness", (client) => client.addMember("n2", "h:1", unsafeCast({ witness: true }))],
    ["removeMember", "allowDegraded", (client) => client.removeMember("n2", unsafeCast({ allowDegraded: "false" }))],
    ["inspect", "withValue", (client, url) => client.inspect(url, unsafeCast({ key: "k", withValue: true }))],
    ["importPage", "lease", (client) => client.importPage([], unsafeCast({ lease: "l" }))],
    ["importPage", "entry.ttl", (client) => client.importPage([unsafeCast({ key: "k", value: "", ttl: 1 })])],
    ["putState", "idempotencyKey", (client) => client.putState(entry, key)],
    ["auth.change", "roles", (client) => client.auth.change(unsafeCast({ addUser: "ada", roles: ["admin"] }))],
    [
      "auth.change with two changes",
      "addUser and addRole",
      (client) => client.auth.change(unsafeCast({ addUser: "a", addRole: "r" })),
    ],
  ])("is rejected by %s, with an error that names %s, before anything is sent", async (_, name, call) => {
    const [node] = await startFakeNodes(1);
    const error = await rejectionOf((async () => call(connectTo([node]), node.url))());
    expect(error).toMatchObject({ reason: "INVALID_ARGUMENT", outcome: "not-applied" });
    expect(error.message).toContain(name);
    expect(node.calls).toEqual([]);
  });

  it.each([
    [{ clusterID: "a" }, "unknown option clusterID (did you mean clusterId?)"],
    [{ namespace: "tenant/" }, "unknown option namespace"],
    [{ ssl: {} }, "unknown option ssl"],
    [{ tls: { caFile: "ca.pem" } }, "unknown option tls.caFile"],
    [{ tls: { crl: "crl.pem" } }, "unknown option tls.crl"],
    [{ discovery: "false" }, "discovery must be true or false"],
  ])("is rejected by connect: %j", (options, message) => {
    expect(() => connect(unsafeCast({ endpoints: ["127.0.0.1:1"], ...options }))).toThrow(message);
  });
});

it("R28: an entry is a valid condition, and an undefined option counts as absent", async () => {
  const client = connectTo(await startFakeNodes(1));
  await client.put("k", "v", unsafeCast({ overwrite: undefined }));
  const read = await client.get("k");
  expect(await client.compareAndSet("k", unsafeCast(read), "w")).toMatchObject({ version: 2 });
});
