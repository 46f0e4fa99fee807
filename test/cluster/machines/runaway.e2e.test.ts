import { readFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { type QuorateError, connect } from "@quorate/client";
import type { Cluster } from "@quorate/harness";
import { eventually, hangMs } from "@quorate/harness/wait";
import { describe, expect, it } from "vitest";
import { longTimeoutFlags } from "../support/flags.ts";
import { shareCluster } from "../support/shared-cluster.ts";

const NODES = ["n1", "n2", "n3"];
const MACHINE = fileURLToPath(new URL("./runaway.ts", import.meta.url));
/** Starting another runner process can be slow on a busy machine. */
const FLAGS = ["--machines", MACHINE, ...longTimeoutFlags];
/** The transitions that loop forever, exhaust memory, or block before anything is sent. */
const ENDLESS = ["loop", "buffers", "schemaBlocks"];
const OTHERS = ["arrays", "promises", "exit", "kill", "timer", "mistake", "schemaLoops"];

const getCluster = shareCluster({ names: NODES, flags: FLAGS });

describe("isolation of state machine code (R30)", () => {
  it("passes a transition's rejection code, details and message to the client unchanged", async () => {
    const cluster = getCluster();
    const client = connect({ endpoints: [cluster.node("n1").info.grpcUrl], timeoutMs: hangMs });
    const refusal = { code: "FULL", details: { count: 0 } };
    await expect(client.machine("runaway", "a").execute("refuse")).rejects.toMatchObject({
      reason: "REJECTED_BY_TRANSITION",
      message: "no seat is left",
      refusal,
    });
    client.close();
    const response = await execute(cluster, "n1", "a", "refuse");
    expect(response).toMatchObject({ status: 422, detail: "no seat is left", refusal });
    expect(loggedTransitions(cluster, "n1")).toEqual([]);
  });

  it("fails a misbehaving transition with an error that names it, and logs it only once", async () => {
    const cluster = getCluster();
    for (const transitionName of OTHERS) {
      for (const id of ["a", "a"])
        expect(await execute(cluster, "n1", id, transitionName)).toMatchObject(transitionFailure(transitionName));
    }
    await eventually(() => expect(loggedTransitions(cluster, "n1")).toEqual(OTHERS));
    expect(await execute(cluster, "n1", "a", "add")).toMatchObject({ output: 1, version: 1 });
  });

  it("keeps other requests working when transitions that loop, exhaust memory or block run on all nodes concurrently", async () => {
    const cluster = getCluster();
    const stopBackgroundLoad = startBackgroundLoad(cluster);
    const responses = await Promise.all(
      // Send the requests over both HTTP and a client's stream.
      [execute, executeByClient, execute].flatMap((edge, index) => {
        const name = NODES[index] ?? "";
        return ENDLESS.map((transitionName) => edge(cluster, name, `${name}-${transitionName}`, transitionName));
      }),
    );
    expect(responses).toMatchObject(NODES.flatMap(() => ENDLESS.map(transitionFailure)));
    // A request queued behind an endless transition waits until that transition times out.
    expect(await stopBackgroundLoad()).toEqual([]);
    for (const name of NODES) {
      await eventually(() =>
        expect(
          loggedTransitions(cluster, name)
            .filter((each) => !OTHERS.includes(each))
            .toSorted(),
        ).toEqual(ENDLESS.toSorted()),
      );
    }
    expect(await execute(cluster, "n1", "n2-loop", "add")).toMatchObject({ output: 1, version: 1 });
  });

  it("lets a node stop during an endless transition, and ends the runner processes of a killed node", async () => {
    const cluster = getCluster();
    const [stopped, killed] = [cluster.node("n1"), cluster.node("n2")];
    // A node replaces the runner processes that earlier tests have ended.
    const helpers = await eventually(() => {
      const pids = [stopped, killed].flatMap(({ pid }) => childPids(pid));
      expect(pids).toHaveLength(4);
      return pids;
    });
    const endless = Promise.allSettled(["n1", "n2"].map((name) => execute(cluster, name, name, "loop")));
    const [{ code }] = await Promise.all([stopped.stop(), killed.kill()]);
    expect(code).toBe(0);
    await eventually("the end of all that they started", () =>
      helpers.every((pid) => !isRunning(pid)) ? true : undefined,
    );
    await endless;
  });
});

function transitionFailure(transition: string): object {
  const detail = expect.stringContaining(`runaway.${transition} failed: `) as unknown;
  return { reason: "TRANSITION_FAILED", outcome: "not-applied", detail };
}

async function execute(cluster: Cluster, name: string, id: string, transition: string): Promise<unknown> {
  const response = await fetch(`${cluster.node(name).info.httpUrl}/v1/machines/runaway/${id}/execute`, {
    method: "POST",
    body: JSON.stringify(transition.startsWith("schema") ? { transition, input: 1 } : { transition }),
  });
  return await response.json();
}

async function executeByClient(cluster: Cluster, name: string, id: string, transition: string): Promise<unknown> {
  const client = connect({ endpoints: [cluster.node(name).info.grpcUrl], timeoutMs: hangMs });
  const input = transition.startsWith("schema") ? 1 : undefined;
  const response = await client
    .machine("runaway", id)
    .execute(transition, input)
    .catch((error: QuorateError) => ({ reason: error.reason, outcome: error.outcome, detail: error.message }));
  client.close();
  return response;
}

/** Returns the transition named in each error or warning in a node's log. */
function loggedTransitions(cluster: Cluster, name: string): readonly string[] {
  const records = cluster
    .node(name)
    .logs()
    .filter((line) => line.includes('"transition"'));
  return records.map((line) => (JSON.parse(line) as { readonly transition: string }).transition);
}

/**
 * Starts a background load on plain keys and another instance through every node. The returned function stops it and
 * resolves with its failures.
 */
function startBackgroundLoad(cluster: Cluster): () => Promise<readonly string[]> {
  let isOver = false;
  const failures: string[] = [];
  const users = NODES.map(async (name) => {
    const client = connect({ endpoints: [cluster.node(name).info.grpcUrl], timeoutMs: hangMs });
    const repeat = async (act: () => Promise<unknown>): Promise<void> => {
      while (!isOver) {
        await act().catch((error: unknown) => failures.push(String(error)));
        await new Promise((resolve) => setTimeout(resolve, 100));
      }
    };
    await Promise.all([
      repeat(() => client.put(`${name}-key`, "value")),
      repeat(() => client.machine("runaway", `good-${name}`).execute("add")),
    ]);
    client.close();
  });
  return async () => {
    isOver = true;
    await Promise.all(users);
    return failures;
  };
}

function childPids(pid: number | undefined): number[] {
  const children = readFileSync(`/proc/${pid}/task/${pid}/children`, "utf8").trim();
  return children === "" ? [] : children.split(" ").map(Number);
}

function isRunning(pid: number): boolean {
  try {
    return !readFileSync(`/proc/${pid}/stat`, "latin1").includes(") Z");
  } catch {
    return false;
  }
}
