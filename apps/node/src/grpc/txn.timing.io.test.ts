import { type Client } from "@quorate/client";
import { describe, expect, it } from "vitest";
import { connectAsEmbedder } from "../embedded/in-process.test-support.ts";
import { MemoryReplica, memoryNode } from "@quorate/services/testing/memory-node.test-support";
import { startGrpcServer } from "./server.test-support.ts";
import { connectClient } from "../integration/client.test-support.ts";

const toText = (value: Uint8Array | undefined): string | undefined => value && Buffer.from(value).toString();

async function connectOverGrpc(): Promise<Client> {
  return connectClient(`http://127.0.0.1:${(await startGrpcServer(memoryNode(new MemoryReplica()))).port}`);
}

async function connectInProcess(): Promise<Client> {
  return connectAsEmbedder(memoryNode(new MemoryReplica())).client;
}

describe.each([
  ["over gRPC", connectOverGrpc],
  ["in an embedded node", connectInProcess],
])("a client transaction %s", (_, open) => {
  it("is not starved by a competitor that commits continuously", async () => {
    const client = await open();
    const sleep = (ms: number): Promise<void> => new Promise((resolve) => setTimeout(resolve, ms));
    const increment = (): Promise<void> =>
      client.transaction(async (tx) => {
        const count = Number(toText((await tx.get("count"))?.value) ?? 0);
        await sleep(5);
        await tx.put("count", String(count + 1));
      });
    let [others, isOver] = [0, false];
    const busy = (async () => {
      for (; !isOver; others++) {
        await increment();
        await sleep(2);
      }
    })();
    for (let count = 0; count < 20; count++) await increment();
    const meanwhile = others;
    isOver = true;
    await busy;
    expect(meanwhile).toBeLessThan(60);
    expect(toText((await client.get("count"))?.value)).toBe(String(20 + others));
  });

  it("honours its timeout and signal if its function hangs or it keeps conflicting", async () => {
    const client = await open();
    const endless = client.transaction(() => new Promise(() => undefined), { timeoutMs: 50 });
    await expect(endless).rejects.toMatchObject({ reason: "DEADLINE", outcome: "not-applied" });
    const signal = AbortSignal.timeout(50);
    const stopped = client.transaction(() => new Promise(() => undefined), { signal });
    await expect(stopped).rejects.toMatchObject({
      reason: "CANCELLED",
      outcome: "not-applied",
      cause: expect.any(DOMException),
    });
    const starved = client.transaction(
      async (tx) => {
        await tx.get("a");
        await client.put("a", "faster");
        await tx.put("a", "slower");
      },
      { timeoutMs: 2_000 },
    );
    await expect(starved).rejects.toMatchObject({ reason: "DEADLINE", outcome: "not-applied" });
  });
});
