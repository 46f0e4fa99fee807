import type { Fields } from "./decode.ts";
import { type ApiResponse, type PageQuery, sendRequest, fetchJson } from "./node-api.ts";

/** A page of a list, and the cursor of the next page. */
export interface ListPage<Item> {
  readonly items: readonly Item[];
  readonly next: string | undefined;
}

/** An instance of a state machine (`/v1/machines/{machine}`). */
export type Instance = Readonly<ReturnType<typeof decodeInstance>>;

export interface InstancesQuery extends PageQuery {
  readonly machine: string;
}

/** The pending work of an instance. Times are Unix times in milliseconds. */
export type PendingWork = Readonly<ReturnType<typeof decodePendingWork>>;

export type EffectLimit = NonNullable<ReturnType<typeof readLimit>>;

export type Condition = "retrying" | "failed" | "paused" | "finished";

/** An instance that has a condition (`/v1/instances`). */
export type ListedInstance = Readonly<ReturnType<typeof decodeListedInstance>>;

/** A failed alarm, message or effect (`/v1/failures`). */
export type WorkFailure = Readonly<ReturnType<typeof decodeFailure>>;

/** An empty `machine`, `id` or `kind` selects all. */
export interface FailuresQuery {
  readonly machine: string;
  readonly id: string;
  readonly kind: string;
  readonly after: string | undefined;
  readonly limit: number;
}

export type FailureAction = "retry" | "discard";

/** Fetches a page of instances with the counts of their pending work, in one request. */
export function fetchInstances(
  base: string,
  { machine, ...query }: InstancesQuery,
  signal: AbortSignal,
): Promise<ApiResponse<ListPage<Instance>>> {
  const url = `${base}v1/machines/${encodeURIComponent(machine)}?${toSearchParams({ ...query, pending: "true", snapshot: "false" })}`;
  return fetchJson(url, signal, (fields) => decodePage(fields, "machines", decodeInstance));
}

/** Fetches a page of the instances that have a condition. An empty `machine` selects all. */
export function fetchByCondition(
  base: string,
  query: {
    readonly condition: Condition;
    readonly machine?: string;
    readonly after?: string | undefined;
    readonly limit: number;
  },
  signal: AbortSignal,
): Promise<ApiResponse<ListPage<ListedInstance>>> {
  const url = `${base}v1/instances?${toSearchParams(query)}`;
  return fetchJson(url, signal, (fields) => decodePage(fields, "instances", decodeListedInstance));
}

export function fetchFailures(
  base: string,
  query: FailuresQuery,
  signal: AbortSignal,
): Promise<ApiResponse<ListPage<WorkFailure>>> {
  const url = `${base}v1/failures?${toSearchParams({ ...query })}`;
  return fetchJson(url, signal, (fields) => decodePage(fields, "failures", decodeFailure));
}

/** Retries or discards a failure. If it rejects, the outcome is unknown. */
export function resolveFailure(
  base: string,
  failureId: string,
  action: FailureAction,
  signal: AbortSignal,
): Promise<ApiResponse<undefined>> {
  const url = `${base}v1/failures/${encodeURIComponent(failureId)}`;
  const ignoreBody = async (): Promise<undefined> => undefined;
  return action === "retry"
    ? sendRequest(`${url}/retry`, signal, ignoreBody, "POST")
    : sendRequest(url, signal, ignoreBody, "DELETE");
}

/** Omits the parameters that are empty or undefined. */
export function toSearchParams(query: Readonly<Record<string, string | number | undefined>>): URLSearchParams {
  return new URLSearchParams(
    Object.entries(query).flatMap(([name, value = ""]) => (value === "" ? [] : [[name, String(value)]])),
  );
}

export function decodePage<Item>(fields: Fields, name: string, decodeItem: (item: Fields) => Item): ListPage<Item> {
  return { items: fields.list(name).map(decodeItem), next: fields.optionalText("next") };
}

function decodeInstance(fields: Fields) {
  // The counts are optional in the API.
  const counts = fields.optionalFields("pending");
  const readCount = (name: string): number => counts?.number(name) ?? 0;
  return {
    id: fields.text("id"),
    state: fields.json("state"),
    version: fields.number("version"),
    pending: { alarms: readCount("alarms"), messages: readCount("messages"), effects: readCount("effects") },
    isPaused: fields.has("pausedAt"),
  };
}

function decodeListedInstance(fields: Fields) {
  return {
    machine: fields.text("machine"),
    id: fields.text("id"),
    effect: fields.optionalText("effect"),
    error: fields.optionalText("error"),
    cause: fields.optionalText("cause"),
    /** The time of the next attempt, of the failure or of the pause. */
    atMs: fields.has("at") ? Date.parse(fields.text("at")) : undefined,
  };
}

/** Decodes the optional field `limit`. */
export function readLimit(parent: Fields) {
  if (!parent.has("limit")) return undefined;
  const limit = parent.fields("limit");
  const rate = limit.optionalFields("rate");
  return {
    key: limit.optionalText("key"),
    concurrency: limit.optionalNumber("concurrency"),
    rate: rate && { count: rate.number("count"), perMs: rate.number("perMs") },
  };
}

export function decodePendingWork(fields: Fields) {
  return {
    alarms: fields.list("alarms").map((alarm) => ({
      name: alarm.text("name"),
      atMs: Date.parse(alarm.text("at")),
      transition: alarm.text("transition"),
      input: alarm.json("input"),
    })),
    messages: fields.list("messages").map((message) => ({
      machine: message.text("machine"),
      id: message.text("id"),
      transition: message.text("transition"),
      sentAtMs: Date.parse(message.text("sentAt")),
      input: message.json("input"),
    })),
    effects: fields.list("effects").map((effect) => ({
      name: effect.text("name"),
      effectId: effect.text("effectId"),
      type: effect.text("type"),
      isRunning: effect.text("status") === "running",
      attempt: effect.number("attempt"),
      attempts: effect.number("attempts"),
      /** When the effect becomes ready, or the deadline of its running attempt. */
      atMs: Date.parse(effect.text("at")),
      queue: effect.optionalText("queue"),
      error: effect.optionalText("error"),
      cause: effect.optionalText("cause"),
      stack: effect.optionalText("stack"),
      limit: readLimit(effect),
      input: effect.json("input"),
    })),
  };
}

function decodeFailure(fields: Fields) {
  const to = fields.optionalFields("to");
  return {
    failureId: fields.text("failureId"),
    kind: fields.text("kind"),
    machine: fields.text("machine"),
    id: fields.text("id"),
    reason: fields.optionalText("code") ?? fields.text("reason"),
    message: fields.text("message"),
    stack: fields.optionalText("stack"),
    failedAtMs: Date.parse(fields.text("failedAt")),
    /** How often it has failed. */
    count: fields.number("count"),
    name: fields.optionalText("name"),
    transition: fields.optionalText("transition"),
    /** The receiver of a message. */
    to: to && { machine: to.text("machine"), id: to.text("id") },
    type: fields.optionalText("type"),
    input: fields.json("input"),
  };
}
