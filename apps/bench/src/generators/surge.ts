import { randomUUID } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";
import type { Driver } from "./driver.ts";
import type { Call, Surge, SurgeReport } from "./load.ts";
import { randomValue } from "./loops.ts";
import { errorLabel } from "./recorder.ts";

/** Runs a surge through client libraries. `stock-client/surge.go` does the same through grpc-go. */
export async function runSurge(drivers: readonly Driver[], surge: Surge): Promise<SurgeReport> {
  const leases = await Promise.all(drivers.map(async (driver) => await driver.leases?.hold(surge.leaseTtlMs)));
  const [prefix, value, startMs] = [randomUUID().slice(0, 8), randomValue(surge.valueBytes), performance.now()];
  const elapsedMs = (): number => performance.now() - startMs;
  const put = async (index: number): Promise<Call> => {
    const sentMs = elapsedMs();
    const pending = (drivers[index % drivers.length] as Driver).put(`surge/${prefix}/${index}`, value);
    const failure = await pending.then(() => "", errorLabel);
    return [sentMs, elapsedMs(), failure];
  };
  const puts: Promise<Call>[] = [];
  let [endMs, nowMs] = [0, 0];
  for (const { perSecond, ms } of surge.phases) {
    let dueMs = endMs;
    for (endMs += ms; dueMs < endMs; dueMs += 1_000 / perSecond) {
      while (nowMs < dueMs) nowMs = await sleep(1).then(elapsedMs);
      if (nowMs - dueMs <= surge.lagMsMax) puts.push(put(puts.length));
    }
  }
  return { calls: await Promise.all(puts), lostLeases: leases.filter((isHeld) => isHeld?.() !== true).length };
}
