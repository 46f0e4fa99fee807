import { startProxy } from "@quorate/harness/network";
import { hangMs } from "@quorate/harness/wait";
import { onTestFinished } from "vitest";
import { connect } from "./client.ts";
import type { Client, ConnectOptions } from "./client.ts";
import { QuorateError } from "./error.ts";
import { FakeNode, findUnusedUrl } from "./fake-node.test-support.ts";

interface Nodes {
  readonly 1: readonly [FakeNode];
  readonly 2: readonly [FakeNode, FakeNode];
  readonly 3: readonly [FakeNode, FakeNode, FakeNode];
}

/**
 * Starts fake nodes that share their values but do not list each other as members. They are stopped when the test ends.
 */
export async function startFakeNodes<Count extends keyof Nodes>(count: Count): Promise<Nodes[Count]> {
  const values = new Map<string, Buffer>();
  const started = Array.from({ length: count }, (_, index) => FakeNode.start(`n${index + 1}`, values));
  const all: readonly FakeNode[] = await Promise.all(started);
  onTestFinished(() => all.forEach((node) => node.kill()));
  return all as Nodes[Count];
}

/** Creates a client for these nodes or URLs, which is closed when the test ends. */
export function connectTo(
  endpoints: readonly (FakeNode | string)[],
  options: Omit<ConnectOptions, "endpoints"> = {},
): Client {
  const urls = endpoints.map((endpoint) => (typeof endpoint === "string" ? endpoint : endpoint.url));
  const client = connect({ timeoutMs: hangMs, ...options, endpoints: urls });
  onTestFinished(() => client.close());
  return client;
}

/**
 * Starts a server that accepts connections and never responds, and returns its URL. It is closed when the test ends.
 */
export async function startUnresponsiveServer(): Promise<string> {
  const { url, link, close } = await startProxy(await findUnusedUrl());
  link.set({ kind: "half-open" });
  onTestFinished(close);
  return url;
}

/** Returns the QuorateError that a promise rejects with. Throws if it resolves, or rejects with anything else. */
export async function rejectionOf(promise: Promise<unknown>): Promise<QuorateError> {
  const error: unknown = await promise.then(
    (value) => new Error(`resolved with ${JSON.stringify(value)}`),
    (thrown: unknown) => thrown,
  );
  if (error instanceof QuorateError) return error;
  throw error;
}
