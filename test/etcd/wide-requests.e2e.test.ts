import { Client, credentials } from "@grpc/grpc-js";
import { startGateway } from "@quorate/harness";
import { expect, it } from "vitest";
import { withCluster } from "../cluster/support/cluster-fixture.ts";

const limitedTo = (mebibytes: number) => ({
  NODE_OPTIONS: `--import=data:text/javascript,process.constrainedMemory=()=>${mebibytes}*2**20`,
});
const emptyObjects = (field: string, count: number): string => `{"${field}":[${"{},".repeat(count)}{}]}`;

/** Sends empty elements of the repeated field with this number, and returns the error. */
function callWide(url: string, path: string, field: number, count: number): Promise<string> {
  const client = new Client(new URL(url).host, credentials.createInsecure());
  const message = Buffer.alloc(2 * count, Buffer.of(field * 8 + 2, 0));
  const identity = (bytes: Buffer): Buffer => bytes;
  return new Promise<string>((resolve) => {
    client.makeUnaryRequest(path, identity, identity, message, (error) => resolve(String(error)));
  }).finally(() => client.close());
}

async function post(url: string, body: string): Promise<string> {
  const response = await fetch(url, { method: "POST", body, headers: { "content-type": "application/json" } });
  return `${response.status} ${await response.text()}`;
}

it("a node and a gateway with the least memory reject the widest requests, and keep serving", async () => {
  await withCluster({ names: ["n1"], flags: [], env: limitedTo(128) }, async (cluster) => {
    const { grpcUrl, httpUrl } = cluster.node("n1").info;
    expect(await callWide(grpcUrl, "/quorate.v1.KV/Txn", 2, 2_000_000)).toMatch(/INVALID_ARGUMENT.*limit of 4096/);
    expect(await callWide(grpcUrl, "/quorate.v1.KV/List", 8, 2_000_000)).toMatch(/INVALID_ARGUMENT.*limit of 4096/);
    expect(await post(`${httpUrl}/v1/txn`, emptyObjects("then", 2_000_000))).toMatch(/^400 .*at most 131072/);
    expect(await post(`${httpUrl}/v1/txn`, emptyObjects("then", 65_000))).toMatch(/^400 (?!.*131072)/);
    const poll = emptyObjects("running", 65_000);
    expect(await post(`${httpUrl}/v1/effects/m/poll`, poll)).toMatch(/^400 /);

    const { url } = await startGateway(cluster, { env: limitedTo(256) });
    expect(await callWide(url, "/etcdserverpb.KV/Txn", 1, 1_000_000)).toMatch(/INVALID_ARGUMENT.*at most 65536/);
    expect(await post(`${url}/v3/kv/txn`, emptyObjects("compare", 200_000))).toMatch(/^400 .*at most 262144/);
    expect(await post(`${url}/v3/kv/txn`, emptyObjects("compare", 130_000))).toMatch(/^400 .*at most 65536/);
    expect(await post(`${url}/v3/kv/put`, '{"key":"AQ=="}')).toMatch(/^200 /);
  });
});
