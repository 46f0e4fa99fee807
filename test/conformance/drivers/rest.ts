import * as http from "node:http";
import * as https from "node:https";
import { httpRequest } from "@quorate/harness";
import {
  type Call,
  type Calls,
  type Driver,
  type Instance,
  type Result,
  type Target,
  selectCall,
  normalizeStepResult,
} from "../request.ts";

interface Connection extends Target {
  readonly agent: http.Agent;
}

interface Message {
  /** The values of the route's parameters, in order. */
  readonly params?: readonly string[];
  readonly query?: Readonly<Record<string, string | number | true | undefined>>;
  readonly body?: string | object;
  readonly options?: {
    readonly ifAbsent?: true;
    readonly ifRevision?: string;
    readonly idempotencyKey?: string | undefined;
  };
}

interface Response {
  readonly status: number;
  readonly body: string;
  readonly revision: string;
  /** Empty unless the body is JSON. */
  readonly json: Result & Readonly<Record<"entries" | "machines" | "members" | "results", readonly Result[]>>;
}

function definedEntries<Value>(fields: Readonly<Record<string, Value | undefined>>): [string, string][] {
  return Object.entries(fields).flatMap(([name, value]) => (value === undefined ? [] : [[name, String(value)]]));
}

async function sendRequest(
  { httpUrl, token, allowEtcdKeys, agent }: Connection,
  route: string,
  message: Message,
): Promise<Response> {
  const { query = {}, body, options = {} } = message;
  const [method, pattern = ""] = route.split(" ");
  const params = [...(message.params ?? [])];
  const path = pattern.replaceAll(/:\w+|\*/g, () => encodeURIComponent(params.shift() ?? ""));
  const headers = Object.fromEntries(
    definedEntries({
      authorization: token && `Bearer ${token}`,
      "quorate-allow-etcd-keys": allowEtcdKeys && "true",
      "if-none-match": options.ifAbsent && "*",
      "if-match": options.ifRevision && `"${options.ifRevision}"`,
      "idempotency-key": options.idempotencyKey,
    }),
  );
  const url = new URL(path, httpUrl);
  url.search = new URLSearchParams(definedEntries(query)).toString();
  const payload = typeof body === "object" ? JSON.stringify(body) : body;
  const response = await httpRequest(url.href, { method, headers, agent }, payload);
  const isJson = response.headers["content-type"]?.includes("json") === true;
  const json = JSON.parse(isJson ? response.body : "{}") as Response["json"];
  return { ...response, json, revision: response.headers.etag?.slice(1, -1) ?? "" };
}

const parseFailure = ({ json: { reason, outcome } }: Response): Result => ({ reason, outcome });

/** Describes a call of a REST route. `missing` is the result to report if the route returns 404 KEY_NOT_FOUND. */
function restCall(
  route: string,
  message: Message,
  read: (response: Response) => Result,
  { omits = [], missing }: { readonly omits?: readonly string[]; readonly missing?: Result } = {},
): Call<Connection> {
  return {
    endpoints: [route],
    omits,
    async send(connection) {
      const response = await sendRequest(connection, route, message);
      if (response.status < 300) return read(response);
      return (response.json["reason"] === "KEY_NOT_FOUND" ? missing : undefined) ?? parseFailure(response);
    },
  };
}

const instanceParams = ({ machine, id }: Instance): Message => ({ params: [machine, id] });
const asJson = ({ json }: Response): Result => json;
const lockRoutes = ["POST /v1/locks/:name/acquire", "GET /v1/locks/:name", "POST /v1/locks/:name/release"] as const;

