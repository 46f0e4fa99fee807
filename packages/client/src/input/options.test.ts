import { describe, expect, it } from "vitest";
import { type Client, connect } from "../client.ts";
import { clientOf, failureOf, nodes } from "../harness.test-support.ts";

/** Passes what a JavaScript caller can, and the compiler would reject. */
const untyped = (value: unknown): never => value as never;
const withExtra = <Result>(call: (...args: never[]) => Result, ...args: unknown[]): Result =>
  call(...args.map(untyped));

const misspelt = untyped({ timeout: 5 });
const key = untyped({ idempotencyKey: "a" });
const entry = { key: "machine/m/1", value: Buffer.from("0"), tag: undefined };

describe("an option that a call does not have is rejected by name, and nothing is sent", () => {
  it.each<[string, string, (client: Client, url: string) => unknown]>([
    ["get", "timeout", (client) => client.get("k", misspelt)],
    ["get with a signal for options", "AbortSignal", (client) => client.get("k", untyped(AbortSignal.abort()))],
    ["put with a number for options", "number", (client) => client.put("k", "v", untyped(5_000))],
    [
      "compareAndSet",
      "ifAbsent",
      (client) => client.compareAndSet("k", { absent: true }, "v", untyped({ ifAbsent: true })),
    ],
    ["the expected content", "ttlMs", (client) => client.compareAndSet("k", untyped({ absent: true, ttlMs: 1 }), "v")],
    [
      "list with two objects",
      "single options object",
      (client) => withExtra(client.list.bind(client), { prefix: "a" }, { limit: 1 }),
    ],
    ["watch", "key", (client) => client.watch(untyped({ machine: "m", key: "k" })).next()],
    ["watch of a key", "id", (client) => client.watch(untyped({ key: "k", id: "1" })).next()],
    ["machine", "timeout", (client) => withExtra(client.machine.bind(client), "m", "1", misspelt)],
    ["machine.get", "timeout", (client) => client.machine("m", "1").get(misspelt)],
    ["alarms", "timeout", (client) => client.alarms("m", "1", misspelt)],
    ["transaction", "idempotencyKey", (client) => client.transaction(() => 1, key)],
    ["update", "idempotencyKey", (client) => client.update("k", () => ({}), key)],
    ["tx.put", "ifAbsent", (client) => client.transaction((tx) => tx.put("k", "v", untyped({ ifAbsent: true })))],
    [
      "tx.delete",
      "ifRevision",
      (client) => client.transaction((tx) => void withExtra(tx.delete.bind(tx), "k", { ifRevision: "r" })),
    ],
    [
      "tx.execute",
      "idempotencyKey",
      (client) => client.transaction((tx) => tx.machine("m", "1").execute(...(untyped(["t", 1, key]) as [string]))),
    ],
    ["members", "timeout", (client) => client.members(misspelt)],
    ["reconfigurationStatus", "timeout", (client) => client.reconfigurationStatus(misspelt)],
    ["abortReconfiguration", "dryRun", (client) => client.abortReconfiguration(untyped({ dryRun: true }))],
    ["removeMember", "allowDegraded", (client) => client.removeMember("n2", untyped({ allowDegraded: "false" }))],
    ["status", "timeout", (client, url) => client.status(url, misspelt)],
    ["health", "timeout", (client, url) => client.health(url, misspelt)],
    ["examine", "timeout", (client, url) => client.examine(url, misspelt)],
    ["inspect", "withValue", (client, url) => client.inspect(url, untyped({ key: "k", withValue: true }))],
    ["backup", "since", (client) => client.backup(untyped({ since: "monday" }))],
    ["putState", "idempotencyKey", (client) => client.putState(entry, key)],
    ["auth.isEnabled", "timeout", (client) => client.auth.isEnabled(misspelt)],
    ["auth.whoAmI", "timeout", (client) => client.auth.whoAmI(misspelt)],
    ["auth.list", "timeout", (client) => client.auth.list(misspelt)],
    ["auth.change", "idempotencyKey", (client) => client.auth.change({ addToken: "ada" }, key)],
    ["a change", "roles", (client) => client.auth.change(untyped({ addUser: "ada", roles: ["admin"] }))],
    ["two changes", "addUser and addRole", (client) => client.auth.change(untyped({ addUser: "a", addRole: "r" }))],
  ])("%s: %s", async (_, name, call) => {
    const [node] = await nodes(1);
    const error = await failureOf((async () => call(clientOf([node]), node.url))());
    expect(error).toMatchObject({ reason: "INVALID_ARGUMENT", outcome: "not-applied" });
    expect(error.message).toContain(name);
    expect(node.calls).toEqual([]);
  });

  it.each([
    [{ timeout: 5 }, "unknown option timeout"],
    [{ tls: { caFile: "ca.pem" } }, "tls: unknown option caFile"],
  ])("connect: %j", (options, message) => {
    expect(() => connect(untyped({ endpoints: ["127.0.0.1:1"], ...options }))).toThrow(message);
  });
});
