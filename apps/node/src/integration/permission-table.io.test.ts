// @isolated: replaces globals
import { Client, Metadata, Server, type ServiceDefinition, credentials, status } from "@grpc/grpc-js";
import { services } from "@quorate/protos/contract";
import { defineMachine } from "@quorate/machine";
import type { FastifyInstance } from "fastify";
import { hangMs } from "@quorate/harness/wait";
import { expect, it, onTestFinished, vi } from "vitest";
import { grantLease } from "@quorate/services/store/leases/lease";
import { stubReconfigure } from "@quorate/services/testing/memory-node.test-support";
import { startTestServers, tokenOf } from "./interfaces.test-support.ts";
import type { Grant } from "@quorate/services/store/auth/rights";
import { allRoutes } from "../http/routes/all.ts";

const counter = defineMachine({
  name: "counter",
  initial: { value: 0 },
  transitions: { add: { apply: ({ value }) => ({ state: { value: value + 1 }, output: value + 1 }) } },
});

const createGrants = (right: Grant["right"]): Grant[] =>
  ["kv/a/", "machine/counter/"].map((place) => ({ right, on: place, isPrefix: true }));

/** One user for each kind of permission, all on the key prefix `a/` and the machine `counter`. */
const roles: Readonly<Record<string, readonly Grant[]>> = {
  guest: [],
  reader: createGrants("read"),
  writer: createGrants("write"),
  caller: createGrants("execute"),
  keeper: createGrants("admin"),
};
const callers = ["nobody", ...Object.keys(roles), "root"];

/** The sample value for each request field with this name. */
const sample: Readonly<Record<string, unknown>> = {
  key: "a/1",
  name: "a/1",
  machine: "counter",
  id: "1",
  prefix: "a/",
  transition: "add",
  lease: "l",
  ttlMs: "5000",
  by: "me",
  failureId: "counter/1/alarm-0.0",
};

/** Complete sample requests for the methods that need more than the common fields. */
const samples: Readonly<Record<string, object>> = {
  "/quorate.v1.Auth/Change": { addRole: "newcomers" },
  "/quorate.v1.KV/Import": { entries: [{ key: "a/1" }], lease: "1" },
  "/quorate.v1.KV/Txn": { success: [{ put: { key: "a/1" } }] },
  "/quorate.v1.Lease/PutOnce": { idempotencyKey: "l", put: { key: "a/1", ttlMs: 60_000 } },
  "/quorate.v1.KV/TxnOnce": { idempotencyKey: "k", txn: { success: [{ put: { key: "a/1" } }] } },
};
const queries: Readonly<Record<string, string>> = {
  "/v1/kv": "?prefix=a/",
  "/v1/machines/counter/1/wait": "?timeout=1ms",
  "/v1/registers": "?prefix=kv/a/",
  // The key is invalid on purpose: a valid watch would never end.
  "/v1/watch": "?key=",
};
const bodies: Readonly<Record<string, string>> = { "/v1/txn": '{"then":[{"put":{"key":"a/1","value":""}}]}' };

const declared = [...new Set(allRoutes({} as never).map(({ path }) => path))];
/** The probes, the static files of the UI, and then the other routes. */
const urls = declared.toSpliced(3, 0, "/ui", "/ui/*");

type Verdict = "yes" | "401" | "403";

/** Every method that is registered with the server, in any service. */
const definitions = new Map<string, ServiceDefinition[string]>();

it("the permissions of every gRPC method and REST route match the snapshot table", async () => {
  const addService = vi.spyOn(Server.prototype, "addService");
  const { node, replica, http, port, enable } = await startTestServers(roles, {
    machines: new Map([["counter", counter]]),
  });
  stubReconfigure(replica);
  for (const [definition] of addService.mock.calls) {
    for (const method of Object.values(definition)) definitions.set(method.path, method);
  }
  addService.mockRestore();
  // All callers name this lease, so it must have no owner.
  await grantLease(node, { id: "1", ttlMs: 600_000 }, Number.POSITIVE_INFINITY);
  await enable();
  await http.ready();
  const routes = urls.flatMap((url) => methodsOf(http, url).map((method) => `${method} ${url}`));

  const rows: string[] = [];
  const client = new Client(`127.0.0.1:${port}`, credentials.createInsecure());
  onTestFinished(() => client.close());
  for (const path of [...definitions.keys()].toSorted()) {
    // Skip the peer RPC.
    if (path === services.Peer.Exchange.path) continue;
    const verdicts = await Promise.all(callers.map((caller) => probeGrpcAccess(client, path, caller)));
    rows.push(formatRow(path.slice(1), verdicts));
  }
  for (const route of routes) {
    const verdicts = await Promise.all(callers.map((caller) => probeRestAccess(http, route, caller)));
    rows.push(formatRow(route, verdicts));
  }
  const head = formatRow("", callers);
  await expect(`${[head, ...rows].join("\n")}\n`).toMatchFileSnapshot("./table.txt");
});

