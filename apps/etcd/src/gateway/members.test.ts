import { expect, it } from "vitest";
import type { Gateway, GatewayOptions } from "./api.ts";
import { TestCluster, bytes, call } from "./gateways.test-support.ts";
import { Members } from "./members.ts";

async function namesAt(gateway: Gateway): Promise<string[]> {
  return (await call(gateway, "memberList", {})).members.map(({ name }) => name).toSorted();
}

it("skips a registration that cannot be decoded", async () => {
  const cluster = new TestCluster();
  const a = await cluster.open("a");
  const [key, entry] = [...cluster.entries].find(([name]) => name.includes("/members/"))!;
  cluster.entries.set(`${key}0`, { ...entry, value: bytes("hello") });
  await cluster.open("b");
  expect(await namesAt(a)).toEqual(["a", "b"]);
});

it("a restored cluster does not list the gateways of the original", async () => {
  const original = new TestCluster();
  await original.open("a");
  expect(await namesAt(await new TestCluster(original).open("b"))).toEqual(["b"]);
});

it("a shutdown cancels a registration that is reading the list", async () => {
  const shutdown = new AbortController();
  const client = {
    put: async () => undefined,
    async *list({ signal }: { readonly signal?: AbortSignal }) {
      shutdown.abort(new Error("shutting down"));
      signal?.throwIfAborted();
      yield* [];
    },
  };
  const members = new Members({ client, peerUrl: "a" } as unknown as GatewayOptions, "cluster", "process");
  await expect(members.register(shutdown.signal)).rejects.toThrow("shutting down");
});
