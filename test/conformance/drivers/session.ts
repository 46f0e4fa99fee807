import { once } from "node:events";
import { hangMs } from "@quorate/harness/wait";
import { operatePath, readTxnDocument } from "@quorate/protos/calls";
import {
  type SessionAnswer,
  type SessionOperation,
  WireWriter,
  readResponses,
  writeRequest,
} from "@quorate/protos/codecs";
import { type Call, type Driver, type Result, normalizeStepResult } from "../request.ts";
import { type Connection, grpcDriver } from "./grpc.ts";

/** The fields of a list that a session always sends. */
export const wholeList = {
  kind: "list",
  after: "",
  limit: 0,
  keysOnly: false,
  keys: [],
  reverse: false,
  snapshot: false,
  mark: "",
} as const;

const unchanged = (bytes: Buffer): Buffer => bytes;

/** Runs one operation on a new `Session.Operate` stream. Rejects with the `reason` and `outcome` of its error. */
export async function operate<Operation extends SessionOperation>(
  { client, metadata }: Connection,
  operation: Operation,
): Promise<Extract<SessionAnswer, Pick<Operation, "kind">>> {
  const stream = client.makeBidiStreamRequest(operatePath, unchanged, unchanged, metadata);
  const writer = new WireWriter();
  writeRequest(writer, 1, hangMs, operation);
  stream.end(writer.finish());
  const messages: Buffer[] = [];
  await once(
    stream.on("data", (message: Buffer) => messages.push(message)),
    "end",
  );
  const [{ result } = {}] = messages.flatMap((message) => readResponses(message).responses);
  if (result === undefined || result.kind === "error") throw Object.assign(new Error(result?.message), result);
  return result as Extract<SessionAnswer, Pick<Operation, "kind">>;
}

function call<Operation extends SessionOperation>(
  operation: Operation,
  read: (answer: Extract<SessionAnswer, Pick<Operation, "kind">>) => Result,
): Call<Connection> {
  return {
    send: (connection) =>
      operate(connection, operation).then(read, ({ reason, outcome }: Result) => ({ reason, outcome })),
  };
}

const toText = (bytes: Uint8Array | undefined): string | undefined => bytes && Buffer.from(bytes).toString();

/** The key operations of a session, without the client. */
export const sessionDriver: Driver<Connection> = {
  ...grpcDriver,
  name: "session",
  prepare(request) {
    switch (request.kind) {
      case "get":
        return call(request, ({ value, revision, version }) => ({ value: toText(value), revision, version }));
      case "put": {
        const { key, value, lease, ttlMs } = request;
        const expiry = lease
          ? ({ kind: "lease", lease } as const)
          : ttlMs
            ? ({ kind: "ttlMs", ttlMs } as const)
            : undefined;
        return call({ kind: "put", key, value: Buffer.from(value), expiry }, ({ created }) => ({ created }));
      }
      case "delete":
        return call({ kind: "delete", key: request.key, ifRevision: undefined }, ({ deleted }) => ({ deleted }));
      case "list":
        return call({ ...wholeList, prefix: request.prefix }, ({ entries }) => ({
          entries: entries.map(({ key, value, version }) => ({ key, value: toText(value), version })),
        }));
      case "txn": {
        const { kind: _, idempotencyKey, ...document } = request;
        return call({ ...readTxnDocument(document, JSON.stringify), idempotencyKey }, ({ succeeded, results }) => ({
          succeeded,
          results: results.map((result) => normalizeStepResult({ ...result })),
        }));
      }
      default:
        return "the client's driver covers the other operations of a session";
    }
  },
};
