import { connect } from "@quorate/client";
import type { Cluster } from "@quorate/harness";
import { eventually } from "@quorate/harness/wait";
import { services } from "@quorate/protos";
import { describe, expect, it } from "vitest";
import { withEmptyCluster } from "./support/cluster-fixture.ts";
import { createClientReader, createClientWriter, roundRobin, Ledger, readBack, startWriter } from "./support/load.ts";
import { connectRawNode, fetchView } from "./support/raw.ts";

const RECONFIG_TIMEOUT_MS = 4_000;
/**
 * The coordinator sleeps right after the joint configuration is chosen, long enough for the test to fail the joining
 * nodes.
 */
const FAILPOINT = { QUORATE_UNSAFE_FAILPOINTS: "1", QUORATE_FAILPOINT: "reconfig-adopt-joint=sleep:1000" };

const losses = [
  ["killed", async (cluster: Cluster) => void (await Promise.all(joiningNodes(cluster).map((node) => node.kill())))],
  ["silent", (cluster: Cluster) => joiningNodes(cluster).forEach((node) => node.pause())],
] as const;

describe("when all joining nodes are lost right after the joint configuration is chosen", () => {
  it.concurrent.each(losses)(
    "writes stall for at most --reconfig-timeout plus one second and resume after the abort (nodes %s)",
    async (how, lose) => {
      await withEmptyCluster({ flags: ["--reconfig-timeout", `${RECONFIG_TIMEOUT_MS}ms`] }, async (cluster) => {
        await startNodes(cluster);
        const url = cluster.node("n1").info.grpcUrl;
        const { epoch } = await fetchView(url);
        const ledger = new Ledger();
        const clients = ["n1", "n2", "n3"].map((name) => connect({ endpoints: cluster.endpoints(name) }));
        const writers = clients.map((client, index) =>
          startWriter(`client ${index}`, roundRobin(keysOf(index)), ledger, createClientWriter(client)),
        );
        const countWrites = () => writers.reduce((sum, writer) => sum + writer.acknowledged(), 0);
        try {
          await eventually("the first writes", () => countWrites() > 100 || undefined);
          const ended = replaceAll(cluster);
          const isChosen = () =>
            cluster
              .node("n3")
              .logs()
              .some((line) => line.includes("reconfig-adopt-joint"));
          await eventually("the choice of the joint configuration", () => isChosen() || undefined);
          await lose(cluster);
          const isAborted = async () => {
            const view = await fetchView(url);
            return (view.epoch === epoch + 2 && !view.joint) || undefined;
          };
          await eventually("the abort", isAborted);
          expect(await ended).toMatchObject({ kind: "refused", reason: "RECONFIG_ABORTED", outcome: "not-applied" });
          const enough = countWrites() + 100;
          await eventually("the next writes", () => countWrites() > enough || undefined);
        } finally {
          const reports = await Promise.all(writers.map((writer) => writer.stop()));
          const longestMs = Math.max(...reports.map(({ longestPauseMs }) => longestPauseMs));
          console.log(`${how}: the longest pause of ${reports.length} writers was ${Math.round(longestMs)} ms`);
          expect(longestMs).toBeLessThan(RECONFIG_TIMEOUT_MS + 1_000);
          expect(longestMs).toBeGreaterThan(RECONFIG_TIMEOUT_MS / 2);
          expect(reports.flatMap(({ notApplied, unknown }) => [...notApplied, ...unknown])).toEqual([]);
        }
        expect((await fetchView(url)).members).toEqual(["n1", "n2", "n3"]);
        for (const client of clients)
          expect(await readBack(createClientReader(client), ledger, ledger.keys())).toEqual([]);
        if (how === "silent") await retryChange(cluster);
        for (const client of clients) client.close();
      });
    },
  );
});

/** Starts the members n1, n2 and n3, and their replacements n4, n5 and n6. n3 sleeps at the failpoint. */
async function startNodes(cluster: Cluster): Promise<void> {
  await Promise.all([
    cluster.form({ name: "n1" }, { name: "n2" }, { name: "n3", env: FAILPOINT }),
    ...["n4", "n5", "n6"].map((name) => cluster.start(name, ["--standby"])),
  ]);
}

function joiningNodes(cluster: Cluster): ReturnType<Cluster["node"]>[] {
  return ["n4", "n5", "n6"].map((name) => cluster.node(name));
}

/** Requests from n3 that the joining nodes replace all members. */
async function replaceAll(cluster: Cluster): Promise<unknown> {
  const node = connectRawNode(cluster.node("n3").info.grpcUrl);
  try {
    const members = joiningNodes(cluster).map(({ name, info }) => ({ name, peerUrl: info.grpcUrl }));
    return await node.stream(services.Cluster.Reconfigure, { members }, () => undefined);
  } finally {
    node.close();
  }
}

/**
 * Resumes the joining nodes, waits until they learn of the abort and become blank, and expects the same change to
 * succeed.
 */
async function retryChange(cluster: Cluster): Promise<void> {
  for (const node of joiningNodes(cluster)) node.resume();
  for (const { info } of joiningNodes(cluster)) {
    const isBlank = async () => (await fetchView(info.grpcUrl)).stage === "blank" || undefined;
    await eventually("a blank newcomer", isBlank);
  }
  expect(await replaceAll(cluster)).toMatchObject({ kind: "answered" });
}

function keysOf(writer: number): readonly string[] {
  return Array.from({ length: 10 }, (_, index) => `writer/${writer}/${index}`);
}
