import { membersOf } from "@quorate/membership";
import { expect, it } from "vitest";
import { VirtualCluster } from "../../testing/virtual-cluster.test-support.ts";
import { sweepMs } from "./directory.ts";

const fortyDaysMs = 40 * 24 * 60 * 60 * 1000;

it.each([
  ["ahead", fortyDaysMs],
  ["behind", -fortyDaysMs],
])(
  "a replaced voter may return as a standby while one clock is %s, until a majority of the clocks pass the time limit",
  async (_, errorMs) => {
    const cluster = await VirtualCluster.of(["n1", "n2", "n3", "old"]);
    const { directory, replica } = cluster.node("n1");
    const old = membersOf(replica().status().configuration!).find(({ node }) => node === "old")!;
    cluster.host("n1").wallErrorMs = errorMs;
    await cluster.sleep(2_000);
    await directory.invite(old, Infinity);
    await cluster.reconfigure("n1", ["n1", "n2", "n3"]);
    const namesAfterSweep = async (): Promise<string[]> => {
      await cluster.sleep(2 * sweepMs);
      return directory.entries.map(({ name }) => name);
    };
    expect(await namesAfterSweep()).toEqual(["old"]);
    Object.assign(cluster.host("n1"), { wallErrorMs: 0 });
    cluster.host("n2").wallErrorMs = fortyDaysMs;
    expect(await namesAfterSweep()).toEqual(["old"]);
    cluster.host("n3").wallErrorMs = fortyDaysMs;
    expect(await namesAfterSweep()).toEqual([]);
  },
);
