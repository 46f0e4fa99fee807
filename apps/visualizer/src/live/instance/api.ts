import { type Fields, fieldsOf } from "../decode.ts";
import { type PendingWork, decodePendingWork } from "../machine-api.ts";
import { type ApiResponse, fetchJson, readOptionalText, sendRequest } from "../node-api.ts";

/** An instance, and the URL prefix of the REST API. */
export interface Address {
  readonly base: string;
  readonly machine: string;
  readonly id: string;
}

/** An atomic read of an instance (`/v1/instances/{machine}/{id}`). */
export interface Description extends PendingWork {
  /** One of `live`, `finished` and `absent`. */
  readonly status: string;
  readonly state: unknown;
  readonly output: unknown;
  /** Empty unless the instance is live. */
  readonly revision: string;
  readonly pausedAtMs: number | undefined;
  readonly migrationError: string | undefined;
}

export interface History {
  readonly isRecording: boolean;
  /** The state before the first entry, if it is known. */
  readonly start: unknown;
  /** Oldest first. */
  readonly entries: readonly HistoryEntry[];
  /** The transitions that threw an error, oldest first. */
  readonly crashes: readonly HistoryCrash[];
  /** The whole response, for the export. */
  readonly document: unknown;
}

/** The fields that entries and crashes share. */
export interface HistoryCall {
  readonly atMs: number;
  readonly cause: string;
  readonly transition: string;
  readonly source: string | undefined;
  readonly user: string | undefined;
  readonly input: unknown;
  readonly omitted: string | undefined;
  readonly version: number;
  readonly fingerprint: string;
}

export interface HistoryCrash extends HistoryCall {
  /** The sequence of the entry before it. */
  readonly after: number;
  readonly message: string;
  readonly stack: string | undefined;
}

/** The displayed fields of the `HistoryEntry` of `@quorate/machine`. */
export interface HistoryEntry extends HistoryCall {
  readonly sequence: number;
  readonly failure: { readonly kind: string; readonly message: string } | undefined;
  readonly repeats: { readonly count: number; readonly lastAtMs: number } | undefined;
  readonly work: readonly { readonly kind: string; readonly name: string; readonly target: string | null }[];
  readonly moreWork: number;
  readonly state: unknown;
  readonly isCreated: boolean;
  readonly isDeleted: boolean;
}

export type Repair = "pause" | "resume" | "retry-effect" | "cancel-effect" | "replace-state";

/** Runs a repair with a JSON body, reports its outcome, and resolves with whether it succeeded. */
export type RunRepair = (repair: Repair, json?: string) => Promise<boolean>;

export function fetchDescription(address: Address, signal: AbortSignal): Promise<ApiResponse<Description>> {
  return fetchJson(urlOf(address), signal, (fields) => ({
    ...decodePendingWork(fields),
    status: fields.text("status"),
    state: fields.json("state"),
    output: fields.json("output"),
    revision: readOptionalText(fields, "revision") ?? "",
    pausedAtMs: fields.has("pausedAt") ? Date.parse(fields.text("pausedAt")) : undefined,
    migrationError: readOptionalText(fields, "migrationError"),
  }));
}

export function fetchHistory(address: Address, signal: AbortSignal): Promise<ApiResponse<History>> {
  return sendRequest(`${urlOf(address)}/history`, signal, async (response) => {
    const document: unknown = await response.json();
    const fields = fieldsOf(document);
    const stateFields = fields.has("stateFields") ? fields.texts("stateFields") : undefined;
    return {
      isRecording: fields.flag("isRecording"),
      start: pickFields(fields.json("start"), stateFields),
      entries: fields.list("entries").map((entry) => decodeEntry(entry, stateFields)),
      crashes: fields.has("crashes") ? fields.list("crashes").map(decodeCrash) : [],
      document,
    };
  });
}

/** Resolves with whether the repair changed the instance. If it rejects, the outcome is unknown. */
export function sendRepair(
  address: Address,
  repair: Repair,
  json: string | undefined,
  signal: AbortSignal,
): Promise<ApiResponse<boolean>> {
  const read = async (response: Response): Promise<boolean> => fieldsOf(await response.json()).flag("changed");
  return sendRequest(`${urlOf(address)}/${repair}`, signal, read, "POST", json);
}

function urlOf({ base, machine, id }: Address): string {
  return `${base}v1/instances/${encodeURIComponent(machine)}/${encodeURIComponent(id)}`;
}

function pickFields(state: unknown, names: readonly string[] | undefined): unknown {
  return names && state ? Object.fromEntries(Object.entries(state).filter(([key]) => names.includes(key))) : state;
}

/** The fields with the names of an XState chart, if there are any. */
function displayOf(fields: Fields): Fields {
  return fields.has("display") ? fields.fields("display") : fields;
}

function decodeCall(fields: Fields): HistoryCall {
  return {
    atMs: fields.number("atMs"),
    cause: fields.text("cause"),
    transition: displayOf(fields).text("transition"),
    source: readOptionalText(displayOf(fields), "source"),
    user: readOptionalText(fields, "user"),
    input: fields.json("input"),
    omitted: readOptionalText(fields, "omitted"),
    version: fields.number("version"),
    fingerprint: fields.text("fingerprint"),
  };
}

function decodeCrash(fields: Fields): HistoryCrash {
  return {
    ...decodeCall(fields),
    after: fields.number("after"),
    message: fields.text("message"),
    stack: readOptionalText(fields, "stack"),
  };
}

function decodeEntry(fields: Fields, stateFields: readonly string[] | undefined): HistoryEntry {
  const [failure, repeats] = ["failure", "repeats"].map((name) => (fields.has(name) ? fields.fields(name) : undefined));
  return {
    ...decodeCall(fields),
    sequence: fields.number("sequence"),
    failure: failure && { kind: failure.text("kind"), message: failure.text("message") },
    repeats: repeats && { count: repeats.number("count"), lastAtMs: repeats.number("lastAtMs") },
    work: displayOf(fields)
      .list("work")
      .map((each) => ({ kind: each.text("kind"), name: each.text("name"), target: each.textOrNull("target") })),
    moreWork: fields.has("moreWork") ? fields.number("moreWork") : 0,
    state: pickFields(fields.json("state"), stateFields),
    isCreated: fields.has("isCreated"),
    isDeleted: fields.has("isDeleted"),
  };
}
