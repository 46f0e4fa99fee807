import { type Fields, StrangeAnswer, fieldsOf } from "./decode.ts";
import { type Identity, currentToken, recordRejection } from "./session.ts";

/** The status of the node that serves this page (`/v1/status`). */
export interface NodeStatus {
  readonly name: string;
  readonly version: string;
  readonly clusterId: string | null;
  readonly storeId: string;
  readonly stage: string;
  readonly role: string | undefined;
  readonly zone: string | undefined;
  /** How many more members can fail before the cluster stops serving; undefined if the node does not know. */
  readonly failuresTolerated: number | undefined;
  readonly epoch: number;
  readonly joint: boolean;
  readonly registers: number;
  readonly durableSequence: number;
  readonly pendingOperations: number;
  /** The number of registers locked by an unfinished transaction. */
  readonly held: number;
  /** Instances with a pending alarm. */
  readonly alarms: number;
  readonly insecure: boolean;
  readonly machines: readonly string[];
  readonly collection: {
    readonly waiting: number;
    readonly blockedBy: readonly string[];
    readonly collected: number;
  };
  /** The replication lag of each member; empty in a joint configuration. */
  readonly standings: readonly ReplicationStatus[];
  readonly change: ChangeProgress | null;
  /** How the last change that this node coordinated ended. */
  readonly lastChange: string | undefined;
  readonly problems: readonly HealthProblem[];
}

/** A finding of the node's health model. */
export interface HealthProblem {
  readonly kind: string;
  /** The name of the node that has the problem. Empty if it belongs to no single node. */
  readonly member: string;
  readonly message: string;
  readonly advice: string;
  /** Whether the reporting node is unhealthy because of it. Otherwise it is a warning. */
  readonly unhealthy: boolean;
}

/** Whether a member is up to date, as far as this node knows. */
export interface ReplicationStatus {
  readonly storeId: string;
  /** One of `whole`, `catching up` and `unheard`. */
  readonly state: string;
  /** The number of registers that the member is known to lack. */
  readonly missing: number;
}

/** The progress of a membership change. */
export interface ChangeProgress {
  readonly phase: string;
  readonly epoch: number;
  readonly keysDone: number;
  readonly keysTotal: number;
  readonly bytesDone?: number | undefined;
  readonly bytesPerSecond?: number | undefined;
  readonly remainingMs?: number | undefined;
  readonly target: readonly string[];
  readonly isAborting?: boolean;
}

/** The membership known to the node that serves this page (`/v1/members`). */
export interface Membership {
  readonly epoch: number;
  readonly joint: boolean;
  /** The current members; in a joint configuration, the old set. */
  readonly members: readonly Member[];
  /** In a joint configuration, the new set. */
  readonly joining: readonly Member[];
  readonly standbys?: readonly Member[];
}

export interface Member {
  readonly name: string;
  readonly storeId: string;
  readonly peerUrl: string;
  /** One of `voter` (the default), `suspended`, `witness` and `standby`. */
  readonly role?: string | undefined;
  readonly zone?: string | undefined;
}

/** The status of autopilot (`/v1/autopilot`). */
export interface AutopilotStatus {
  readonly state: string;
  /** What autopilot will do next and why. */
  readonly explanation: string;
  readonly settings: { readonly voters: number; readonly replaceAfterMs: number } | undefined;
  /** The recent membership changes, oldest first. */
  readonly history: readonly {
    readonly startedMs: number;
    readonly outcome: string;
    readonly add: string | undefined;
    readonly remove: string | undefined;
    readonly error: string | undefined;
  }[];
}

/** A register of the node's store (`/v1/registers`). */
export interface Register {
  readonly key: string;
  readonly kind: string;
  readonly promised: string;
  readonly accepted: string | null;
  readonly bytes: number;
  readonly revision: string | null;
  readonly version: number | null;
  readonly collection: string | null;
}

export interface RegisterPage {
  readonly registers: readonly Register[];
  readonly next: string | null;
}

/** Selects a page of a list. */
export interface PageQuery {
  readonly prefix: string;
  readonly after: string | undefined;
  readonly limit: number;
}

/** A node's response: the requested value, or the reason why it is unavailable. */
export type ApiResponse<Value> =
  | { readonly kind: "ok"; readonly value: Value }
  | { readonly kind: "refused"; readonly reason: string; readonly detail: string; readonly mayBeApplied?: boolean };

/** The responses from one poll of a node. */
export interface PollResult {
  readonly status: ApiResponse<NodeStatus>;
  /** In the text format of Prometheus. */
  readonly metrics: ApiResponse<string>;
}

