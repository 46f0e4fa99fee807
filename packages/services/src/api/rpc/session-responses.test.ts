import { readResponses } from "@quorate/protos/calls";
import type { SessionResult } from "@quorate/protos/codecs";
import { expect, it } from "vitest";
import type { Services } from "../../assembly/services.ts";
import type { Stream } from "../operation.ts";
import { SessionResponses } from "./session-responses.ts";

const put: SessionResult = { kind: "put", revision: "1.1.a.0", version: 1, created: true };
const denied: SessionResult = {
  kind: "error",
  code: 16,
  message: "a token is required",
  reason: "UNAUTHENTICATED",
  outcome: "not-applied",
  metadata: {},
};

/** Sends each result in a message of its own, to a client that reads none of them. */
function send(address: string | undefined, results: readonly SessionResult[]): readonly Buffer[] {
  const deferred: (() => void)[] = [];
  const messages: Buffer[] = [];
  const replica = {
    internal: { membership: () => ({}), dominantOwner: () => (address === undefined ? undefined : { address }) },
  };
  const unsent = { bytes: 0, add: (bytes: number) => void (unsent.bytes += bytes) };
  const gate = { plan: { parts: { sending: 2 ** 20 } }, responses: { open: () => unsent } };
  const services = {
    name: "n1",
    gate,
    replica: () => replica,
    clock: { defer: (task: () => void) => deferred.push(task) },
  };
  const stream = { isClosed: () => false, onClose() {}, write: (message: Buffer) => messages.push(message) };
  const responses = new SessionResponses(
    services as unknown as Services,
    stream as unknown as Stream<unknown, Buffer>,
    () => {},
  );
  for (const [id, result] of results.entries()) {
    responses.add(id, result);
    deferred.pop()?.();
  }
  return messages;
}

function collectOwnerHints(address: string | undefined, results: readonly SessionResult[]): (string | undefined)[] {
  return send(address, results).map((message) => readResponses(message).ownerUrl);
}

it("a session names the preferred node for writes only in messages with a successful write", () => {
  expect(collectOwnerHints("http://n2", [put, denied, put])).toEqual(["http://n2", undefined, "http://n2"]);
  expect(collectOwnerHints(undefined, [put])).toEqual([undefined]);
});

it("a small node keeps at most 8 MiB of unread responses for a session", () => {
  const get: SessionResult = { kind: "get", value: new Uint8Array(1e6), revision: "1.1.a.0", version: 1 };
  const messages = send(
    undefined,
    Array.from({ length: 20 }, () => get),
  );
  expect(messages.filter(({ length }) => length > 1e6)).toHaveLength(8);
});
