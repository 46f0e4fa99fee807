import { type TestCluster, type TestClusterOptions, type TestNode, startTestCluster } from "./cluster.test-support.ts";
import type { Applied, Change } from "../api/change.ts";
import { ManualClock } from "./manual-clock.test-support.ts";
import { decodeText, encodeText } from "../encoding/text.ts";

/** A cluster in virtual time. Waiting costs a test no real time, and a busy machine does not slow the cluster down. */
export interface VirtualCluster extends TestCluster {
  readonly clock: ManualClock;
  readonly change: <Output>(
    node: TestNode,
    key: string,
    change: Change<Output>,
    timeoutMs?: number,
  ) => Promise<Applied<Output>>;
  /** The time of the cluster's clock. */
  readonly now: () => number;
  readonly put: (node: TestNode, key: string, text: string) => Promise<Applied<undefined>>;
  readonly remove: (node: TestNode, key: string) => Promise<Applied<undefined>>;
  readonly get: (node: TestNode, key: string) => Promise<string | undefined>;
  /** Resolves after `ms` of virtual time. */
  readonly pause: (ms: number) => Promise<void>;
  /** Resolves when the condition holds. After `timeoutMs` of virtual time, rejects with an error that names `what`. */
  readonly until: (what: string, condition: () => boolean | Promise<boolean>, timeoutMs?: number) => Promise<void>;
}

/** The default timeouts of an operation and of `until`. */
const operationTimeoutMs = 5_000;
const awaitedMsMax = 60_000;

/** Starts nodes like {@link startTestCluster}. Virtual time advances continuously until the cluster is closed. */
export async function startVirtualCluster(
  names: readonly string[],
  seed: number,
  options: Omit<TestClusterOptions, "clock"> = {},
): Promise<VirtualCluster> {
  const clock = new ManualClock();
  let isOver = false;
  const advanceUntilClosed = async () => {
    while (!isOver) await clock.advance(5);
  };
  const flowing = advanceUntilClosed();
  const cluster = await startTestCluster(names, seed, { ...options, clock });
  const change: VirtualCluster["change"] = (node, key, change, timeoutMs = operationTimeoutMs) =>
    node.replica.change(key, change, clock.now() + timeoutMs);
  return {
    ...cluster,
    clock,
    change,
    now: clock.now,
    put: (node, key, text) =>
      change(node, key, () => ({ kind: "write", payload: encodeText(text), output: undefined })),
    remove: (node, key) => change(node, key, () => ({ kind: "delete", output: undefined })),
    get: async (node, key) => {
      const current = await node.replica.read(key, clock.now() + operationTimeoutMs);
      return current && decodeText(current.payload);
    },
    pause: (ms) => clock.sleep(ms),
    until: async (what, condition, timeoutMs = awaitedMsMax) => {
      for (const deadline = clock.now() + timeoutMs; !(await condition()); await clock.sleep(10)) {
        if (clock.now() > deadline) throw new Error(`still waiting after ${timeoutMs} ms: ${what}`);
      }
    },
    close: async () => {
      await cluster.close();
      isOver = true;
      await flowing;
    },
  };
}
