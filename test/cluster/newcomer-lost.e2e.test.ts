import { connect } from "@quorate/client";
import type { Cluster } from "@quorate/harness";
import { Network } from "@quorate/harness/network";
import { freePort } from "@quorate/harness/ports";
import { eventually } from "@quorate/harness/wait";
import { mapConcurrently } from "@quorate/primitives";
import { describe, expect, it } from "vitest";
import { withEmptyCluster } from "./support/cluster-fixture.ts";
import { type CommandResult, quorate } from "./support/cli.ts";
import { fetchView } from "./support/raw.ts";

const KEYS = 300;
const RECONFIG_TIMEOUT_MS = 5_000;
/** How long the coordinator n2 sleeps at the step at which n4 is lost. */
const FAILPOINT_MS = 1_000;
const PAUSE_MS = 2_000;

/** The target member set of each change, starting from n1, n2 and n3. */
const targets = {
  add: ["n1", "n2", "n3", "n4"],
  replace: ["n1", "n2", "n4"],
  "3 to 5": ["n1", "n2", "n3", "n4", "n5"],
} as const;
type Change = keyof typeof targets;

/** How n4 is lost. A paused node resumes before the coordinator gives up on it. */
type Loss = "killed" | "cut off" | "paused";

// @quorate/replica has a test that tries every step with every kind of loss, in virtual time.
const cases: readonly (readonly [change: Change, loss: Loss, step: string])[] = [
  ["replace", "killed", "reconfig-copy"],
  ["3 to 5", "cut off", "reconfig-list"],
  ["add", "paused", "reconfig-copy"],
];

describe("a membership change that loses a joining node", () => {
  it.concurrent.each(cases)(
    "%s: completes with all data or aborts naming the node, if the node is %s at %s",
    async (change, loss, step) => {
      const network = new Network();
      const settings = { flags: ["--reconfig-timeout", `${RECONFIG_TIMEOUT_MS}ms`] };
      const losing = withEmptyCluster(settings, async (cluster) => {
        const port = await freePort();
        const url = await network.openProxy("n4", port);
        const n4 = ["--standby", "--listen-url", `http://127.0.0.1:${port}`, "--advertise-url", url];
        await startNodes(cluster, change, n4, `${step}=sleep:${FAILPOINT_MS}`);
        const { epoch } = await fetchView(cluster.node("n2").info.grpcUrl);
        const ended = requestChange(cluster, change, url);
        await eventually(step, () => logsOf(cluster, "n2").includes(`: ${step}`) || undefined);
        const recover = await injectLoss(cluster, network, loss, n4);
        const end = await ended;
        if (loss === "paused") {
          expect(end).toMatchObject({ code: 0 });
        } else {
          expect(end).toMatchObject({ code: 4, stderr: expect.stringContaining(`n4 at ${url} did not answer`) });
          const isLogged = () => logsOf(cluster, "n2").includes(`n4 at ${url} did not answer`) || undefined;
          await eventually("n2 to log the abort", isLogged);
          expect(logsOf(cluster, "n2")).not.toContain("reconfig-done");
        }
        await recover();
        const members = loss === "paused" ? targets[change] : ["n1", "n2", "n3"];
        await eventually("the members to agree and to be whole", () => haveConverged(cluster, members, epoch + 2));
      });
      await losing.finally(() => void network.close());
    },
  );
});

/** Starts the members n1, n2 and n3, and the joining nodes. n2 sleeps at the failpoint. */
async function startNodes(cluster: Cluster, change: Change, n4: readonly string[], failpoint: string): Promise<void> {
  const env = { QUORATE_UNSAFE_FAILPOINTS: "1", QUORATE_FAILPOINT: failpoint };
  await Promise.all([
    cluster.form({ name: "n1" }, { name: "n2", env }, { name: "n3" }),
    cluster.start("n4", n4),
    ...(change === "3 to 5" ? [cluster.start("n5", ["--standby"])] : []),
  ]);
  const client = connect({ endpoints: cluster.endpoints("n1") });
  const keys = Array.from({ length: KEYS }, (_, index) => `key/${index}`);
  await mapConcurrently(keys, KEYS, async (key) => void (await client.put(key, "value")));
  client.close();
}

/** Requests the change from n2 through the CLI. */
function requestChange(cluster: Cluster, change: Change, url: string): Promise<CommandResult> {
  const urlOf = (name: string) => (name === "n4" ? url : cluster.node(name).info.grpcUrl);
  const argsByChange = {
    add: () => ["member", "add", "n4", "--peer-urls", url],
    replace: () => ["member", "replace", "n3", "n4", "--peer-urls", url],
    "3 to 5": () => ["reconfig", "--members", targets["3 to 5"].map((name) => `${name}=${urlOf(name)}`).join()],
  };
  return quorate([...argsByChange[change](), "--endpoints", urlOf("n2")]);
}

/** Injects the loss of n4. Resolves with a function that brings n4 back, unless it returns on its own. */
async function injectLoss(
  cluster: Cluster,
  network: Network,
  loss: Loss,
  flags: readonly string[],
): Promise<() => Promise<unknown>> {
  const node = cluster.node("n4");
  switch (loss) {
    case "killed":
      await node.kill();
      return () => cluster.start("n4", flags);
    case "paused":
      node.pause();
      setTimeout(() => node.resume(), PAUSE_MS);
      return async () => undefined;
    case "cut off": {
      // This network does not identify the source of a connection, so all connections to n4 share one link.
      const link = network.link(Network.clients, "n4");
      link.set({ kind: "half-open" });
      return async () => link.heal();
    }
  }
}

/** Whether exactly these nodes are members of one stable configuration, and each has every key. */
async function haveConverged(cluster: Cluster, members: readonly string[], epoch: number): Promise<true | undefined> {
  for (const name of members) {
    const view = await fetchView(cluster.node(name).info.grpcUrl);
    const isRight = !view.joint && view.epoch === epoch && view.members.join() === members.join();
    const registers = await countRegisters(cluster, name);
    // The count includes the configuration register.
    if (!isRight || registers !== KEYS + 1) throw new Error(`${name}: ${registers} of ${JSON.stringify(view)}`);
  }
  return true;
}

async function countRegisters(cluster: Cluster, name: string): Promise<number> {
  const response = await fetch(`${cluster.node(name).info.httpUrl}/v1/status`);
  const { registers } = (await response.json()) as { readonly registers: number };
  return registers;
}

function logsOf(cluster: Cluster, name: string): string {
  return cluster.node(name).logs().join("\n");
}
