import { formatDuration, formatJson, formatRelativeTime } from "./format.ts";
import type { EffectLimit, PendingWork, WorkFailure } from "./machine-api.ts";

const inputLengthMax = 160;

/** One alarm, message or effect: what it calls, and its progress. */
export interface WorkLine {
  readonly call: string;
  readonly status: string;
}

/** Describes the pending work of an instance at the time `nowMs`. */
export function describePendingWork(
  { alarms, messages, effects }: PendingWork,
  nowMs: number,
  isPaused = false,
): Readonly<Record<keyof PendingWork, readonly WorkLine[]>> {
  return {
    alarms: alarms.map(({ name, transition, input, atMs }) => ({
      call: `${name}: ${formatCall(transition, input)}`,
      status: `due ${formatRelativeTime(atMs - nowMs)}`,
    })),
    messages: messages.map(({ machine, id, transition, input, sentAtMs }) => ({
      call: `${machine}/${id}: ${formatCall(transition, input)}`,
      status: `sent ${formatRelativeTime(Math.min(0, sentAtMs - nowMs))}`,
    })),
    effects: effects.map((effect) => {
      const first = effect.queue === undefined ? effect : effects.find(({ queue }) => queue === effect.queue);
      const status = first === effect ? describeEffectStatus(effect, nowMs) : `queued behind ${first?.name}`;
      return {
        call: `${effect.name}: ${formatCall(effect.type, effect.input)}`,
        status: isPaused && !effect.isRunning ? "held until the instance is resumed" : status,
      };
    }),
  };
}

/** Describes the work that failed, in the form of {@link WorkLine.call}. */
export function describeFailedCall({ name, to, type, transition, input }: WorkFailure): string {
  const subject = to === undefined ? name : `${to.machine}/${to.id}`;
  const call = formatCall(transition ?? type ?? "", input);
  return subject === undefined ? call : `${subject}: ${call}`;
}

/** Describes a limit, such as "10 at a time, 100 per 1 s". */
export function describeLimit({ key, concurrency, rate }: EffectLimit): string {
  return [
    concurrency && `${concurrency} at a time`,
    rate && `${rate.count} per ${formatDuration(rate.perMs / 1_000)}`,
    key && `key ${key}`,
  ]
    .filter(Boolean)
    .join(", ");
}

function describeEffectStatus(
  { isRunning, attempt, attempts, atMs, limit }: PendingWork["effects"][number],
  nowMs: number,
): string {
  if (isRunning) return `running attempt ${attempt} of ${attempts}, timeout ${formatRelativeTime(atMs - nowMs)}`;
  // The outcome of the last attempt may not be recorded yet, for example because the instance has no free space.
  if (attempt >= attempts) return `attempt ${attempt} of ${attempts} has ended`;
  const next = `attempt ${attempt + 1} of ${attempts}`;
  return attempt > 0 && atMs > nowMs
    ? `${next} starts ${formatRelativeTime(atMs - nowMs)}`
    : `${next} is waiting for a worker${limit === undefined ? "" : " or for its limit"}`;
}

function formatCall(name: string, input: unknown): string {
  return `${name}(${formatJson(input, inputLengthMax)})`;
}
