import type { Fields } from "./decode.ts";
import { type ApiResponse, type PageQuery, sendRequest, readOptionalText, fetchJson } from "./node-api.ts";

/** A page of a list, and the cursor of the next page. */
export interface ListPage<Item> {
  readonly items: readonly Item[];
  readonly next: string | undefined;
}

/** An instance of a state machine (`/v1/machines/{machine}`). */
export interface Instance {
  readonly id: string;
  readonly state: unknown;
  readonly version: number;
  readonly pending: Readonly<Record<keyof PendingWork, number>>;
}

export interface InstancesQuery extends PageQuery {
  readonly machine: string;
}

/** The pending work of an instance. Times are Unix times in milliseconds. */
export interface PendingWork {
  readonly alarms: readonly {
    readonly name: string;
    readonly atMs: number;
    readonly transition: string;
    readonly input: unknown;
  }[];
  readonly messages: readonly {
    readonly machine: string;
    readonly id: string;
    readonly transition: string;
    readonly sentAtMs: number;
    readonly input: unknown;
  }[];
  readonly effects: readonly {
    readonly name: string;
    readonly effectId: string;
    readonly type: string;
    readonly isRunning: boolean;
    readonly attempt: number;
    readonly attempts: number;
    /** When the effect becomes ready, or the deadline of its running attempt. */
    readonly atMs: number;
    readonly queue: string | undefined;
    readonly error: string | undefined;
    readonly cause?: string | undefined;
    readonly stack?: string | undefined;
    readonly limit?: EffectLimit | undefined;
    readonly input: unknown;
  }[];
}

export interface EffectLimit {
  readonly key: string | undefined;
  readonly concurrency: number | undefined;
  readonly rate: { readonly count: number; readonly perMs: number } | undefined;
}

export type Condition = "retrying" | "failed" | "paused" | "finished";

/** An instance that has a condition (`/v1/instances`). */
export interface ListedInstance {
  readonly machine: string;
  readonly id: string;
  readonly effect: string | undefined;
  readonly error: string | undefined;
  readonly cause: string | undefined;
  /** The time of the next attempt, of the failure or of the pause. */
  readonly atMs: number | undefined;
}

/** A failed alarm, message or effect (`/v1/failures`). */
export interface WorkFailure {
  readonly failureId: string;
  readonly kind: string;
  readonly machine: string;
  readonly id: string;
  readonly reason: string;
  readonly message: string;
  readonly stack: string | undefined;
  readonly failedAtMs: number;
  /** How often it has failed. */
  readonly count: number;
  readonly name: string | undefined;
  readonly transition: string | undefined;
  /** The receiver of a message. */
  readonly to: { readonly machine: string; readonly id: string } | undefined;
  readonly type: string | undefined;
  readonly input: unknown;
}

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
  const url = `${base}v1/machines/${encodeURIComponent(machine)}?${toSearchParams({ ...query, pending: "true" })}`;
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
  return fetchJson(`${base}v1/instances?${toSearchParams(query)}`, signal, (fields) =>
    decodePage(fields, "instances", (each) => ({
      machine: each.text("machine"),
      id: each.text("id"),
      effect: readOptionalText(each, "effect"),
      error: readOptionalText(each, "error"),
      cause: readOptionalText(each, "cause"),
      atMs: each.has("at") ? Date.parse(each.text("at")) : undefined,
    })),
  );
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
  return { items: fields.list(name).map(decodeItem), next: readOptionalText(fields, "next") };
}

function decodeInstance(fields: Fields): Instance {
  // The counts are optional in the API.
  const counts = fields.has("pending") ? fields.fields("pending") : undefined;
  const readCount = (name: string): number => counts?.number(name) ?? 0;
  return {
    id: fields.text("id"),
    state: fields.json("state"),
    version: fields.number("version"),
    pending: { alarms: readCount("alarms"), messages: readCount("messages"), effects: readCount("effects") },
  };
}

/** Decodes the optional field `limit`. */
export function readLimit(parent: Fields): EffectLimit | undefined {
  if (!parent.has("limit")) return undefined;
  const limit = parent.fields("limit");
  const rate = limit.has("rate") ? limit.fields("rate") : undefined;
  return {
    key: readOptionalText(limit, "key"),
    concurrency: limit.has("concurrency") ? limit.number("concurrency") : undefined,
    rate: rate && { count: rate.number("count"), perMs: rate.number("perMs") },
  };
}

export function decodePendingWork(fields: Fields): PendingWork {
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
      atMs: Date.parse(effect.text("at")),
      queue: readOptionalText(effect, "queue"),
      error: readOptionalText(effect, "error"),
      cause: readOptionalText(effect, "cause"),
      stack: readOptionalText(effect, "stack"),
      limit: readLimit(effect),
      input: effect.json("input"),
    })),
  };
}

function decodeFailure(fields: Fields): WorkFailure {
  const to = fields.has("to") ? fields.fields("to") : undefined;
  return {
    failureId: fields.text("failureId"),
    kind: fields.text("kind"),
    machine: fields.text("machine"),
    id: fields.text("id"),
    reason: readOptionalText(fields, "code") ?? fields.text("reason"),
    message: fields.text("message"),
    stack: readOptionalText(fields, "stack"),
    failedAtMs: Date.parse(fields.text("failedAt")),
    count: fields.number("count"),
    name: readOptionalText(fields, "name"),
    transition: readOptionalText(fields, "transition"),
    to: to && { machine: to.text("machine"), id: to.text("id") },
    type: readOptionalText(fields, "type"),
    input: fields.json("input"),
  };
}
