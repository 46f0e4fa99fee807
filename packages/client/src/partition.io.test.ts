import { useEventLoopClock } from "@quorate/harness/clock";
import { startProxy } from "@quorate/harness/network";
import { eventually } from "@quorate/harness/wait";
import { beforeEach, expect, it, onTestFinished } from "vitest";
import { connectTo, startFakeNodes } from "./harness.test-support.ts";

beforeEach(useEventLoopClock);

it("a read sent during a network partition completes once the partition heals, even if the old connection stays dead", async () => {
  const [node] = await startFakeNodes(1);
  const proxy = await startProxy(node.url);
  onTestFinished(proxy.close);
  // The fake node advertises no other URL, so all traffic goes through the proxy.
  const client = connectTo([proxy.url]);
  await client.put("k", "v");
  proxy.link.freeze();
  proxy.link.set({ kind: "half-open" });
  const before = proxy.link.accepted;
  const read = client.get("k");
  await eventually(() => expect(proxy.link.accepted).toBeGreaterThan(before));
  proxy.link.freeze();
  proxy.link.heal();
  expect(Buffer.from((await read)?.value ?? []).toString()).toBe("v");
  await client.put("k", "w");
});