/**
 * Polls the node whose REST API has the URL prefix `base`. Rejects with {@link StrangeAnswer} if the server is not a
 * node, and with the `fetch` error if there is no response.
 */
export async function pollNode(base: string, signal: AbortSignal): Promise<PollResult> {
  const [status, metrics] = await Promise.all([
    fetchJson(`${base}v1/status`, signal, decodeStatus),
    sendRequest(`${base}metrics`, signal, (response) => response.text()),
  ]);
  return { status, metrics };
}

/** Fetches the membership, for which a standby asks a voter. Rejects as {@link pollNode} does. */
export function fetchMembership(base: string, signal: AbortSignal): Promise<ApiResponse<Membership>> {
  return fetchJson(`${base}v1/members`, signal, decodeMembership);
}

/** Asks who the caller with this token is. Rejects as {@link pollNode} does. */
export function fetchIdentity(
  base: string,
  token: string | undefined,
  signal: AbortSignal,
): Promise<ApiResponse<Identity>> {
  const read = async (response: Response) => decodeIdentity(fieldsOf(await readJson(response)));
  return sendWithToken(token, `${base}v1/whoami`, { method: "GET", signal }, read);
}

/** Fetches a page of the registers in the node's store. Rejects as {@link pollNode} does. */
export function fetchRegisters(
  base: string,
  query: PageQuery,
  signal: AbortSignal,
): Promise<ApiResponse<RegisterPage>> {
  const { prefix, after = "", limit } = query;
  const parameters = new URLSearchParams({ prefix, after, limit: String(limit) });
  return fetchJson(`${base}v1/registers?${parameters}`, signal, decodeRegisterPage);
}

/** Fetches the status of autopilot. Rejects as {@link pollNode} does. */
export function fetchAutopilot(base: string, signal: AbortSignal): Promise<ApiResponse<AutopilotStatus>> {
  return fetchJson(`${base}v1/autopilot`, signal, decodeAutopilot);
}

/** Fetches a JSON object and decodes it. Rejects as {@link pollNode} does. */
export function fetchJson<Value>(
  url: string,
  signal: AbortSignal,
  decode: (fields: Fields) => Value,
): Promise<ApiResponse<Value>> {
  return sendRequest(url, signal, async (response) => decode(fieldsOf(await readJson(response))));
}

/** Sends one request of the session, and decodes its response with `read`. Rejects as {@link pollNode} does. */
export function sendRequest<Value>(
  url: string,
  signal: AbortSignal,
  read: (response: Response) => Promise<Value>,
  method = "GET",
  json?: string,
): Promise<ApiResponse<Value>> {
  return sendWithToken(currentToken(), url, { method, signal, body: json ?? null }, read);
}

async function sendWithToken<Value>(
  token: string | undefined,
  url: string,
  request: Pick<RequestInit, "method" | "signal" | "body">,
  read: (response: Response) => Promise<Value>,
): Promise<ApiResponse<Value>> {
  const headers = {
    // Without this header, a 401 would open the browser's own login prompt.
    "x-requested-with": "fetch",
    ...(token !== undefined && { authorization: `Bearer ${token}` }),
    ...(typeof request.body === "string" && { "content-type": "application/json" }),
  };
  const response = await fetch(url, { ...request, headers, cache: "no-store", redirect: "error" });
  if (response.ok) return { kind: "ok", value: await read(response) };
  if (response.headers.get("content-type") !== "application/problem+json") {
    throw new StrangeAnswer(`${url} returned status ${response.status} with a body that is not a quorate response`);
  }
  const problem = fieldsOf(await readJson(response));
  const [reason, detail] = [problem.text("reason"), problem.text("detail")];
  if (reason === "UNAUTHENTICATED") recordRejection(token, detail);
  const mayBeApplied = request.method !== "GET" && problem.json("outcome") !== "not-applied";
  return { kind: "refused", reason, detail, ...(mayBeApplied && { mayBeApplied }) };
}

/** Parses the body. Throws {@link StrangeAnswer} if it is not JSON. */
async function readJson(response: Response): Promise<unknown> {
  try {
    return await response.json();
  } catch (error) {
    if (!(error instanceof SyntaxError)) throw error;
    throw new StrangeAnswer(`${response.url} returned invalid JSON`);
  }
}

