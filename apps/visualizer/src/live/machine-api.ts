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

/** The pending work of an instance (`/v1/machines/{machine}/{id}/pending`). Times are Unix times in milliseconds. */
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
    readonly type: string;
    readonly isRunning: boolean;
    readonly attempt: number;
    readonly attempts: number;
    /** When the effect becomes ready, or the deadline of its running attempt. */
    readonly atMs: number;
    readonly queue: string | undefined;
    readonly error: string | undefined;
    readonly input: unknown;
  }[];
}

/** A failed alarm, message or effect (`/v1/failures`). */
export interface WorkFailure {
  readonly failureId: string;
  readonly kind: string;
  readonly machine: string;
  readonly id: string;
  readonly reason: string;
  readonly message: string;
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

/** An empty `machine` or `kind` selects all. */
export interface FailuresQuery {
  readonly machine: string;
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

export function fetchPendingWork(
  base: string,
  machine: string,
  id: string,
  signal: AbortSignal,
): Promise<ApiResponse<PendingWork>> {
  const url = `${base}v1/machines/${encodeURIComponent(machine)}/${encodeURIComponent(id)}/pending`;
  return fetchJson(url, signal, decodePendingWork);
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

function toSearchParams(query: Readonly<Record<string, string | number | undefined>>): URLSearchParams {
  return new URLSearchParams(
    Object.entries(query).flatMap(([name, value = ""]) => (value === "" ? [] : [[name, String(value)]])),
  );
}

function decodePage<Item>(fields: Fields, name: string, decodeItem: (item: Fields) => Item): ListPage<Item> {
  return { items: fields.list(name).map(decodeItem), next: readOptionalText(fields, "next") };
}

function decodeInstance(fields: Fields): Instance {
  // A voter with an older release does not report the counts.
  const counts = fields.has("pending") ? fields.fields("pending") : undefined;
  const readCount = (name: string): number => counts?.number(name) ?? 0;
  return {
    id: fields.text("id"),
    state: fields.json("state"),
    version: fields.number("version"),
    pending: { alarms: readCount("alarms"), messages: readCount("messages"), effects: readCount("effects") },
  };
}

function decodePendingWork(fields: Fields): PendingWork {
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
      type: effect.text("type"),
      isRunning: effect.text("status") === "running",
      attempt: effect.number("attempt"),
      attempts: effect.number("attempts"),
      atMs: Date.parse(effect.text("at")),
      queue: readOptionalText(effect, "queue"),
      error: readOptionalText(effect, "error"),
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
    failedAtMs: Date.parse(fields.text("failedAt")),
    count: fields.number("count"),
    name: readOptionalText(fields, "name"),
    transition: readOptionalText(fields, "transition"),
    to: to && { machine: to.text("machine"), id: to.text("id") },
    type: readOptionalText(fields, "type"),
    input: fields.json("input"),
  };
}
