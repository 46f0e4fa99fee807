import type { NamedAlarm } from "../../transitions/tag.ts";
import { machinePermission, rangePermission } from "../../auth/required-permissions.ts";
import * as machines from "../../machines/execute.ts";
import { listStates as listInstances } from "../../machines/list-states.ts";
import * as writes from "../../writes/write.ts";
import type { Operation, Service } from "../operation.ts";
import { type AnswerOf, type DeleteOptions, type InputOf, withCondition } from "./fields.ts";

type Instance = InputOf<"readState">;
type Alarm = { name: string; atMs: number; transition: string; inputJson: string };

export const execute: Operation<InputOf<"execute"> & writes.WriteOptions, AnswerOf<"execute">> = {
  permission: ({ machine, id }) => machinePermission("execute", machine, id),
  acceptsIdempotencyKey: true,
  async run(context, { machine, id, transition, inputJson, condition, idempotencyKey }, { deadline }) {
    const input = machines.parseInput(context, inputJson);
    const request = { machine, id, transition, input, condition, idempotencyKey };
    const { output, revision, version } = await writes.executeTransition(context, request, deadline);
    return { kind: "execute", outputJson: JSON.stringify(output), revision: revision ?? "", version };
  },
};

export const readState: Operation<Instance, AnswerOf<"readState">> = {
  permission: ({ machine, id }) => machinePermission("read", machine, id),
  async run(context, { machine, id }, { deadline }) {
    const { state, revision, version } = await machines.readState(context, machine, id, deadline);
    return { kind: "readState", stateJson: JSON.stringify(state), revision: revision ?? "", version };
  },
};

export const deleteState: Operation<Instance & DeleteOptions, AnswerOf<"deleteState">> = {
  permission: ({ machine, id }) => machinePermission("write", machine, id),
  acceptsIdempotencyKey: true,
  async run(context, input, { deadline }) {
    return { kind: "deleteState", deleted: await writes.removeState(context, withCondition(input), deadline) };
  },
};

export const listStates: Operation<InputOf<"listStates">, AnswerOf<"listStates">> = {
  permission: ({ machine, prefix }) => rangePermission(machine, prefix),
  async run(context, query, { deadline }) {
    const { entries, next = "", mark = "" } = await listInstances(context, query, deadline);
    const states = entries.map(({ state, ...entry }) => ({ ...entry, stateJson: JSON.stringify(state) }));
    return { kind: "listStates", states, next, mark };
  },
};

export const listAlarms: Operation<Instance, { alarms: readonly Alarm[] }> = {
  permission: ({ machine, id }) => machinePermission("read", machine, id),
  async run(context, { machine, id }, { deadline }) {
    const alarms = await machines.pendingAlarms(context, machine, id, deadline);
    return { alarms: alarms.map(wireAlarm) };
  },
};

export const Machine: Service<"Machine"> = {
  Execute: execute,
  Get: readState,
  Delete: deleteState,
  List: listStates,
  Alarms: listAlarms,
};

function wireAlarm({ name, at, transition, input = "" }: NamedAlarm): Alarm {
  return { name, atMs: at, transition, inputJson: input };
}
