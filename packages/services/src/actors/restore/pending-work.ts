import type { BackupEntry, StagedRegisters } from "@quorate/replica/internal";
import { type Limiter, freePermits, limiterRegister, parseLimiter } from "../effects/limiter.ts";
import {
  type FailedWork,
  decodeFailure,
  failureIdOf,
  failurePrefix,
  parseFailureRegister,
} from "../failures/content.ts";
import { type PendingEffect, type Tag, isSameAlarm, parseTag } from "../transitions/tag.ts";
import { encodeJson } from "../../store/base/commands.ts";
import { machinePrefix } from "../../store/base/instance-register.ts";
import { type Lease, parseLease } from "../../store/leases/content.ts";
import type { RepairReport } from "../../store/restore/report.ts";

/** Drops the failures whose work is also pending, because a retry would apply it a second time (R35). */
export async function repairFailures(registers: StagedRegisters, report: RepairReport): Promise<void> {
  for await (const page of registers.scan(failurePrefix)) {
    for (const { key, payload } of page) {
      const [location, { work, nonce }] = [parseFailureRegister(key), decodeFailure(payload)];
      if (location === undefined || !isPending(work, workOf(await registers.get(location.instance)))) continue;
      await registers.delete(key);
      report.add("drop failures whose work is still pending", failureIdOf(key, nonce));
    }
  }
}

/**
 * Gives each running attempt its permit (R36); a permit without an attempt ends by itself. Also names the senders of
 * pending messages: receivers keep no record of messages (R33), so only the application can recognize a repeated one.
 */
export async function repairInstances(registers: StagedRegisters, report: RepairReport): Promise<void> {
  for await (const page of registers.scan(machinePrefix)) {
    for (const entry of page) {
      const { effects = [], outbox = [] } = workOf(entry);
      const name = entry.key.slice(machinePrefix.length);
      if (outbox.length > 0) report.add("deliver the pending messages of instances, possibly a second time", name);
      for (const effect of effects) {
        if (await addMissingPermit(registers, name.slice(0, name.indexOf("/")), effect))
          report.add("add running effects to their concurrency limits", name, effect.name);
      }
    }
  }
}

async function addMissingPermit(registers: StagedRegisters, machine: string, effect: PendingEffect): Promise<boolean> {
  const { type, limit, claim, at, timeoutMs } = effect;
  if (claim === undefined || limit?.concurrency === undefined) return false;
  const register = limiterRegister(machine, type, limit);
  const stored = await registers.get(register);
  const { permits, starts } = parseLimiter(stored);
  const isFull = freePermits({ permits, starts }, {}, 0) <= 0;
  if (isFull || permits.some((permit) => permit.claim === claim)) return false;
  const content: Lease & Limiter = {
    ttlMs: Math.max(timeoutMs, stored === undefined ? 0 : parseLease(stored).ttlMs),
    registers: [],
    permits: [...permits, { claim, poll: 0, until: at, slot: true }],
    starts,
  };
  await registers.put(register, encodeJson(content));
  return true;
}

function isPending(work: FailedWork, { alarms = {}, outbox = [], effects = [] }: Tag): boolean {
  if (work.kind === "message") return outbox.some(({ key }) => key === work.message.key);
  if (work.kind === "effect")
    return [...effects, ...outbox.map(({ effect }) => effect)].some((each) => each?.id === work.effect.id);
  const alarm = alarms[work.alarm.name];
  return alarm !== undefined && isSameAlarm(alarm, work.alarm);
}

/** Stored metadata may be malformed, and nodes ignore it too. */
function workOf(instance: BackupEntry | undefined): Tag {
  try {
    return parseTag(instance?.tag);
  } catch {
    return {};
  }
}
