import { services } from "@quorate/protos/codecs";
import { expect, it, onTestFinished } from "vitest";
import { VirtualCluster } from "../../testing/virtual-cluster.test-support.ts";
import { inProcessConnection } from "./in-process.ts";
import { RpcServer } from "./server.ts";

it("serves the first watches of a burst before it creates the last, and serves all after a half-close", async () => {
  const cluster = await VirtualCluster.of(["a"]);
  const node = cluster.node("a");
  const connection = inProcessConnection(new RpcServer(node));
  onTestFinished(() => connection.destroy());
  const { path, requestSerialize, responseDeserialize } = services.Watch.Watch;
  const openAtResponse: number[] = [];
  const call = connection.call(path, undefined, {
    message: (bytes) => openAtResponse.push(...responseDeserialize(bytes).watches.map(() => node.watchers.watches)),
    ended: () => {},
  });
  for (let id = 1; id <= 1_000; id++) call.write(requestSerialize({ create: { id, key: "k" } }));
  call.end();
  await cluster.waitUntil(() => openAtResponse.length === 1_000);
  expect(openAtResponse[0]).toBeLessThan(1_000);
});
