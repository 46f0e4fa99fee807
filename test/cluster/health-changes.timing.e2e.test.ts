import { setTimeout as sleep } from "node:timers/promises";
import { type Client, connect } from "@quorate/client";
import { type Cluster, quorate } from "@quorate/harness";
import { hangMs } from "@quorate/harness/wait";
import { expect, it, onTestFinished } from "vitest";
import { withCluster } from "./support/cluster-fixture.ts";

const changes = 20;
/** The pause between two checks of one kind. */
const pauseMs = 20;

/** Resolves with "ok", or with what is wrong. */
type Check = () => Promise<string>;

function checksOf(cluster: Cluster, client: Client, name: string): readonly Check[] {
  const { httpUrl, grpcUrl } = cluster.node(name).info;
  const get = async (path: string): Promise<string> => {
    const response = await fetch(httpUrl + path);
    const body = await response.text();
    return response.ok ? "ok" : `${path}: ${body}`;
  };
  const checkGrpc = async () => ((await client.health(grpcUrl)) === "serving" ? "ok" : `${name} is not serving`);
  return [() => get("/healthz"), () => get("/readyz"), checkGrpc];
}

/** Doctor may find that a member has just left, but no fault of the network. */
async function checkDoctor(cluster: Cluster, name: string): Promise<string> {
  const { stdout } = await quorate(["doctor", "--endpoints", cluster.node(name).info.grpcUrl]);
  return /^.*firewall.*$/m.exec(stdout)?.[0] ?? "ok";
}

/** Repeats the checks while `change` runs, and resolves with all their results. */
async function checkDuring(checks: readonly Check[], change: () => Promise<unknown>): Promise<readonly string[]> {
  const results: string[] = [];
  const done = new AbortController();
  const repeat = async (check: Check): Promise<void> => {
    for (; !done.signal.aborted; await sleep(pauseMs)) results.push(await check());
  };
  await Promise.all([...checks.map(repeat), change().finally(() => done.abort())]);
  return results;
}

/** Starts four writers. Returns a function that stops them, and resolves with the number of writes. */
function startLoad(client: Client): () => Promise<number> {
  let writes = 0;
  const done = new AbortController();
  const write = async (): Promise<void> => {
    while (!done.signal.aborted) await client.put(`load/${writes++ % 500}`, "x".repeat(100));
  };
  const writers = Promise.allSettled(Array.from({ length: 4 }, write));
  return async () => {
    done.abort();
    expect((await writers).filter(({ status }) => status === "rejected")).toEqual([]);
    return writes;
  };
}

/** Replaces the oldest of three voters again and again: in one change, or by an addition and a removal. */
async function rotateMembers(cluster: Cluster, client: Client): Promise<readonly string[]> {
  const reconfigure = async (names: readonly string[], added: string): Promise<void> => {
    await client.reconfigure(names.map((name) => ({ name, peerUrl: cluster.node(name).info.grpcUrl })));
    await cluster.settle(added);
  };
  const results: string[] = [];
  let members = ["n1", "n2", "n3"];
  for (let index = 0; index < changes; index++) {
    const [added, [oldest = "", ...others]] = [`n${index + 4}`, members];
    await cluster.start(added, ["--wait-to-join"]);
    const change = async (): Promise<void> => {
      if (index % 2 === 0) await reconfigure([oldest, ...others, added], added);
      await reconfigure([...others, added], added);
      await cluster.node(oldest).kill();
    };
    const doctor = index % 5 === 0 ? others.slice(0, 1).map((name) => () => checkDoctor(cluster, name)) : [];
    results.push(
      ...(await checkDuring([...others.flatMap((name) => checksOf(cluster, client, name)), ...doctor], change)),
    );
    members = [...others, added];
  }
  return results;
}

it(`the members that stay are healthy throughout ${changes} additions and replacements under load`, {
  timeout: 7 * hangMs,
}, async ({ annotate }) => {
  const body = async (cluster: Cluster): Promise<void> => {
    const client = connect({ endpoints: cluster.endpoints(), timeoutMs: hangMs });
    onTestFinished(() => client.close());
    const stopLoad = startLoad(client);
    const results = await rotateMembers(cluster, client);
    await annotate(`${results.length} checks beside ${await stopLoad()} writes`);
    expect(results.filter((result) => result !== "ok")).toEqual([]);
  };
  await withCluster({ names: ["n1", "n2", "n3"], flags: [] }, body, 6 * hangMs);
});
