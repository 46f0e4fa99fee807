import type { machineOperations } from "@quorate/services/internal";
import * as v from "valibot";
import { arrayOf, withDescription, integer, string } from "../schemas.ts";

// The state and the pending work of an instance, as the routes for machines and for instances return them.

export const state: v.GenericSchema = withDescription(v.unknown(), "The state of the instance, any JSON value.");
export const input: v.OptionalSchema<v.GenericSchema, undefined> = v.optional(
  withDescription(v.unknown(), "The input of the transition, any JSON value."),
);

const alarm = v.object({
  name: string(),
  at: string("The due time in ISO 8601."),
  transition: string(),
  input,
  everyMs: v.optional(integer("The interval of a recurring alarm.")),
  cron: v.optional(string("The cron expression of a recurring alarm.")),
  timeZone: v.optional(string("The time zone of `cron`.")),
});
const message = v.object({
  machine: string(),
  id: string("The receiver."),
  transition: string(),
  input,
  sentAt: string("A time in ISO 8601."),
  error: v.optional(string("Why the state machine code of this node cannot deliver the message.")),
});
const effect = v.object({
  name: string(),
  effectId: string(),
  type: string(),
  input: v.optional(withDescription(v.unknown(), "The input of the handler, any JSON value.")),
  status: v.picklist(["waiting", "running"]),
  attempt: integer("The number of attempts that have started."),
  attempts: integer("The maximum number of attempts."),
  at: string("The deadline of the running attempt, or the earliest start of the next, in ISO 8601."),
  queue: v.optional(string()),
  limit: v.optional(withDescription(v.unknown(), "The limit under which its attempts run: key, concurrency and rate.")),
  error: v.optional(string("The error of the previous attempt.")),
  stack: v.optional(string("The whole message and the stack trace of `error`, followed by those of its causes.")),
  cause: v.optional(string("The innermost of those causes.")),
  replacements: v.optional(integer("The number of consecutive effects that were replaced before they finished.")),
  pendingSince: v.optional(string("With `replacements`: since when none of them has finished, in ISO 8601.")),
});

type PendingWork = Record<keyof machineOperations.WireWork, readonly object[]>;

export const pendingWorkFields: Record<keyof PendingWork, v.GenericSchema<readonly object[]>> = {
  alarms: arrayOf(alarm),
  messages: arrayOf(message),
  effects: arrayOf(effect),
};

export function formatPendingWork({ alarms, messages, effects }: machineOperations.WireWork): PendingWork {
  return {
    alarms: alarms.map<v.InferOutput<typeof alarm>>(formatTimedWork),
    messages: messages.map<v.InferOutput<typeof message>>(({ inputJson, sentAtMs, ...others }) => {
      return { ...others, input: parseOptionalJson(inputJson), sentAt: new Date(sentAtMs).toISOString() };
    }),
    effects: effects.map<v.InferOutput<typeof effect>>(
      ({ running, queue, error, limitJson, pendingSinceMs, ...others }) => ({
        ...formatTimedWork(others),
        status: running ? ("running" as const) : ("waiting" as const),
        queue: queue || undefined,
        limit: limitJson === "" ? undefined : (JSON.parse(limitJson) as unknown),
        error: error || undefined,
        pendingSince: pendingSinceMs === undefined ? undefined : new Date(pendingSinceMs).toISOString(),
      }),
    ),
  };
}

export function formatTimedWork<Work extends { atMs: number; inputJson: string }>({
  atMs,
  inputJson,
  ...others
}: Work): Omit<Work, "atMs" | "inputJson"> & { at: string; input: unknown } {
  return { ...others, at: new Date(atMs).toISOString(), input: parseOptionalJson(inputJson) };
}

export function parseOptionalJson(json: string): unknown {
  return json === "" ? undefined : JSON.parse(json);
}
