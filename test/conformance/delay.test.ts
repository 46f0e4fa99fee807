import { hangMs } from "@quorate/harness/wait";
import { inlineMachines } from "@quorate/services";
import { expect, it } from "vitest";
import { wrapConnections } from "../../packages/replica/src/test-support/latency.test-support.ts";
import { VirtualCluster } from "../../packages/services/src/testing/virtual-cluster.test-support.ts";
import { createSeededRandom } from "../chaos/random.ts";
import { counter, valueBytesMax } from "./model.ts";
import { findModelMismatches, sampleCases } from "./suite.ts";
import { driversOf, embed } from "./virtual-nodes.ts";

// A sample of the cases on every interface that needs no socket, against three distant nodes in virtual time.

const random = createSeededRandom(Number(process.env["SEED"]));

it.each([0, random.between(1, 299), 300])(
  "the interfaces conform with round trips of 300 ms from a node to its peers, and of %i ms from them to it",
  async (inboundMs) => {
    const cluster = await VirtualCluster.of(["n1", "n2", "n3"], {
      optionsOf: () => ({ machines: inlineMachines([counter]), valueBytesMax, requestTimeoutMs: hangMs }),
      transport: (transport, clock) =>
        wrapConnections(transport, (connection, peer) => (frame) => {
          clock.after((peer === "n2" ? inboundMs : 300) / 2, () => connection.send(frame));
        }),
    });
    const nodes = { node: embed(cluster.node("n2")), observer: embed(cluster.node("n3")) };
    const found = await Promise.all(
      driversOf(cluster.node("n2")).map((driver) => findModelMismatches(nodes, driver, sampleCases(random, driver))),
    );
    expect(found.flat()).toEqual([]);
  },
);
