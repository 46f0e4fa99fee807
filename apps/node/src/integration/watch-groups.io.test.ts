import { eventually, hangMs } from "@quorate/harness/wait";
import type { Replica } from "@quorate/replica";
import { expect, it, onTestFinished, vi } from "vitest";
import { startTestServers, tokenOf } from "./interfaces.test-support.ts";
import { connectClient } from "./client.test-support.ts";

/** Writes keys in one transaction. The value of each key is its name. */
function writeAll(replica: Pick<Replica, "transact">, deadline: number, keys: readonly string[]): Promise<void> {
  const writes = new Map(keys.map((key) => [`kv/${key}`, Buffer.from(key)]));
  return replica.transact([...writes.keys()], () => ({ writes, output: undefined }), deadline);
}

it("a gRPC or REST watch marks the last key that the user may read as the last event of a transaction", async () => {
  const { url, http, replica, node, enable } = await startTestServers({
    ada: [{ right: "read", on: "kv/app/", isPrefix: true }],
  });
  await enable();
  const client = connectClient(url, { token: tokenOf("ada") });
  const seen: string[] = [];
  void (async () => {
    for await (const event of client.watch({ prefix: "" })) {
      seen.push(event.type === "synced" ? event.type : `${event.key} ${event.more}`);
    }
  })().catch(() => undefined);
  const headers = { authorization: `Bearer ${tokenOf("ada")}` };
  const { body } = await fetch(`${await http.listen({ host: "127.0.0.1", port: 0 })}/v1/watch?prefix=`, { headers });
  let text = "";
  const abort = new AbortController();
  onTestFinished(() => abort.abort());
  const sink = new WritableStream<Uint8Array>({ write: (chunk) => void (text += Buffer.from(chunk).toString()) });
  void body?.pipeTo(sink, { signal: abort.signal }).catch(() => undefined);
  await eventually(() => expect([seen, text]).toEqual([["synced"], expect.stringContaining("synced")]));

  await writeAll(replica, node.clock.now() + hangMs, ["a", "app/1", "app/2", "z"]);

  const parseRestEvents = () => [...text.matchAll(/^data: (\{"key.*)$/gm)].map(([, data = ""]) => JSON.parse(data));
  await eventually(() => expect([seen.length, parseRestEvents().length]).toEqual([3, 2]));
  const expected = ["app/1 true", "app/2 undefined"];
  expect([seen.slice(1), parseRestEvents().map(({ key, more }) => `${key} ${more}`)]).toEqual([expected, expected]);
});

it("R85: a large value that waits for the hidden rest of its group is counted, and then ends the group", async () => {
  const { url, replica, node, enable } = await startTestServers({
    ada: [{ right: "read", on: "kv/app/", isPrefix: true }],
  });
  await enable();
  const reserve = node.gate.watchEvents.reserve.bind(node.gate.watchEvents);
  let peakBytes = 0;
  vi.spyOn(node.gate.watchEvents, "reserve").mockImplementation(() => {
    const { resize } = reserve();
    return {
      resize(...args) {
        const turn = resize(...args);
        peakBytes = Math.max(peakBytes, node.gate.watchEvents.usage.bytes);
        return turn;
      },
    };
  });
  const seen: string[] = [];
  void (async () => {
    for await (const event of connectClient(url, { token: tokenOf("ada") }).watch({ prefix: "" }))
      seen.push(event.type === "synced" ? event.type : `${event.key} ${event.more}`);
  })().catch(() => undefined);
  await eventually(() => expect(seen).toEqual(["synced"]));
  const writes = new Map(["kv/app/1", "kv/z"].map((key) => [key, Buffer.alloc(600_000)]));
  await replica.transact([...writes.keys()], () => ({ writes, output: undefined }), node.clock.now() + hangMs);
  await eventually(() => expect([seen, node.gate.watchEvents.usage.bytes]).toEqual([["synced", "app/1 undefined"], 0]));
  expect([node.watchers.resyncs, Math.floor(peakBytes / 600_000)]).toEqual([0, 2]);
});
