import { replacementsOf } from "../../actors/transitions/replacement.ts";
import { type NamedAlarm, parseTag } from "../../actors/transitions/tag.ts";
import { rangePermission } from "../../store/auth/context.ts";
import * as machines from "../../actors/instances/execute.ts";
import { type StateEntry, listStates as listInstances } from "../../actors/instances/execute.ts";
import { readPendingWork, type PendingWork } from "../../actors/instances/pending-work.ts";
import { executeTransition, removeState } from "../../actors/instances/write.ts";
import { type MatchedState, type WaitRequest, waitForState, waitMsMax } from "../../actors/watches/wait.ts";
import type { WriteOptions } from "../../store/writes/write.ts";
import type { Operation, Service } from "../operation.ts";
import { afterIntents } from "./after-intents.ts";
import { instanceReadCost, instanceRule, instanceWriteCost, pageCost, pendingWorkCost } from "./rules.ts";
import { type OutputOf, type DeleteOptions, type InputOf, withCondition } from "./fields.ts";
import { rootCauseOf } from "../../actors/effects/stacks.ts";

type Instance = InputOf<"readState">;
type Alarm = { name: string; atMs: number; transition: string; inputJson: string } & Recurrence;
type Recurrence = { everyMs?: number; cron?: string; timeZone?: string | undefined };
type Message = Instance & { transition: string; inputJson: string; sentAtMs: number; error?: string };
type Effect = Record<"name" | "effectId" | "type" | "inputJson" | "queue" | "error" | "limitJson", string> &
  Record<"attempt" | "attempts" | "atMs", number> & {
    running: boolean;
    replacements?: number;
    pendingSinceMs?: number;
    stack?: string;
    cause?: string | undefined;
  };
export type WireWork = { alarms: readonly Alarm[]; messages: readonly Message[]; effects: readonly Effect[] };
type WireState = Omit<StateEntry, "state" | "tag"> & { stateJson: string };
type Counts = Record<"alarms" | "messages" | "effects", number>;

export const execute: Operation<InputOf<"execute"> & WriteOptions, OutputOf<"execute">> = {
  ...instanceRule("execute", (request) => instanceWriteCost(request, request.inputJson.length)),
  acceptsIdempotencyKey: true,
  run: afterIntents(async (context, { machine, id, transition, inputJson, condition, idempotencyKey }, call) => {
    const input = machines.parseInput(context, machine, inputJson);
    const request = { machine, id, transition, input, condition, idempotencyKey };
    const { output, revision, version } = await executeTransition(context, request, call.deadline);
    return { kind: "execute", outputJson: JSON.stringify(output), revision: revision ?? "", version };
  }),
};

export const readState: Operation<Instance, OutputOf<"readState">> = {
  ...instanceRule("read", instanceReadCost),
  async run(context, { machine, id }, { deadline }) {
    const { state, revision, version } = await machines.readState(context, machine, id, deadline);
    return { kind: "readState", stateJson: JSON.stringify(state), revision: revision ?? "", version };
  },
};

/** Only REST needs this operation. Clients wait on their watch stream. */
export const wait: Operation<WaitRequest, MatchedState> = {
  permission: readState.permission,
  needsCaller: true,
  blocks: true,
  timeoutMs: ({ requestTimeoutMs }) => waitMsMax + 3 * requestTimeoutMs,
  run: (context, request, { signal }) => waitForState(context, request, signal),
};

export const deleteState: Operation<Instance & DeleteOptions, OutputOf<"deleteState">> = {
  ...instanceRule("write", instanceWriteCost),
  acceptsIdempotencyKey: true,
  run: afterIntents(async (context, input, { deadline }) => {
    return { kind: "deleteState", deleted: await removeState(context, withCondition(input), deadline) };
  }),
};

export const listStates: Operation<InputOf<"listStates">, OutputOf<"listStates">> = {
  permission: ({ machine, prefix }) => rangePermission(machine, prefix),
  lane: "machines",
  cost: pageCost,
  async run(context, query, { deadline }) {
    const { entries, next = "", compared } = await listInstances(context, query, deadline);
    return { kind: "listStates", states: entries.map(toWireState), next, mark: "", ...(compared && { compared }) };
  },
};

/**
 * Like {@link listStates}. With `pending` it also reports the pending work and the pause of each instance, without additional reads.
 */
export const listStatesWithWork: Operation<
  InputOf<"listStates"> & { pending: boolean },
  {
    states: readonly (WireState & { pending: Counts | undefined; pausedAtMs: number | undefined })[];
    next: string;
    mark: string;
    compared?: number;
  }
> = {
  ...listStates,
  async run(context, { pending, ...query }, { deadline }) {
    const { entries, next = "", compared } = await listInstances(context, query, deadline);
    const states = entries.map((entry) => ({
      ...toWireState(entry),
      pending: pending ? countPendingWork(entry) : undefined,
      pausedAtMs: pending ? parseTag(entry.tag).pausedAt : undefined,
    }));
    return { states, next, mark: "", ...(compared && { compared }) };
  },
};

export const listAlarms: Operation<Instance, { alarms: readonly Alarm[] }> = {
  ...instanceRule("read", pendingWorkCost),
  async run(context, { machine, id }, { deadline }) {
    const { alarms } = await readPendingWork(context, machine, id, deadline);
    return { alarms: alarms.map(toWireAlarm) };
  },
};

export const listPending: Operation<Instance, WireWork> = {
  ...instanceRule("read", pendingWorkCost),
  run: async (context, { machine, id }, { deadline }) =>
    toWireWork(await readPendingWork(context, machine, id, deadline)),
};

export const Machine: Service<"Machine"> = {
  Execute: execute,
  Get: readState,
  Delete: deleteState,
  List: listStates,
  Alarms: listAlarms,
  Pending: listPending,
};

export function toWireWork({ alarms, messages, effects }: PendingWork): WireWork {
  return {
    alarms: alarms.map(toWireAlarm),
    messages: messages.map(({ machine, id, transition, input = "", at, error }) => {
      return { machine, id, transition, inputJson: input, sentAtMs: at, ...(error !== undefined && { error }) };
    }),
    effects: effects.map(toWireEffect),
  };
}

function toWireState({ id, state, revision, version }: StateEntry): WireState {
  return { id, stateJson: JSON.stringify(state), revision, version };
}

function countPendingWork({ tag }: StateEntry): Counts {
  const { alarms = {}, outbox = [], effects = [] } = parseTag(tag);
  return { alarms: Object.keys(alarms).length, messages: outbox.length, effects: effects.length };
}

function toWireAlarm({ name, at, transition, input = "", schedule }: NamedAlarm): Alarm {
  const { startAt: _, ...recurrence } = schedule ?? {};
  return { name, atMs: at, transition, inputJson: input, ...recurrence };
}

function toWireEffect(effect: PendingWork["effects"][number]): Effect {
  const { name, id: effectId, type, input: inputJson = "", isRunning: running, attempt, attempts, at: atMs } = effect;
  const { queue = "", error = "", limit, stack } = effect;
  const limitJson = limit === undefined ? "" : JSON.stringify(limit);
  const replaced = replacementsOf(effect);
  const history = replaced && { replacements: replaced.count, pendingSinceMs: replaced.since };
  const thrown = stack !== undefined && { stack, cause: rootCauseOf(stack) };
  return {
    name,
    effectId,
    type,
    inputJson,
    running,
    attempt,
    attempts,
    atMs,
    queue,
    error,
    limitJson,
    ...history,
    ...thrown,
  };
}