/** Decodes `/v1/status`. */
export function decodeStatus(fields: Fields): NodeStatus {
  const collection = fields.fields("collection");
  const change = fields.fieldsOrNull("change");
  return {
    name: fields.text("name"),
    version: fields.text("version"),
    clusterId: fields.textOrNull("clusterId"),
    storeId: fields.text("storeId"),
    stage: fields.text("stage"),
    role: readOptionalText(fields, "role"),
    zone: readOptionalText(fields, "zone"),
    failuresTolerated: readOptionalNumber(fields, "failuresTolerated"),
    epoch: fields.number("epoch"),
    joint: fields.flag("joint"),
    registers: fields.number("registers"),
    durableSequence: fields.number("durableSequence"),
    pendingOperations: fields.number("pendingOperations"),
    held: fields.number("held"),
    alarms: fields.number("alarms"),
    insecure: fields.flag("insecure"),
    machines: fields.texts("machines"),
    collection: {
      waiting: collection.number("waiting"),
      blockedBy: collection.texts("blockedBy"),
      collected: collection.number("collected"),
    },
    standings: fields.list("standings").map((standing) => ({
      storeId: standing.text("storeId"),
      state: standing.text("state"),
      missing: standing.number("missing"),
    })),
    change: change && {
      phase: change.text("phase"),
      epoch: change.number("epoch"),
      keysDone: change.number("keysDone"),
      keysTotal: change.number("keysTotal"),
      bytesDone: readOptionalNumber(change, "bytesDone"),
      bytesPerSecond: readOptionalNumber(change, "bytesPerSecond"),
      remainingMs: readOptionalNumber(change, "remainingMs"),
      target: change.texts("target"),
      isAborting: change.has("isAborting"),
    },
    lastChange: readOptionalText(fields, "lastChange"),
    problems: fields.list("problems").map(decodeProblem),
  };
}

function decodeIdentity(fields: Fields): Identity {
  if (!fields.flag("enabled")) return { user: undefined, permissions: [{ right: "admin", on: "", isPrefix: true }] };
  return {
    user: fields.text("user"),
    permissions: fields
      .list("permissions")
      .map((each) => ({ right: each.text("right"), on: each.text("on"), isPrefix: each.flag("prefix") })),
  };
}

function decodeProblem(fields: Fields): HealthProblem {
  return {
    kind: fields.text("kind"),
    member: fields.text("member"),
    message: fields.text("message"),
    advice: fields.text("advice"),
    unhealthy: fields.flag("unhealthy"),
  };
}

function readOptionalNumber(fields: Fields, name: string): number | undefined {
  return fields.has(name) ? fields.number(name) : undefined;
}

function decodeMembership(fields: Fields): Membership {
  return {
    epoch: fields.number("epoch"),
    joint: fields.flag("joint"),
    members: fields.list("members").map(decodeMember),
    joining: fields.list("joining").map(decodeMember),
    standbys: fields.list("standbys").map(decodeMember),
  };
}

function decodeMember(fields: Fields): Member {
  return {
    name: fields.text("name"),
    storeId: fields.text("storeId"),
    peerUrl: fields.text("peerUrl"),
    role: fields.text("role"),
    zone: readOptionalText(fields, "zone"),
  };
}

function decodeAutopilot(fields: Fields): AutopilotStatus {
  const settings = fields.has("settings") ? fields.fields("settings") : undefined;
  return {
    state: fields.text("state"),
    explanation: fields.text("explanation"),
    settings: settings && { voters: settings.number("voters"), replaceAfterMs: settings.number("replaceAfterMs") },
    history: fields.list("history").map((attempt) => ({
      startedMs: attempt.number("startedMs"),
      outcome: attempt.text("outcome"),
      add: readOptionalText(attempt.fields("action"), "add"),
      remove: readOptionalText(attempt.fields("action"), "remove"),
      error: readOptionalText(attempt, "error"),
    })),
  };
}

/** A string field that may be absent or null. */
export function readOptionalText(fields: Fields, name: string): string | undefined {
  return fields.has(name) ? fields.text(name) : undefined;
}

function decodeRegisterPage(fields: Fields): RegisterPage {
  return { registers: fields.list("registers").map(decodeRegister), next: fields.textOrNull("next") };
}

function decodeRegister(fields: Fields): Register {
  return {
    key: fields.text("key"),
    kind: fields.text("kind"),
    promised: fields.text("promised"),
    accepted: fields.textOrNull("accepted"),
    bytes: fields.number("bytes"),
    revision: fields.textOrNull("revision"),
    version: fields.numberOrNull("version"),
    collection: fields.textOrNull("collection"),
  };
}
