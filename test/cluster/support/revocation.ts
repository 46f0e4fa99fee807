import { readFileSync } from "node:fs";
import { join } from "node:path";
import { type Client, connect } from "@quorate/client";
import type { Cluster } from "@quorate/harness";
import { eventually, hangMs } from "@quorate/harness/wait";
import { expect, onTestFinished } from "vitest";
import { addAdministrator } from "./cluster-fixture.ts";
import {
  Ledger,
  type WriterReport,
  createClientReader,
  createClientWriter,
  readBack,
  startWriter,
  waitForWrites,
} from "./load.ts";
import { exchangeBytes } from "./peer-stream.ts";

/** The peer keys and the token in a node's data directory. */
interface Credentials {
  readonly keys: string;
  readonly token: string;
}

export function clientOf(endpoints: readonly string[], token?: string): Client {
  const client = connect({ endpoints, token, timeoutMs: hangMs });
  onTestFinished(() => client.close());
  return client;
}

/** Resolves when every member has saved the peer key and its own token. */
export async function enableAuthentication(cluster: Cluster): Promise<{ client: Client; token: string }> {
  const token = await addAdministrator(clientOf(cluster.endpoints()));
  const client = clientOf(cluster.endpoints(), token);
  await client.auth.change({ enabled: true });
  for (const { info } of cluster.runningNodes()) {
    const own = await eventually(() => credentialsOf(cluster, info.name));
    for (const url of cluster.endpoints()) await eventually(() => clientOf([url], own.token).auth.whoAmI());
  }
  return { client, token };
}

export function credentialsOf(cluster: Cluster, name: string): Credentials {
  const read = (file: string): string => readFileSync(join(cluster.node(name).directory, file), "utf8");
  return {
    keys: (JSON.parse(read("quorate-peers.json")) as { keys: string }).keys,
    token: read("quorate-pass").trim(),
  };
}

export async function expectRevoked(
  cluster: Cluster,
  name: string,
  { keys, token }: Credentials = credentialsOf(cluster, name),
): Promise<void> {
  for (const { info } of cluster.runningNodes().filter((node) => node.info.name !== name)) {
    const stream = () => exchangeBytes(info.grpcUrl, [], { credential: keys });
    await eventually(async () => expect((await stream()).code).toBe("UNAUTHENTICATED"));
    const read = () => clientOf([info.grpcUrl], token).get("a");
    await eventually(() => expect(read()).rejects.toMatchObject({ reason: "UNAUTHENTICATED" }));
  }
}

/**
 * Removes members from a cluster with authentication, while clients write through n1, n2 and n3. Checks that each loses
 * its access, and that no acknowledged write is lost.
 */
export async function removeUnderWrites(
  cluster: Cluster,
  token: string,
  names: readonly string[],
): Promise<readonly WriterReport[]> {
  const remaining = ["n1", "n2", "n3"];
  const ledger = new Ledger();
  const writers = remaining.flatMap((name) => {
    const client = connect({ endpoints: cluster.endpoints(name), token, discovery: false, timeoutMs: hangMs });
    onTestFinished(() => client.close());
    const write = createClientWriter(client);
    return [
      startWriter(name, (turn) => `${name}/${turn}`, ledger, write),
      // Writes to a contended key are forwarded between the members. No ledger can predict its value.
      startWriter(`${name}, shared key`, String, new Ledger(), (_, value) => write("shared", value)),
    ];
  });
  const admin = clientOf(cluster.endpoints("n1"), token);
  try {
    for (const name of names) {
      await waitForWrites(writers);
      const old = credentialsOf(cluster, name);
      await admin.removeMember(name);
      await cluster.node(name).waitForExit();
      for (const member of remaining)
        await eventually(() => expect(credentialsOf(cluster, member).keys).not.toBe(old.keys));
      await expectRevoked(cluster, name, old);
    }
    await waitForWrites(writers);
  } finally {
    await Promise.allSettled(writers.map((writer) => writer.stop()));
  }
  expect(await readBack(createClientReader(admin), ledger, ledger.keys())).toEqual([]);
  return await Promise.all(writers.map((writer) => writer.stop()));
}
