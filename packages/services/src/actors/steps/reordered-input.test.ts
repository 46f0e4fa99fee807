import { defineMachine } from "@quorate/machine";
import type { Txn, TxnStep } from "@quorate/protos/codecs";
import { expect, it, vi } from "vitest";
import { z } from "zod";
import { startRoutedCluster } from "../../testing/routed-cluster.test-support.ts";
import { runTxn } from "../../store/writes/write.ts";

const counter = defineMachine({
  name: "counter",
  initial: 0,
  transitions: {
    add: { input: z.unknown(), apply: (state: number) => ({ state: state + 1, output: state + 1 }) },
  },
});

/** Forwards a request with an idempotency key, and retries it with the keys of its input in another order. */
async function retryWithReorderedInput(): Promise<unknown> {
  const { clock, nodes } = await startRoutedCluster({ machines: [counter] });
  const [, sender] = nodes;
  vi.spyOn(sender.router, "coordinatorFor").mockImplementation(() => sender.replica().relay.coordinator());
  const send = (inputJson: string) => {
    const step = { kind: "execute", machine: "counter", id: "a", transition: "add", inputJson } as const;
    const txn: Txn<TxnStep> = { kind: "txn", compare: [], success: [step], failure: [], preview: false };
    return runTxn(sender, { txn, idempotencyKey: "k" }, clock.now() + 5_000);
  };
  await send('{"b":2,"a":1}');
  expect(sender.router.forwarded).toBe(1);
  return await send('{"a":1,"b":2}');
}

it("R16: a forwarded retry with reordered JSON keys returns the recorded result", async () => {
  expect(await retryWithReorderedInput()).toMatchObject({ results: [{ outputJson: "1" }] });
});