const calls: Calls<Connection> = {
  put: ({ key, value, ttlMs, lease, ...options }) =>
    restCall(
      "PUT /v1/kv/*",
      { params: [key], query: { ttl: ttlMs && `${ttlMs}ms`, lease }, body: value, options },
      ({ status, revision }) => ({ created: status === 201, revision }),
      { omits: ["version"] },
    ),
  delete: ({ key, ...options }) =>
    restCall("DELETE /v1/kv/*", { params: [key], options }, () => ({ deleted: 1 }), { missing: { deleted: 0 } }),
  deleteState: (input) =>
    restCall("DELETE /v1/machines/:machine/:id", { ...instanceParams(input), options: input }, () => ({ deleted: 1 }), {
      missing: { deleted: 0 },
    }),
  execute: ({ transition, input, ...options }) =>
    restCall(
      "POST /v1/machines/:machine/:id/execute",
      { ...instanceParams(options), body: { transition, input }, options },
      asJson,
    ),
  txn: ({ idempotencyKey, ...body }) =>
    restCall("POST /v1/txn", { body, options: { idempotencyKey } }, ({ json }) => ({
      succeeded: json["succeeded"],
      results: json.results.map(normalizeStepResult),
    })),
  get: ({ key }) =>
    restCall("GET /v1/kv/*", { params: [key] }, ({ body, revision }) => ({ value: body, revision }), {
      omits: ["version"],
      missing: { revision: "" },
    }),
  list: (query) =>
    restCall("GET /v1/kv", { query }, ({ json }) => ({
      entries: json.entries.map(({ key, value, version }) => ({ key, value, version })),
    })),
  readState: (input) => restCall("GET /v1/machines/:machine/:id", instanceParams(input), asJson),
  listStates: ({ machine, prefix }) =>
    restCall("GET /v1/machines/:machine", { params: [machine], query: { prefix } }, ({ json }) => ({
      states: json.machines.map(({ id, state }) => ({ id, state })),
    })),
  alarms: (input) => restCall("GET /v1/machines/:machine/:id/alarms", instanceParams(input), asJson),
  grantLease: (body) => restCall("POST /v1/leases", { body }, ({ json }) => ({ ttlMs: json["ttlMs"] })),
  keepAlive: ({ lease }) => restCall("POST /v1/leases/:name/keep-alive", { params: [lease] }, asJson),
  revokeLease: ({ lease }) =>
    restCall("DELETE /v1/leases/:name", { params: [lease] }, () => ({}), { omits: ["revoked"] }),
  showLease: ({ lease }) =>
    restCall("GET /v1/leases/:name", { params: [lease] }, ({ json: { ttlMs, keys } }) => ({ ttlMs, keys })),
  listLeases: ({ lease }) => ({
    endpoints: ["GET /v1/leases"],
    async send(connection) {
      for (let after: string | undefined; ;) {
        const page = await sendRequest(connection, "GET /v1/leases", { query: { after } });
        if (page.status !== 200) return parseFailure(page);
        const isListed = (page.json["leases"] as readonly string[]).includes(lease);
        if (isListed || page.json["next"] === null) return { isListed };
        after = page.json["next"] as string;
      }
    },
  }),
  lock: ({ name, value, lease }) => ({
    endpoints: lockRoutes,
    async send(connection) {
      const [acquire, show, release] = lockRoutes;
      const acquired = await sendRequest(connection, acquire, { params: [name], body: { lease, value } });
      if (acquired.status !== 200) return parseFailure(acquired);
      const holder = (await sendRequest(connection, show, { params: [name] })).json["value"];
      return { holder, ...(await sendRequest(connection, release, { params: [name], body: { lease } })).json };
    },
  }),
  members: () =>
    restCall("GET /v1/members", {}, ({ json }) => ({ hasFirst: json.members.some(({ name }) => name === "n1") })),
};

/** The HTTP API. */
export const restDriver: Driver<Connection> = {
  name: "REST",
  ignoresConditionIfMissing: true,
  connect: (target) => ({
    ...target,
    agent:
      target.ca === undefined
        ? new http.Agent({ keepAlive: true })
        : new https.Agent({ keepAlive: true, ca: target.ca }),
  }),
  close: ({ agent }) => agent.destroy(),
  prepare: (request) => selectCall(calls, request),
};
