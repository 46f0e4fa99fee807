import { services } from "@quorate/protos/codecs";
import { beforeEach, expect, it, vi } from "vitest";
import { system } from "../../store/auth/caller.ts";
import { withCaller } from "../../store/auth/context.ts";
import { alarmEntries } from "../alarms/alarm-scheduler.ts";
import { fireAlarm } from "../alarms/fire.ts";
import { JobCluster } from "../effects/effects.test-support.ts";
import { alarmsInOrder } from "../transitions/due-alarm.ts";
import { parseTag } from "../transitions/tag.ts";

const { Instance } = services;
const instance = { machine: "job", id: "1" };
const charge = { ...instance, effect: "charge" };
const slowRetry = { retry: { attempts: 5, delayMs: 2_700_000, maxDelayMs: 2_700_000 } };
let jobs: JobCluster;

const list = (condition: string, more: object = {}) => jobs.nodes.call("b", Instance.List, { condition, ...more });

beforeEach(async () => {
  jobs = await JobCluster.start();
});

it("lists a retrying effect with its cause, and ends its backoff", async () => {
  await jobs.startEffects("1", { charge: slowRetry });
  const stack = "TypeError: fetch failed\n    at charge\nCaused by: Error: connect ECONNREFUSED\n    at net";
  await jobs.fail("a", await jobs.claimOne(), { message: "fetch failed", stack });
  expect((await jobs.poll("c")).effects).toEqual([]);
  const cause = "Error: connect ECONNREFUSED";
  expect((await list("retrying")).instances).toMatchObject([{ ...charge, error: "fetch failed", cause }]);
  expect((await jobs.nodes.call("c", Instance.Describe, instance)).effects).toMatchObject([{ stack, cause }]);
  expect(await jobs.nodes.call("b", Instance.RetryEffect, charge)).toMatchObject({ changed: true });
  await jobs.complete("c", await jobs.claimOne("c"), "paid");
  expect([await jobs.state("1"), (await list("retrying")).instances]).toEqual([["paid"], []]);
  expect((await jobs.nodes.node("a").replica().read("machine/job/1", Infinity))?.tag).toBeUndefined();
});

it("a cancellation runs onError, also during a pause, and the worker's result then changes nothing", async () => {
  await jobs.startEffects("1", { charge: {} });
  const claimed = await jobs.claimOne();
  await jobs.nodes.call("b", Instance.Pause, instance);
  await jobs.nodes.call("b", Instance.CancelEffect, charge);
  expect(await jobs.state("1")).toMatchObject([{ code: "EFFECT_CANCELLED", attempts: 1 }]);
  expect(await jobs.complete("a", claimed, "paid")).toBe(false);
  await expect(jobs.nodes.call("b", Instance.CancelEffect, charge)).rejects.toThrow("no pending effect");
});

it("a cancelled effect without onError is listed as a failure", async () => {
  await jobs.startEffects("1", { charge: { onError: undefined } });
  await jobs.nodes.call("b", Instance.CancelEffect, charge);
  expect([await jobs.pendingEffects("1"), await jobs.failureCauses()]).toMatchObject([
    [],
    [{ code: "EFFECT_CANCELLED" }],
  ]);
});

it("of concurrent cancellations, one takes effect", async () => {
  await jobs.startEffects("1", { charge: {} });
  const calls = await Promise.allSettled([1, 2, 3].map(() => jobs.nodes.call("a", Instance.CancelEffect, charge)));
  expect(calls.filter((call) => call.status === "fulfilled" && call.value.changed)).toHaveLength(1);
  expect(await jobs.state("1")).toHaveLength(1);
});

