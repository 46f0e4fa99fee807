import { connect } from "@quorate/client";
import { eventually, hangMs } from "@quorate/harness/wait";
import { createMemoryDisk, createMemoryStore } from "@quorate/replica/memory";
import { serveReplica } from "@quorate/transport-grpc";
import { expect, it, onTestFinished } from "vitest";
import { runCli } from "../fake-cluster.test-support.ts";

async function start(node: string) {
  const store = createMemoryStore(createMemoryDisk());
  const quiet = { observe: () => {}, onTransportEvent: () => {} };
  const served = await serveReplica({ node, address: "http://127.0.0.1:0", store, admin: true, ...quiet });
  onTestFinished(() => served.close());
  return served;
}

it("endpoint health calls a served replica healthy only while it is a member with a quorum", async () => {
  const [a, b] = [await start("a"), await start("b")];
  const client = connect({ endpoints: [a.address], timeoutMs: hangMs });
  onTestFinished(() => client.close());
  const answers = { status: (url: string) => client.status(url), health: (url: string) => client.health(url) };
  const check = (url: string) => runCli(["endpoint", "health", "--endpoints", url], { answers });
  const unhealthy = { code: 5, stdout: expect.stringContaining("is unhealthy: the replica is not a member") };
  await a.replica.form();
  expect(await check(a.address)).toMatchObject({ code: 0, stdout: expect.stringContaining("is healthy") });
  expect(await check(b.address)).toMatchObject(unhealthy);
  await client.addMember("b", b.address);
  await eventually(async () => expect(await check(b.address)).toMatchObject({ code: 0 }));
  await b.close();
  await eventually(async () => expect(await check(a.address)).toMatchObject(unhealthy));
});
