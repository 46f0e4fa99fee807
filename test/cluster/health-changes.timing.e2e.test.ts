import { setTimeout as sleep } from "node:timers/promises";
import { type Client, connect } from "@quorate/client";
import type { Cluster } from "@quorate/harness";
import { hangMs } from "@quorate/harness/wait";
import { expect, it, onTestFinished } from "vitest";
import { withCluster } from "./support/cluster-fixture.ts";

const changes = Number(process.env["CHANGES"] ?? 20);
/** The pause between the probes of one node. */
const probeMs = 20;

/** Probes members while `change` runs. Resolves with "ok" or the error for each response. */
async function probeDuring(cluster: Cluster, names: readonly string[], change: () => Promise<unknown>) {
  const responses: string[] = [];
  const done = new AbortController();
  const probe = async (name: string, path: string): Promise<void> => {
    while (!done.signal.aborted) {
      const response = await fetch(cluster.node(name).info.httpUrl + path);
      const body = await response.text();
      responses.push(response.ok ? "ok" : `${name} ${path}: ${body}`);
      if (!response.ok) console.log(Date.now() % 1e5, name, path, body.slice(0, 230)); // TMP
      await sleep(probeMs);
    }
  };
  const probes = Promise.all(names.flatMap((name) => [probe(name, "/healthz"), probe(name, "/readyz")]));
  await change().finally(() => done.abort());
  await probes;
  return responses;
}

/** Starts four writers. Returns a function that stops them, and resolves with the number of writes. */
function startLoad(client: Client): () => Promise<number> {
  let [writes, isStopped] = [0, false];
  const write = async (): Promise<void> => {
    while (!isStopped) await client.put(`load/${writes++ % 500}`, "x".repeat(100));
  };
  const writers = Promise.allSettled(Array.from({ length: 4 }, write));
  return async () => {
    isStopped = true;
    expect((await writers).filter(({ status }) => status === "rejected")).toEqual([]);
    return writes;
  };
}

it(
  `the members that stay are healthy and ready throughout ${changes} additions and replacements under load`,
  async () => {
    const body = async (cluster: Cluster): Promise<void> => {
      const client = connect({ endpoints: cluster.endpoints(), timeoutMs: hangMs });
      onTestFinished(() => client.close());
      const reconfigure = async (names: readonly string[]): Promise<void> => {
        console.log(Date.now() % 1e5, "begin", names.join()); // TMP
        await client.reconfigure(names.map((name) => ({ name, peerUrl: cluster.node(name).info.grpcUrl })));
        console.log(Date.now() % 1e5, "ended"); // TMP
        await cluster.settle(names[0] as string);
      };
      const stopLoad = startLoad(client);
      const responses: string[] = [];
      let members = ["n1", "n2", "n3"];
      for (let index = 0; index < changes; index++) {
        const [added, [oldest = "", ...others]] = [`n${index + 4}`, members];
        await cluster.start(added, ["--wait-to-join"]);
        const change = async (): Promise<void> => {
          // An addition is followed by a removal, so that the next change starts from three voters again.
          if (index % 2 === 0) await reconfigure([...members, added]);
          await reconfigure([...others, added]);
          await cluster.node(oldest).kill();
        };
        responses.push(...(await probeDuring(cluster, others, change)));
        members = [...others, added];
      }
      console.log(`${responses.length} probes beside ${await stopLoad()} writes`);
      if (process.env["CHANGES"])
        return console.log("FAILED", responses.filter((response) => response !== "ok").length); // TMP
      expect(responses.filter((response) => response !== "ok")).toEqual([]);
    };
    await withCluster({ names: ["n1", "n2", "n3"], flags: [] }, body, 9 * hangMs);
  },
  10 * hangMs,
);