it("a pause holds alarms, effects and start timeouts without writing, but not a running attempt", async () => {
  await jobs.startEffects("1", { running: {} }, "a", { soon: { transition: "note", input: "rang", afterMs: 5_000 } });
  const running = await jobs.claimOne();
  await jobs.nodes.call("b", Instance.Pause, instance);
  const polling = jobs.poll("a", { worker: "w" });
  await jobs.complete("a", running, "finished");
  await jobs.startEffects("1", { charge: { startTimeoutMs: 5_000 } });
  const { revision } = await jobs.nodes.call("c", Instance.Describe, instance);
  expect((await polling).effects).toEqual([]);
  const held = { revision, stateJson: '["finished"]', alarms: [{ name: "soon" }] };
  expect(await jobs.nodes.call("c", Instance.Describe, instance)).toMatchObject(held);
  await jobs.nodes.call("c", Instance.Resume, instance);
  await jobs.complete("a", await jobs.claimOne(), "paid");
  expect(await jobs.state("1")).toEqual(["finished", "rang", "paid"]);
});

it("a result that arrives after a held alarm was due is kept, and applied after that alarm", async () => {
  const alarms = { soon: { transition: "note", input: "rang", afterMs: 5_000 } };
  await jobs.startEffects("1", { charge: {}, silent: { onDone: undefined } }, "a", alarms);
  const running = [await jobs.claimOne(), await jobs.claimOne()];
  await jobs.nodes.call("b", Instance.Pause, instance);
  await jobs.sleep(6_000);
  for (const effect of running) expect(await jobs.complete("a", effect, "paid")).toBe(true);
  await jobs.sleep(40_000);
  expect([await jobs.state("1"), await jobs.pendingEffects("1")]).toMatchObject([[], [{ name: "charge" }]]);
  await jobs.nodes.call("c", Instance.Resume, instance);
  await jobs.sleep(5_000);
  expect(await jobs.state("1")).toEqual(["rang", "paid"]);
});

it("a node that has missed a pause fires the alarm only after it has ended", async () => {
  await jobs.startEffects("1", {}, "a", { soon: { transition: "note", input: "rang", afterMs: 5_000 } });
  await jobs.sleep(1_000);
  const node = withCaller(jobs.nodes.node("b"), system);
  const known = alarmsInOrder((await node.replica().read("machine/job/1", Infinity))?.tag).at(0);
  await jobs.nodes.call("a", Instance.Pause, instance);
  await jobs.sleep(30_000);
  await fireAlarm(node, "machine/job/1", known!);
  expect(await jobs.state("1")).toEqual([]);
  await jobs.nodes.call("a", Instance.Resume, instance);
  await jobs.sleep(5_000);
  expect(await jobs.state("1")).toEqual(["rang"]);
});

it("a node that has missed a pause sees a new index entry for the alarm when it ends", async () => {
  await jobs.startEffects("1", {}, "a", { later: { transition: "note", afterMs: 60_000 } });
  const readEntries = async () =>
    alarmEntries(parseTag((await jobs.nodes.node("a").replica().read("machine/job/1", Infinity))?.tag));
  const before = await readEntries();
  await jobs.nodes.call("a", Instance.Pause, instance);
  await jobs.nodes.call("a", Instance.Resume, instance);
  expect(await readEntries()).not.toEqual(before);
});

it.each(["paused", "failed"])("lists each %s instance once, in pages", async (condition) => {
  const failing = { transition: "refuse", afterMs: 1 };
  for (const id of ["1", "2", "3"]) await jobs.startEffects(id, {}, "a", { one: failing, two: failing });
  await jobs.sleep(1_000);
  for (const id of ["1", "2", "3"]) await jobs.nodes.call("b", Instance.Pause, { machine: "job", id });
  await jobs.sleep(1_000);
  // The store of b has a pause of instance 0 that was never chosen.
  const index = jobs.nodes.node("b").replica().index;
  const first = (await index.page({ queue: "instance/paused", entriesMax: 1 })).at(0);
  vi.spyOn(index, "page").mockResolvedValueOnce([{ ...first!, key: "machine/job/0" }, first!]);
  const ids: string[] = [];
  let after = "";
  do {
    const page = await list(condition, { limit: 1, after });
    ids.push(...page.instances.map(({ id }) => id));
    after = page.next;
  } while (after !== "");
  expect(ids).toEqual(["1", "2", "3"]);
});
