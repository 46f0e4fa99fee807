import { connect } from "@quorate/client";
import type { Cluster } from "@quorate/harness";
import { hangMs } from "@quorate/harness/wait";
import { onTestFinished } from "vitest";
import { type Ledger, type Writer, createClientWriter, startWriter } from "./load.ts";

/** Starts four writers on each of n1, n2 and n3, which stop with the test. Half of their writes create a key. */
export function startWriters(cluster: Cluster, ledger: Ledger, round = 1): readonly Writer[] {
  return ["n1", "n2", "n3"].flatMap((name) => {
    const client = connect({ endpoints: cluster.endpoints(name), timeoutMs: hangMs });
    const writers = Array.from({ length: 4 }, (_, index) => {
      const own = `${round}/${name}/${index}`;
      const keyOf = (turn: number) => `${own}/${turn % 2 === 0 ? turn % 20 : turn}`;
      return startWriter(own, keyOf, ledger, createClientWriter(client));
    });
    onTestFinished(async () => {
      client.close();
      await Promise.allSettled(writers.map((writer) => writer.stop()));
    });
    return writers;
  });
}
