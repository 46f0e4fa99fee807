import { readResponses } from "@quorate/protos/calls";
import { type SessionOperation, WireWriter, writeRequest } from "@quorate/protos/codecs";
import { expect, it } from "vitest";
import { VirtualCluster } from "../../testing/virtual-cluster.test-support.ts";
import type { Stream } from "../operation.ts";
import { Pipeline } from "../pipeline.ts";
import { busyLanes, planWith } from "../../store/admission/gate.test-support.ts";
import { Permit } from "../../store/admission/lane.ts";
import { Session } from "./session.ts";

const put = { kind: "put", key: "k", value: Buffer.of(1) } as const;

/** Sends requests in one message to a node that has memory for one put, and that is busy for `busyMs`. */
async function sendWhileBusy(
  timeoutsMs: readonly number[],
  busyMs: number,
  last: SessionOperation = put,
  others: SessionOperation = put,
) {
  const memory = planWith({ keys: 1, machines: 1 });
  const cluster = await VirtualCluster.of(["a"], { optionsOf: () => ({ memory }) });
  const node = cluster.node("a");
  const startedAt = cluster.now();
  const writer = new WireWriter();
  for (const [id, timeoutMs] of timeoutsMs.entries())
    writeRequest(writer, id, timeoutMs, id === timeoutsMs.length - 1 ? last : others);
  const results: unknown[] = [];
  let receive = (): void => {};
  const stream: Stream<Buffer, Buffer> = {
    timeoutMs: Number.POSITIVE_INFINITY,
    unsent: 0,
    isClosed: () => false,
    onClose: () => () => {},
    read(onRequest, onEnd) {
      receive = () => {
        onRequest(writer.finish());
        onEnd();
      };
    },
    pause() {},
    resume() {},
    abort() {},
    write(message, onSent) {
      for (const { id, result } of readResponses(message).responses)
        results[id] = { ...result, atMs: cluster.now() - startedAt };
      node.clock.defer(() => onSent?.());
    },
  };
  const session = new Session(new Pipeline(node), node, stream);
  const busy = new Permit(Infinity, () => {});
  node.gate.enter(busy, others === put ? "keys" : "machines");
  receive();
  await cluster.sleep(busyMs);
  busy.release();
  await session.ended;
  await cluster.sleep(1);
  expect(busyLanes(node)).toEqual([]);
  return results;
}

it("runs a backlog of requests in their order", async () => {
  const timeoutsMs = Array.from({ length: 150 }, () => 0);
  expect(await sendWhileBusy(timeoutsMs, 10)).toMatchObject(timeoutsMs.map((_, id) => ({ version: id + 1 })));
});

it("R89: does not start a request that has spent half of its time in the session's backlog", async () => {
  const rejected = { reason: "OVERLOADED", outcome: "not-applied" };
  const results = await sendWhileBusy([5_000, 1_000, 300, 5_000], 600);
  expect(results).toMatchObject([{ version: 1 }, rejected, rejected, { version: 2 }]);
});

it("starts a late poll, because it is the worker's heartbeat", async () => {
  const poll = { machine: "absent", types: ["mail"], limit: 1, waitMs: 0, worker: "w", ttlMs: 0, running: [] };
  const results = await sendWhileBusy([5_000, 1_000], 600, { kind: "pollEffects", ...poll, sequence: 0, version: 0 });
  expect(results).toMatchObject([{ version: 1 }, { reason: "UNKNOWN_MACHINE" }]);
});

it("R30: keeps a burst for state machines in its backlog, which a put passes", async () => {
  const read = { kind: "readState", machine: "absent", id: "i" } as const;
  const results = (await sendWhileBusy(
    Array.from({ length: 150 }, () => 0),
    600,
    put,
    read,
  )) as { reason?: string; atMs: number }[];
  expect(results.pop()?.atMs).toBeLessThan(600);
  expect(new Set(results.map(({ reason }) => reason))).toEqual(new Set(["UNKNOWN_MACHINE"]));
});
