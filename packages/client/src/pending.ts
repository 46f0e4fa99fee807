import type { EffectLimit, Json } from "@quorate/machine";
import { services } from "@quorate/protos/calls";
import type { DescribeInstanceResponseReceived } from "@quorate/protos/contract";
import { requireOptions, requireInstance } from "./input/validate.ts";
import { type PendingAlarm, decodeAlarm, decodeInput } from "./machines.ts";
import type { CallOptions, Runner } from "./operations/runner.ts";

/** A message that has not been delivered yet. `machine` and `id` name its receiver. */
export interface PendingMessage {
  readonly machine: string;
  readonly id: string;
  readonly transition: string;
  readonly input: Json | undefined;
  readonly sentAt: Date;
  /** Why the state machine code of the responding node cannot deliver the message. */
  readonly error?: string;
}

/** An effect that waits for a worker, or that a worker is running. */
export interface PendingEffect {
  readonly name: string;
  readonly effectId: string;
  readonly type: string;
  readonly input: Json | undefined;
  readonly status: "waiting" | "running";
  /** The number of attempts that have started. */
  readonly attempt: number;
  /** The maximum number of attempts. */
  readonly attempts: number;
  /** The deadline of the running attempt, or the earliest start of the next one. */
  readonly at: Date;
  readonly queue?: string;
  /** The limit under which its attempts run. */
  readonly limit?: EffectLimit;
  /** The error of the previous attempt. */
  readonly error?: string;
  /** The whole message and the stack trace of `error`, followed by those of its causes. */
  readonly stack?: string;
  /** The innermost of those causes. */
  readonly cause?: string;
  /** The number of consecutive effects with this name and type that were replaced before they finished, if any. */
  readonly replacements?: number;
  /** With `replacements`: since when none of them has finished. */
  readonly pendingSince?: Date;
}

/** The pending alarms, messages and effects of a state machine instance. */
export interface PendingWork {
  /** The pending alarms, ordered by due time. */
  readonly alarms: readonly PendingAlarm[];
  /** The undelivered messages, in the order in which they were sent. */
  readonly messages: readonly PendingMessage[];
  /** The pending effects, in the order in which they were started. */
  readonly effects: readonly PendingEffect[];
}

/** Atomically reads the pending work of an instance. */
export async function fetchPendingWork(
  runner: Runner,
  machine: string,
  id: string,
  options: CallOptions = {},
): Promise<PendingWork> {
  requireOptions(options);
  const request = requireInstance(machine, id);
  return decodePendingWork(await runner.runUnary("pending", "read", services.Machine.Pending, request, options));
}

/** Converts pending work from its wire form. */
export function decodePendingWork({
  alarms,
  messages,
  effects,
}: Pick<DescribeInstanceResponseReceived, keyof PendingWork>): PendingWork {
  return {
    alarms: alarms.map(decodeAlarm),
    messages: messages.map(({ inputJson, sentAtMs, error, ...message }) => ({
      machine: message.machine,
      id: message.id,
      transition: message.transition,
      input: decodeInput(inputJson),
      sentAt: new Date(Number(sentAtMs)),
      ...(error && { error }),
    })),
    effects: effects.map(({ inputJson, running, atMs, queue, error, limitJson, replacements, ...effect }) => ({
      name: effect.name,
      effectId: effect.effectId,
      type: effect.type,
      attempt: effect.attempt,
      attempts: effect.attempts,
      input: decodeInput(inputJson),
      status: running ? "running" : "waiting",
      at: new Date(Number(atMs)),
      ...(queue !== "" && { queue }),
      ...(limitJson !== "" && { limit: JSON.parse(limitJson) as EffectLimit }),
      ...(error !== "" && { error }),
      ...(effect.stack && { stack: effect.stack }),
      ...(effect.cause && { cause: effect.cause }),
      ...(replacements && { replacements, pendingSince: new Date(Number(effect.pendingSinceMs)) }),
    })),
  };
}
