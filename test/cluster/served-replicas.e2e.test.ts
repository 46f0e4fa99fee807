import { readFileSync } from "node:fs";
import { join } from "node:path";
import { connect } from "@quorate/client";
import { createTempDirectory, quorate } from "@quorate/harness";
import { eventually, hangMs } from "@quorate/harness/wait";
import { createMemoryDisk, createMemoryStore } from "@quorate/replica/memory";
import { type ServeReplicaOptions, deadlineIn, serveReplica } from "@quorate/transport-grpc";
import { expect, it, onTestFinished } from "vitest";

// Tests the admin service of `serveReplica` through the client.

async function start(node: string, options: Partial<ServeReplicaOptions> = {}) {
  const store = createMemoryStore(createMemoryDisk());
  const quiet = { observe: () => {}, onTransportEvent: () => {} };
  const served = await serveReplica({ node, address: "http://127.0.0.1:0", store, ...quiet, ...options });
  onTestFinished(() => served.close());
  return { ...served, name: node };
}

function clientOf(options: Parameters<typeof connect>[0]) {
  const client = connect({ timeoutMs: hangMs, ...options });
  onTestFinished(() => client.close());
  return client;
}

it("with mutual TLS, only the selected certificate changes the members, and a wiped one is filled again", async () => {
  const { path, remove } = createTempDirectory("served");
  onTestFinished(remove);
  expect(await quorate(["cert", "node", "--client", "operator", "--client", "app", "--out", path])).toMatchObject({
    code: 0,
  });
  const filesOf = (name: string) => ({
    ca: join(path, "ca.pem"),
    cert: join(path, `${name}.pem`),
    key: join(path, `${name}.key`),
  });
  const { ca, cert, key } = filesOf("node");
  const tls = { ca: readFileSync(ca), cert: readFileSync(cert), key: readFileSync(key) };
  const options = {
    address: "https://127.0.0.1:0",
    tls,
    admin: async ({ subject }: { subject: string }) => subject === "CN=operator",
  };
  const [a, b, c] = [await start("a", options), await start("b", options), await start("c", options)];
  const members = [a, b, c].map(({ name, address }) => ({ name, peerUrl: address }));
  await a.replica.form();
  await a.replica.change("k", () => ({ kind: "write", payload: Uint8Array.of(7), output: null }), deadlineIn(hangMs));
  const denied = clientOf({ endpoints: [a.address], tls: filesOf("app") }).reconfigure(members);
  await expect(denied).rejects.toMatchObject({ reason: "PERMISSION_DENIED", outcome: "not-applied" });

  const client = clientOf({ endpoints: [a.address], tls: filesOf("operator") });
  const preview = { failuresToleratedBefore: 0, failuresToleratedAfter: 1, copyTo: ["b", "c"], keysToCopy: 1 };
  expect((await client.reconfigure(members, { dryRun: true })).preview).toEqual(preview);
  await client.reconfigure(members, { changeId: "grow" });
  await eventually(async () => expect((await client.members()).failuresTolerated).toBe(1));
  await c.close();
  await eventually(async () => expect((await client.members()).unreachable).toEqual([c.replica.status().store]));
  const wiped = await start("c", { ...options, address: c.address });
  const { result } = await client.reconfigure(members);
  expect(result).toMatchObject({ state: "DONE", added: ["c"], removed: ["c"] });

  await a.close();
  expect((await wiped.replica.read("k", deadlineIn(hangMs)))?.payload).toEqual(Uint8Array.of(7));
  for await (const { changes } of clientOf({ endpoints: [b.address], tls: filesOf("operator") }).watchMembers()) {
    if (changes.at(-1)?.state !== "DONE") continue;
    expect(changes).toMatchObject([{ id: "grow" }, { id: result?.id }]);
    break;
  }
});

it("rejects bad requests and other clusters, and serves nothing without the option", async () => {
  const [a, plain] = [await start("a", { admin: true }), await start("plain")];
  await Promise.all([a.replica.form(), plain.replica.form()]);
  const client = clientOf({ endpoints: [a.address] });
  await expect(client.addMember("b", "http://0.0.0.0:1")).rejects.toMatchObject({ reason: "INVALID_ARGUMENT" });
  await expect(client.removeMember("a", { changeId: "a b" })).rejects.toMatchObject({ reason: "INVALID_ARGUMENT" });
  await expect(client.removeMember("a")).rejects.toMatchObject({ reason: "LAST_MEMBER", outcome: "not-applied" });
  await expect(client.abortReconfiguration()).rejects.toMatchObject({ reason: "EPOCH_MISMATCH" });
  const foreign = clientOf({ endpoints: [a.address], clusterId: "other" });
  await expect(foreign.removeMember("a")).rejects.toMatchObject({ reason: "CLUSTER_ID_MISMATCH" });
  await expect(clientOf({ endpoints: [plain.address] }).members()).rejects.toThrow(/implement|support/);
  await expect(start("b", { admin: () => true })).rejects.toThrow("with `tls` a function");
});
