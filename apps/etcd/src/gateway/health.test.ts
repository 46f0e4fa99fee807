import { beforeEach, expect, it, vi } from "vitest";
import { clientError, settle } from "../log/logs.test-support.ts";
import { AlarmAction, AlarmType } from "../wire/messages.ts";
import type { Gateway } from "./api.ts";
import { TestCluster, bytes, call, put } from "./gateways.test-support.ts";

const options = { quotaBytes: 100_000, compaction: { mode: "off" } } as const;
const healthy = { reason: undefined, alarms: [], errors: [] };
const full = {
  reason: "ALARM NOSPACE",
  alarms: [AlarmType.nospace],
  errors: [expect.stringContaining("alarm:NOSPACE")],
};
let cluster: TestCluster;
let a: Gateway;
let causes: (string | undefined)[];

beforeEach(async () => {
  cluster = new TestCluster();
  causes = [];
  a = await cluster.open("a", { ...options, onAlarm: (cause) => causes.push(cause) });
  await put(a, "k", 60_000);
});

async function healthOf(gateway: Gateway): Promise<unknown> {
  return {
    errors: (await call(gateway, "status", {})).errors,
    reason: await settle(gateway.checkHealth({ serializable: false, needsSpace: true })),
    alarms: (await call(gateway, "alarm", {})).alarms.map(({ alarm }) => alarm),
  };
}

it("every gateway reports a full namespace until the rejected write would fit", async () => {
  const b = await cluster.open("b", options);
  const { id } = await call(b, "leaseGrant", { ttl: 60 });
  await expect(put(b, "l", 60_000)).rejects.toThrow("space exceeded");
  await call(b, "leaseRevoke", { id });
  for (let count = 0; count < 30; count++) await put(a, "small");
  const gateways = [a, b, await cluster.open("c", options)];
  for (const gateway of gateways) expect(await healthOf(gateway)).toEqual(full);
  expect(await settle(a.checkHealth({ serializable: false }))).toBeUndefined();
  const { header } = await call(a, "deleteRange", { key: bytes("k") });
  await call(a, "compact", { revision: header.revision });
  for (const gateway of gateways) expect(await healthOf(gateway)).toEqual(healthy);
  await put(a, "k", 60_000);
  await vi.advanceTimersByTimeAsync(1_000);
  expect(causes).toEqual([expect.stringContaining("quota of 100000 bytes"), undefined]);
});

it("disarming clears the alarm on every gateway", async () => {
  await expect(put(a, "l", 60_000)).rejects.toThrow("space exceeded");
  const b = await cluster.open("b", options);
  expect((await call(b, "alarm", { action: AlarmAction.deactivate, alarm: AlarmType.nospace })).alarms).toHaveLength(1);
  for (const gateway of [a, b, await cluster.open("c", options)]) expect(await healthOf(gateway)).toEqual(healthy);
});

it("a quota below the size raises the alarm, but a write above the whole quota does not", async () => {
  await expect(put(a, "l", 200_000)).rejects.toThrow("space exceeded");
  expect(await healthOf(a)).toEqual(healthy);
  expect(await healthOf(await cluster.open("b", { quotaBytes: 50_000 }))).toEqual(full);
});

it("full disks raise the alarm until they have space, also without writes from clients", async () => {
  cluster.failure = (name) => (name.endsWith("write") ? clientError("NOSPACE") : undefined);
  await vi.advanceTimersByTimeAsync(6_000);
  expect(await healthOf(a)).toEqual(full);
  cluster.failure = () => undefined;
  await vi.advanceTimersByTimeAsync(6_000);
  expect(await healthOf(a)).toEqual(healthy);
  expect(causes).toEqual([expect.stringContaining("disks"), undefined]);
});