it("the permission table covers every route of the HTTP server", async () => {
  const { http } = await startTestServers({});
  await http.ready();
  const printed = http.printRoutes({ commonPrefix: false, includeHooks: false });
  // Each line of the printed tree holds part of a path, and the leaves are the routes.
  const found = parseRouteTree(printed);
  expect(found.filter((url) => !urls.includes(url))).toEqual([]);
  expect(found.length).toBeGreaterThan(15);
});

function formatRow(name: string, cells: readonly string[]): string {
  return [name.padEnd(66), ...cells.map((cell) => cell.padEnd(7))].join("").trimEnd();
}

function methodsOf(http: FastifyInstance, url: string): readonly string[] {
  return (["GET", "PUT", "POST", "DELETE"] as const).filter((method) => http.hasRoute({ method, url }));
}

function parseRouteTree(tree: string): readonly string[] {
  const path: string[] = [];
  const found: string[] = [];
  for (const line of tree.split("\n")) {
    const match = /^([│ ]*)[├└]── (\S*)( \(([A-Z, ]+)\))?$/.exec(line);
    if (match === null) continue;
    const [, indent = "", part = "", , methods] = match;
    const depth = indent.length / 4;
    path.splice(depth, path.length, part === "*" ? "/*" : part);
    if (methods !== undefined && methods !== "OPTIONS") found.push(path.join(""));
  }
  return found;
}

/** Makes a real gRPC call. Any status other than an authentication or permission error counts as allowed. */
async function probeGrpcAccess(client: Client, path: string, caller: string): Promise<Verdict> {
  const method = definitions.get(path) as ServiceDefinition[string];
  const metadata = new Metadata();
  if (caller !== "nobody") metadata.set("authorization", `Bearer ${tokenOf(caller)}`);
  const stream = client.makeBidiStreamRequest(
    path,
    (bytes: Buffer) => bytes,
    (bytes) => bytes,
    metadata,
    {
      deadline: Date.now() + hangMs,
    },
  );
  stream.on("error", () => undefined);
  const finalStatus = new Promise<number>((resolve) => {
    stream.on("status", ({ code }) => resolve(code)).on("data", () => resolve(status.OK));
  });
  if (!method.requestStream) stream.write(encodeSampleRequest(method, samples[path]));
  stream.end();
  const code = await finalStatus;
  stream.cancel();
  return statusToVerdict(code, status.UNAUTHENTICATED, status.PERMISSION_DENIED);
}

function encodeSampleRequest(
  { requestDeserialize, requestSerialize }: ServiceDefinition[string],
  given?: object,
): Buffer {
  if (given !== undefined) return requestSerialize(given);
  const empty: unknown = requestDeserialize(Buffer.alloc(0));
  if (Buffer.isBuffer(empty)) return empty;
  const known = Object.keys(empty as object).filter((field) => field in sample);
  return requestSerialize({
    ...(empty as object),
    ...Object.fromEntries(known.map((field) => [field, sample[field]])),
  });
}

async function probeRestAccess(http: FastifyInstance, route: string, caller: string): Promise<Verdict> {
  const [method = "", pattern = ""] = route.split(" ");
  const url = pattern
    .replace(":machine", "counter")
    .replace(":failureId", "counter%2F1%2Falarm-0.0")
    .replace(":id", "1")
    .replace(":name", "a%2F1")
    .replace("*", "a/1");
  const headers = caller === "nobody" ? {} : { authorization: `Bearer ${tokenOf(caller)}` };
  const response = await http.inject({
    method: method as "GET",
    url: url + (queries[url] ?? ""),
    headers,
    ...(bodies[url] && { payload: bodies[url] }),
  });
  return statusToVerdict(response.statusCode, 401, 403);
}

function statusToVerdict(code: number, unknown: number, denied: number): Verdict {
  if (code === unknown) return "401";
  return code === denied ? "403" : "yes";
}
