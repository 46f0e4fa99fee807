import { useEventLoopClock } from "@quorate/harness/clock";
import { beforeEach, expect, it } from "vitest";
import { connectTo, rejectionOf, startFakeNodes } from "../harness.test-support.ts";

beforeEach(useEventLoopClock);

// An unhandled rejection fails the run of this file.

it("a transaction that times out rejects, and its later operations need not be awaited", async () => {
  const [node] = await startFakeNodes(1);
  const [resumed, finished] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
  const running = connectTo([node], { timeoutMs: 200 }).transaction(async (tx) => {
    await resumed.promise;
    void tx.put("k", "v");
    void tx.delete("k");
    void tx.machine("m", "1").execute("go");
    setImmediate(() => finished.resolve());
  });
  expect(await rejectionOf(running)).toMatchObject({ reason: "DEADLINE", outcome: "not-applied" });
  resumed.resolve();
  await finished.promise;
});

it("a transaction commits nothing if a write follows a read that its function did not await", async () => {
  const [node] = await startFakeNodes(1);
  const previews: boolean[] = [];
  node.on["Txn"] = ({ preview }: { readonly preview: boolean }) => {
    previews.push(preview);
    return { succeeded: true, results: [{ kind: "get", value: Buffer.from("v"), revision: "r", version: 1 }] };
  };
  const running = connectTo([node]).transaction(async (tx) => {
    await tx.put("first", "half");
    void tx.get("k").then(async () => {
      for (let depth = 0; depth < 20; depth++) await Promise.resolve();
      void tx.put("second", "half");
    });
  });
  expect((await rejectionOf(running)).message).toContain("await all of its operations");
  expect(previews).not.toContain(false);
});
