import {
  type SessionAnswer,
  type SessionOperation,
  WireWriter,
  readRequests,
  readResponses,
  writeRequest,
  writeResponse,
} from "@quorate/protos/codecs";
import type { RequestContext } from "../assembly/services.ts";
import { ServiceError, invalid } from "../base/error.ts";
import type { RelayedRequest } from "../relay/relay.ts";
import type { AccessRule, Call, Operation } from "./operation.ts";
import { Maintenance, registers } from "./operations/maintenance.ts";
import { operationFor } from "./operations/session.ts";
import { Standby } from "./operations/standby.ts";

// Which operations a node relays, and the form in which the operations of sessions travel (G2).

/** A relayed request as a voter has decoded it. */
export interface ReceivedOperation extends Pick<Call, "name" | "idempotencyKey"> {
  readonly operation: Operation<unknown, unknown>;
  readonly input: unknown;
  readonly encode: (output: unknown) => Uint8Array;
}

/** The operations that describe the node that receives them. */
const perNode: ReadonlySet<unknown> = new Set([
  Maintenance.Status,
  Maintenance.Examine,
  Maintenance.Inspect,
  registers,
  Standby.Heartbeat,
]);

/** Whether this node relays an operation. A member has a configuration, so it serves those that need no quorum. */
export function isRelayed<Input>(
  { role }: Pick<RequestContext, "role">,
  rule: AccessRule<Input>,
  input: Input,
): boolean {
  return role.relays && !perNode.has(rule) && (role.current === "standby" || rule.isLocal?.(input) !== true);
}

const reads: ReadonlySet<string> = new Set(["get", "list", "readState", "listStates"]);

/** The request of a session or an embedded client; undefined if `input` is none. */
export function relayedSessionRequest<Output>(operation: unknown, input: unknown): RelayedRequest<Output> | undefined {
  const request = input as SessionOperation | undefined;
  if (request?.kind === undefined || operationFor(request) !== operation) return undefined;
  const writer = new WireWriter();
  writeRequest(writer, 0, 0, request);
  const decode = (response: Buffer): Output => {
    const result = readResponses(response).responses[0]?.result;
    if (result?.kind === request.kind) return result as Output;
    throw new ServiceError("INTERNAL", `the voter returned no result for the relayed ${request.kind}`, {}, "unknown");
  };
  return { form: "session", request: writer.finish(), isRead: reads.has(request.kind), decode };
}

/** The reverse of {@link relayedSessionRequest}. */
export function receivedSessionRequest(message: Buffer): ReceivedOperation {
  const [first, ...more] = readRequests(message);
  const input = first?.operation;
  if (input === undefined || more.length > 0) {
    throw invalid("request", "a relayed call must have exactly one operation that this node supports");
  }
  const encode = (answer: unknown): Uint8Array => {
    const writer = new WireWriter();
    writeResponse(writer, 0, answer as SessionAnswer);
    return writer.finish();
  };
  return { name: input.kind, operation: operationFor(input) as Operation<unknown, unknown>, input, encode };
}
