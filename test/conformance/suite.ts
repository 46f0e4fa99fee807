import { randomUUID } from "node:crypto";
import { isDeepStrictEqual } from "node:util";
import { type Client, QuorateError } from "@quorate/client";
import type { EmbeddedNode } from "@quorate/node";
import { mapConcurrently } from "@quorate/primitives";
import { beforeAll, describe, expect, it } from "vitest";
import { readAttemptMs } from "../../packages/client/src/limits.ts";
import type { Random } from "../chaos/random.ts";
import { type Case, cases, casesByUser } from "./cases.ts";
import { cliDriver } from "./drivers/cli.ts";
import { clientDriver, embeddedDriver } from "./drivers/client.ts";
import { grpcAliasDriver, grpcDriver } from "./drivers/grpc.ts";
import { restDriver } from "./drivers/rest.ts";
import { Model, type User, counter, leaseTtlMs } from "./model.ts";
import type { Call, Driver, Request, Result } from "./request.ts";

export const drivers: readonly Driver[] = [
  clientDriver,
  embeddedDriver,
  grpcDriver,
  grpcAliasDriver,
  restDriver,
  cliDriver,
];

type Observer = Pick<Client, "get" | "put" | "list" | "machine" | "leases">;

/** The cluster under test. */
export interface Cluster {
  /** The node that receives the requests of the cases. */
  readonly node: Observer & Pick<EmbeddedNode, "url" | "auth"> & Partial<Pick<EmbeddedNode, "httpUrl">>;
  /** The node that prepares each case and reads the state afterwards. */
  readonly observer: Observer;
  readonly ca?: string;
  /** A proxy that receives the requests in place of `node`, except for embedded calls. */
  readonly proxyUrl?: string | undefined;
}

/** Enough concurrent cases to share disk syncs. */
const concurrency = 16;
/** The deadline that the client sends to the node with its first attempt. */
const firstAttemptMs = 0.75 * readAttemptMs;

/** Returns the reason why a driver cannot run a case, if there is one. */
export function whyUnsupported(driver: Driver, { user, requests }: Case): string | undefined {
  if (user !== undefined && user !== "root" && driver.withoutUsers !== undefined) return driver.withoutUsers;
  return requests.map((request) => driver.prepare(request)).find((call) => typeof call === "string");
}

/** Draws one case of each group that the driver supports. */
export function sampleCases(random: Random, driver: Driver): readonly Case[] {
  return Object.values(cases).flatMap((group) =>
    random
      .shuffled(group)
      .filter((one) => whyUnsupported(driver, one) === undefined)
      .slice(0, 1),
  );
}

/**
 * Declares one test for each interface and group of cases. With a `stride` of n, each interface runs every nth case,
 * starting at a different one.
 */
export function declareConformanceTests(cluster: () => Cluster, stride = 1): void {
  const tokens = new Map<User | undefined, string>();
  const declareTests = (groups: typeof cases): void => {
    for (const [offset, driver] of drivers.entries()) {
      for (const [group, all] of Object.entries(groups)) {
        const supported = all
          .filter((one) => whyUnsupported(driver, one) === undefined)
          .filter((_, index) => index % stride === offset % stride);
        if (supported.length === 0) continue;
        it(`${driver.name} matches the reference model for ${group} (${supported.length} cases)`, async () => {
          expect(await findModelMismatches(cluster(), driver, supported, tokens.get(supported[0]?.user))).toEqual([]);
        });
      }
    }
  };
  describe("API conformance without authentication", () => {
    declareTests(cases);
  });
  describe("API conformance with authentication", () => {
    beforeAll(() => enableAuthentication(cluster().node, tokens));
    declareTests(casesByUser);
  });
}

async function enableAuthentication({ auth }: Cluster["node"], tokens: Map<User | undefined, string>): Promise<void> {
  for (const user of ["guest", "reader", "root"] as const) {
    await auth.change({ addUser: user });
    tokens.set(user, (await auth.change({ addToken: user })).token ?? "");
  }
  await auth.change({ addRole: "readers" });
  await auth.change({ grant: { role: "readers", permission: { right: "read", on: "", prefix: true } } });
  await auth.change({ giveRole: { user: "reader", role: "readers" } });
  await auth.change({ giveRole: { user: "root", role: "admin" } });
  await auth.change({ enabled: true });
}

