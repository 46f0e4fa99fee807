import { once } from "node:events";
import { type IncomingMessage, request } from "node:http";
import { join } from "node:path";
import { type Client, connect } from "@quorate/client";
import type { Cluster } from "@quorate/harness";
import { hangMs } from "@quorate/harness/wait";
import { expect, it, onTestFinished } from "vitest";
import { withCluster } from "../support/cluster-fixture.ts";

const names = ["n1", "n2", "n3"];
const flags = ["--machines", join(import.meta.dirname, "stock.ts")];

function clientOf(cluster: Cluster, ...nodes: readonly string[]): Client {
  const client = connect({
    endpoints: nodes.map((name) => cluster.node(name).info.grpcUrl),
    discovery: false,
    timeoutMs: hangMs,
  });
  onTestFinished(() => client.close());
  return client;
}

const execute = (client: Client, transition: string, idempotencyKey?: string) =>
  client.machine("stock", "a").execute(transition, undefined, { idempotencyKey });

it("a request delayed in a frozen node is not applied after its retry was rejected, and a timeout there has an unknown outcome", async () => {
  await withCluster({ names, flags }, async (cluster) => {
    const signalNode = (name: string, which: NodeJS.Signals) => process.kill(cluster.node(name).pid as number, which);
    const [client, stranded] = [clientOf(cluster, "n2"), clientOf(cluster, "n1", "n2")];
    await stranded.put("k", "before");

    signalNode("n1", "SIGSTOP");
    const url = `${cluster.node("n1").info.httpUrl}/v1/machines/stock/a/execute`;
    const delayed = request(url, { method: "POST", headers: { "idempotency-key": "take" } });
    await once(delayed.end('{"transition":"take"}'), "finish");
    const rejection = { reason: "REJECTED_BY_TRANSITION", outcome: "not-applied", refusal: { code: "SOLD_OUT" } };
    await expect(execute(client, "take", "take")).rejects.toMatchObject(rejection);
    await execute(client, "add");
    signalNode("n1", "SIGCONT");
    const [response] = (await once(delayed, "response")) as [IncomingMessage];
    expect(response.resume().statusCode).toBe(422);
    expect((await client.machine("stock", "a").get()).state).toBe(1);

    await cluster.node("n1").stop();
    await stranded.put("k", "through n2");
    signalNode("n2", "SIGSTOP");
    const put = stranded.put("k", "after", { idempotencyKey: "put", timeoutMs: 1_000 });
    await expect(put.finally(() => signalNode("n2", "SIGCONT"))).rejects.toMatchObject({ outcome: "unknown" });
  });
});
