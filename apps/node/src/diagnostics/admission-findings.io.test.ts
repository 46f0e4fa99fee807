import { connect } from "@quorate/client";
import { hangMs } from "@quorate/harness/wait";
import { Permit } from "@quorate/services/internal";
import { planWith } from "@quorate/services/store/admission/gate.test-support";
import { ManualClock } from "@quorate/services/store/base/manual-clock.test-support";
import { MemoryReplica, memoryNode } from "@quorate/services/testing/memory-node.test-support";
import { expect, it, onTestFinished } from "vitest";
import { startGrpcServer } from "../grpc/server.test-support.ts";
import { createIdleMetrics } from "../telemetry/metrics.test-support.ts";
import { diagnoseAdmission } from "./admission-findings.ts";

it("doctor and the metrics show the memory plan, and the use, wait and refusals of each lane", async () => {
  const clock = new ManualClock();
  const memory = planWith({ keys: 8_192 });
  const node = memoryNode(new MemoryReplica(), { clock, memory, requestTimeoutMs: hangMs });
  const endpoint = `http://127.0.0.1:${(await startGrpcServer(node)).port}`;
  const client = connect({ endpoints: [endpoint], timeoutMs: hangMs });
  onTestFinished(() => client.close());
  const diagnose = async (): Promise<string[]> =>
    diagnoseAdmission(await client.examine(endpoint)).map(
      ({ urgency, check, found, todo = "" }) => `${urgency} ${check}: ${found} | ${todo}`,
    );
  expect(await diagnose()).toEqual([
    expect.stringMatching(
      /^ok memory plan: .*state 533.3 MiB, .*keys 8 KiB, .*; one request may load .* transaction of [1-9]/,
    ),
    expect.stringMatching(/^ok lanes: receiving 0 B of .*, keys 0 B of 8 KiB, /),
  ]);

  const enter = (): Permit => {
    const permit = new Permit(clock.now() + 2_500, () => {});
    node.gate.enter(permit, "keys");
    return permit;
  };
  const [, first] = [enter(), enter()];
  await clock.advance(500);
  first.release();
  for (let count = 0; count < 3; count++) enter();

  const lane = "keys 12 KiB of 8 KiB (1 waiting; since the start, 0.5 s waited and 2 refused)";
  expect((await diagnose()).slice(1)).toEqual([
    expect.stringContaining(lane),
    expect.stringContaining(`note overload: the node is shedding load: lane ${lane} | send fewer requests`),
  ]);
  const scrape = await createIdleMetrics({ isScraped: false }, { gate: node.gate }).text();
  expect(scrape.split("\n").filter((line) => line.includes('="keys"'))).toEqual([
    'quorate_memory_plan_bytes{part="keys"} 8192',
    'quorate_lane_used_bytes{lane="keys"} 12288',
    'quorate_lane_limit_bytes{lane="keys"} 8192',
    'quorate_lane_waiting{lane="keys"} 1',
    'quorate_lane_wait_seconds_total{lane="keys"} 0.5',
    'quorate_lane_refused_total{lane="keys"} 2',
  ]);
});