/** Runs the cases and describes each one whose results or final state differ from the model's. */
export async function findModelMismatches(
  cluster: Cluster,
  driver: Driver,
  all: readonly Case[],
  token?: string,
): Promise<string[]> {
  const { node, observer, ca, proxyUrl } = cluster;
  const urls = { url: proxyUrl ?? node.url, httpUrl: proxyUrl ?? node.httpUrl ?? "" };
  const connection = driver.connect({ ...urls, token, ca, discovery: proxyUrl === undefined }, node);
  const found: string[] = [];
  try {
    await mapConcurrently(all, concurrency, async (one) => {
      const { actual, timedOut } = await runCase(observer, driver, connection, one);
      const expected = predictResults(driver, one, timedOut);
      if (isDeepStrictEqual(actual, expected)) return;
      found.push(`case: ${abbreviate(one)}\nexpected: ${abbreviate(expected)}\nactual: ${abbreviate(actual)}`);
    });
  } finally {
    driver.close(connection);
  }
  return found;
}

function abbreviate(value: unknown): string {
  return JSON.stringify(value).replaceAll(
    /(.)\1{20,}/g,
    (repeated, letter: string) => `${letter} x ${repeated.length}`,
  );
}

function predictResults(
  driver: Driver,
  { exists, user = "root", requests }: Case,
  timedOut: readonly boolean[],
): unknown {
  const model = new Model(exists, user, driver);
  const results = requests.map((request, index) => {
    const { omits = [] } = driver.prepare(request) as Call<unknown>;
    return Object.fromEntries(
      Object.entries(model.apply(request, timedOut[index])).filter(([field]) => !omits.includes(field)),
    );
  });
  // The round trip drops undefined fields, as it does for the actual results.
  return JSON.parse(JSON.stringify({ results, state: model.state() }));
}

async function runCase(
  observer: Observer,
  driver: Driver,
  connection: unknown,
  { exists, requests }: Case,
): Promise<{ readonly actual: unknown; readonly timedOut: readonly boolean[] }> {
  const prefix = `${randomUUID()}-`;
  const [lease, key, state] = await Promise.all([
    JSON.stringify(requests).includes("$lease") ? observer.leases.grant(leaseTtlMs) : undefined,
    exists ? observer.put(`${prefix}a`, "old") : undefined,
    exists ? observer.machine(counter.name, `${prefix}a`).execute("add", 10) : undefined,
  ]);
  const values: Result = { $lease: lease?.id, $keyRevision: key?.revision, $stateRevision: state?.revision, $: prefix };
  const results: Result[] = [];
  const timedOut: boolean[] = [];
  for (const symbolic of requests) {
    const text = JSON.stringify(symbolic).replaceAll(/\$(lease|\w+Revision)?/g, (name) => String(values[name]));
    const request = JSON.parse(text) as Request;
    const startedAt = performance.now();
    const result = await (driver.prepare(request) as Call<unknown>).send(connection);
    const mayHaveRetried = driver.retriesWrites === true && performance.now() - startedAt >= firstAttemptMs;
    timedOut.push(mayHaveRetried && (result["outcome"] === "unknown" || result["revoked"] === false));
    // The keys of a lease are in no particular order.
    if (request.kind === "showLease") (result["keys"] as string[] | undefined)?.sort();
    results.push(
      "revision" in result ? { ...result, revision: await normalizeRevision(observer, request, result) } : result,
    );
  }
  const transcript = { results, state: await readState(observer, prefix, lease?.id) };
  return { actual: JSON.parse(JSON.stringify(transcript).replaceAll(prefix, () => "$")), timedOut };
}

/** Returns "stored" if the result has the revision that is stored now, and "" if it has none. */
async function normalizeRevision(observer: Observer, request: Request, { revision }: Result): Promise<unknown> {
  if ((revision ?? "") === "") return "";
  const stored =
    "key" in request
      ? observer.get(request.key)
      : "id" in request
        ? observer.machine(request.machine, request.id).get()
        : undefined;
  return (await stored)?.revision === revision ? "stored" : revision;
}

async function readState(observer: Observer, prefix: string, lease: string | undefined): Promise<Result> {
  const [keys, instances, leased] = await Promise.all([
    Array.fromAsync(observer.list({ prefix, withTtl: true }), ({ key, value, version, ttlMs }) => {
      return { key, value: Buffer.from(value).toString(), version, expires: ttlMs !== undefined };
    }),
    Array.fromAsync(observer.list(counter.name, { prefix }), ({ id, state, version }) => ({ id, state, version })),
    lease === undefined ? [] : observer.leases.status(lease).then((status) => status.keys.toSorted(), nullIfRevoked),
  ]);
  return { keys, instances, leased };
}

function nullIfRevoked(error: unknown): null {
  if (error instanceof QuorateError && error.reason === "LEASE_NOT_FOUND") return null;
  throw error;
}
