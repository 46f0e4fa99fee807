import { type Fields, fieldsOf } from "../decode.ts";
import { decodePendingWork } from "../machine-api.ts";
import { type ApiResponse, fetchJson, sendRequest } from "../node-api.ts";

/** An instance, and the URL prefix of the REST API. */
export interface Address {
  readonly base: string;
  readonly machine: string;
  readonly id: string;
}

/** An atomic read of an instance (`/v1/instances/{machine}/{id}`). */
export type Description = Readonly<ReturnType<typeof decodeDescription>>;

export type History = Readonly<ReturnType<typeof decodeHistory>>;

/** The fields that entries and crashes share. */
export type HistoryCall = Readonly<ReturnType<typeof decodeCall>>;

export type HistoryCrash = Readonly<ReturnType<typeof decodeCrash>>;

/** The displayed fields of the `HistoryEntry` of `@quorate/machine`. */
export type HistoryEntry = Readonly<ReturnType<typeof decodeEntry>>;

export type Repair = "pause" | "resume" | "retry-effect" | "cancel-effect" | "replace-state";

/** Runs a repair with a JSON body, reports its outcome, and resolves with whether it succeeded. */
export type RunRepair = (repair: Repair, json?: string) => Promise<boolean>;

export function fetchDescription(address: Address, signal: AbortSignal): Promise<ApiResponse<Description>> {
  return fetchJson(urlOf(address), signal, decodeDescription);
}

export function fetchHistory(address: Address, signal: AbortSignal): Promise<ApiResponse<History>> {
  return sendRequest(`${urlOf(address)}/history`, signal, async (response) => decodeHistory(await response.json()));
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

function decodeDescription(fields: Fields) {
  return {
    ...decodePendingWork(fields),
    /** One of `live`, `finished` and `absent`. */
    status: fields.text("status"),
    state: fields.json("state"),
    output: fields.json("output"),
    /** Empty unless the instance is live. */
    revision: fields.optionalText("revision") ?? "",
    pausedAtMs: fields.has("pausedAt") ? Date.parse(fields.text("pausedAt")) : undefined,
    migrationError: fields.optionalText("migrationError"),
  };
}

function decodeHistory(document: unknown) {
  const fields = fieldsOf(document);
  const stateFields = fields.has("stateFields") ? fields.texts("stateFields") : undefined;
  return {
    isRecording: fields.flag("isRecording"),
    /** The state before the first entry, if it is known. */
    start: pickFields(fields.json("start"), stateFields),
    /** Oldest first. */
    entries: fields.list("entries").map((entry) => decodeEntry(entry, stateFields)),
    /** The transitions that threw an error, oldest first. */
    crashes: fields.has("crashes") ? fields.list("crashes").map(decodeCrash) : [],
    /** The whole response, for the export. */
    document,
  };
}

function pickFields(state: unknown, names: readonly string[] | undefined): unknown {
  return names && state ? Object.fromEntries(Object.entries(state).filter(([key]) => names.includes(key))) : state;
}

/** The fields with the names of an XState chart, if there are any. */
function displayOf(fields: Fields): Fields {
  return fields.optionalFields("display") ?? fields;
}

function decodeCall(fields: Fields) {
  return {
    atMs: fields.number("atMs"),
    cause: fields.text("cause"),
    transition: displayOf(fields).text("transition"),
    source: displayOf(fields).optionalText("source"),
    user: fields.optionalText("user"),
    input: fields.json("input"),
    omitted: fields.optionalText("omitted"),
    version: fields.number("version"),
    fingerprint: fields.text("fingerprint"),
  };
}

function decodeCrash(fields: Fields) {
  return {
    ...decodeCall(fields),
    /** The sequence of the entry before it. */
    after: fields.number("after"),
    message: fields.text("message"),
    stack: fields.optionalText("stack"),
  };
}

function decodeEntry(fields: Fields, stateFields: readonly string[] | undefined) {
  const [failure, repeats] = ["failure", "repeats"].map((name) => fields.optionalFields(name));
  return {
    ...decodeCall(fields),
    sequence: fields.number("sequence"),
    failure: failure && { kind: failure.text("kind"), message: failure.text("message") },
    repeats: repeats && { count: repeats.number("count"), lastAtMs: repeats.number("lastAtMs") },
    work: displayOf(fields)
      .list("work")
      .map((each) => ({ kind: each.text("kind"), name: each.text("name"), target: each.textOrNull("target") })),
    moreWork: fields.optionalNumber("moreWork") ?? 0,
    state: pickFields(fields.json("state"), stateFields),
    isCreated: fields.has("isCreated"),
    isDeleted: fields.has("isDeleted"),
  };
}
