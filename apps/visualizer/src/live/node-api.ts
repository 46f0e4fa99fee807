import { type Fields, StrangeAnswer, fieldsOf } from "./decode.ts";
import { type Identity, currentToken, recordRejection } from "./session.ts";

/** The status of the node that serves this page (`/v1/status`). */
export type NodeStatus = Readonly<ReturnType<typeof decodeStatus>>;

/** Whether a member is up to date, as far as this node knows. */
export type ReplicationStatus = NodeStatus["standings"][number];

/** The progress of a membership change. */
export type ChangeProgress = NonNullable<NodeStatus["change"]>;

/** The membership known to the node that serves this page (`/v1/members`). */
export type Membership = Readonly<ReturnType<typeof decodeMembership>>;

export type Member = Readonly<ReturnType<typeof decodeMember>>;

/** The status of autopilot (`/v1/autopilot`). */
export type AutopilotStatus = Readonly<ReturnType<typeof decodeAutopilot>>;

/** A register of the node's store (`/v1/registers`). */
export type Register = Readonly<ReturnType<typeof decodeRegister>>;

export type RegisterPage = Readonly<ReturnType<typeof decodeRegisterPage>>;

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
export function decodeStatus(fields: Fields) {
  const collection = fields.fields("collection");
  const change = fields.fieldsOrNull("change");
  return {
    name: fields.text("name"),
    version: fields.text("version"),
    clusterId: fields.textOrNull("clusterId"),
    storeId: fields.text("storeId"),
    stage: fields.text("stage"),
    role: fields.optionalText("role"),
    zone: fields.optionalText("zone"),
    /** How many more members can fail before the cluster stops serving; undefined if the node does not know. */
    failuresTolerated: fields.optionalNumber("failuresTolerated"),
    epoch: fields.number("epoch"),
    joint: fields.flag("joint"),
    registers: fields.number("registers"),
    durableSequence: fields.number("durableSequence"),
    pendingOperations: fields.number("pendingOperations"),
    /** The number of registers locked by an unfinished transaction. */
    held: fields.number("held"),
    /** Instances with a pending alarm. */
    alarms: fields.number("alarms"),
    insecure: fields.flag("insecure"),
    machines: fields.texts("machines"),
    collection: {
      waiting: collection.number("waiting"),
      blockedBy: collection.texts("blockedBy"),
      collected: collection.number("collected"),
    },
    /** The replication lag of each member; empty in a joint configuration. */
    standings: fields.list("standings").map((standing) => ({
      storeId: standing.text("storeId"),
      /** One of `whole`, `catching up` and `unheard`. */
      state: standing.text("state"),
      /** The number of registers that the member is known to lack. */
      missing: standing.number("missing"),
    })),
    change: change && {
      phase: change.text("phase"),
      epoch: change.number("epoch"),
      keysDone: change.number("keysDone"),
      keysTotal: change.number("keysTotal"),
      bytesDone: change.optionalNumber("bytesDone"),
      bytesPerSecond: change.optionalNumber("bytesPerSecond"),
      remainingMs: change.optionalNumber("remainingMs"),
      target: change.texts("target"),
      isAborting: change.has("isAborting"),
    },
    /** The last membership changes of the cluster, oldest first. */
    changes: fields.list("changes").map((each) => ({
      id: each.text("id"),
      /** One of `RUNNING`, `COMMITTED`, `DONE` and `ABORTED`. */
      state: each.text("state"),
      added: each.texts("added"),
      removed: each.texts("removed"),
      moved: each.texts("moved"),
      detail: each.optionalText("detail"),
    })),
    /** How the last change that this node coordinated ended. */
    lastChange: fields.optionalText("lastChange"),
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

/** A finding of the node's health model. */
function decodeProblem(fields: Fields) {
  return {
    kind: fields.text("kind"),
    /** The name of the node that has the problem. Empty if it belongs to no single node. */
    member: fields.text("member"),
    message: fields.text("message"),
    advice: fields.text("advice"),
    /** Whether the reporting node is unhealthy because of it. Otherwise it is a warning. */
    unhealthy: fields.flag("unhealthy"),
  };
}

function decodeMembership(fields: Fields) {
  return {
    epoch: fields.number("epoch"),
    joint: fields.flag("joint"),
    /** The current members; in a joint configuration, the old set. */
    members: fields.list("members").map(decodeMember),
    /** In a joint configuration, the new set. */
    joining: fields.list("joining").map(decodeMember),
    standbys: fields.list("standbys").map(decodeMember),
  };
}

function decodeMember(fields: Fields) {
  return {
    name: fields.text("name"),
    storeId: fields.text("storeId"),
    peerUrl: fields.text("peerUrl"),
    /** One of `voter`, `suspended`, `witness` and `standby`. */
    role: fields.text("role"),
    zone: fields.optionalText("zone"),
  };
}

function decodeAutopilot(fields: Fields) {
  const settings = fields.optionalFields("settings");
  return {
    state: fields.text("state"),
    /** What autopilot will do next and why. */
    explanation: fields.text("explanation"),
    settings: settings && { voters: settings.number("voters"), replaceAfterMs: settings.number("replaceAfterMs") },
    /** The recent membership changes, oldest first. */
    history: fields.list("history").map((attempt) => ({
      startedMs: attempt.number("startedMs"),
      outcome: attempt.text("outcome"),
      add: attempt.fields("action").optionalText("add"),
      remove: attempt.fields("action").optionalText("remove"),
      error: attempt.optionalText("error"),
    })),
  };
}

function decodeRegisterPage(fields: Fields) {
  return { registers: fields.list("registers").map(decodeRegister), next: fields.textOrNull("next") };
}

function decodeRegister(fields: Fields) {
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
