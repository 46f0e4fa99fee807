import { X509Certificate } from "node:crypto";
import type { Server, ServerErrorResponse, ServerWritableStream, sendUnaryData } from "@grpc/grpc-js";
import { ReflectionService } from "@grpc/reflection";
import { escapeLines, timeoutOf, toError, withTimeout } from "@quorate/primitives";
import {
  clusterIdKey,
  cutText,
  isMalformed,
  lenient,
  packageDefinition,
  services,
  statusOfReason,
  statusText,
} from "@quorate/protos";
import { OperationError, type Replica } from "@quorate/replica";
import {
  type AdminHost,
  type ChangeRpc,
  MemberWatches,
  type ReceivedOptions,
  type ResponseStream,
  abortChange,
  changeMsMax,
  changeRpcs,
  listMembers,
  parseChangeOptions,
  readChangeStatus,
  streamChange,
} from "@quorate/replica/internal";
import { addHealthCheck } from "./admin-health.ts";
import { adminHostOf } from "./admin-host.ts";
import { errorResponseOf } from "./error-response.ts";
import { systemClock } from "./system.ts";

/** The options of {@link addAdminService}. */
export interface AdminOptions {
  readonly node: string;
  /** Returns the replica, or undefined while it opens. */
  readonly replica: () => Replica | undefined;
  /** Decides whether the holder of a certificate that TLS has verified may call the service. Default: yes. */
  readonly authorize: ((certificate: X509Certificate) => boolean | Promise<boolean>) | undefined;
  /** Receives the errors that no caller can be told about. */
  readonly onError: (error: Error) => void;
}

/** The most general call type of grpc-js that the service uses. A unary call lacks the methods that write. */
type Call = ServerWritableStream<never, object>;
type Handler<Result> = (request: never, call: Call, deadline: number) => Promise<Result> | Result;

/** How long a call waits for `authorize`. */
const authorizeMsMax = 10_000;

/** Serves `quorate.v1.Cluster`, the gRPC health check and reflection. `drain` ends the watches before the replica stops. */
export function addAdminService(server: Server, options: AdminOptions): { drain(): void } {
  const host = adminHostOf(options.node, options.replica);
  const watches = new MemberWatches(host, () => host.replica().role() !== undefined);
  const run = async <Result>(handler: Handler<Result>, call: Call): Promise<Result> => {
    await checkCall(host, options, call);
    const timeoutMs = timeoutOf(changeMsMax, Number(call.getDeadline()) - Date.now());
    return await handler(call.request, call, systemClock.now() + timeoutMs);
  };
  const unary = (handler: Handler<object>) => (call: Call, respond: sendUnaryData<object>) =>
    void run(handler, call)
      .then((response) => respond(null, { header: host.header(), ...response }))
      .catch((error: unknown) => respond(toErrorResponse(error, options)));
  const streaming = (handler: Handler<void>) => (call: Call) =>
    void run(handler, call).then(
      () => call.end(),
      (error: unknown) => call.cancelled || call.emit("error", toErrorResponse(error, options)),
    );
  const changes = Object.entries(changeRpcs).map(([name, rpc]) => [name, streaming(changeHandler(host, rpc))]);
  server.addService(lenient(services.Cluster), {
    ...Object.fromEntries(changes),
    MemberList: unary(() => listMembers(host)),
    MemberWatch: streaming((request, call) => watches.serve(request, toStream(call))),
    ReconfigurationStatus: unary((_, __, deadline) => readChangeStatus(host, deadline)),
    Abort: unary((_, __, deadline) => abortChange(host, deadline)),
  });
  new ReflectionService(packageDefinition, { services: ["quorate.v1.Cluster"] }).addToServer(server);
  let isDraining = false;
  addHealthCheck(server, () => (isDraining ? undefined : options.replica()));
  return {
    drain() {
      isDraining = true;
      watches.drain();
    },
  };
}

function changeHandler(host: AdminHost, { decode, validate }: ChangeRpc<never>): Handler<void> {
  return (request, call, deadline) => {
    // A replica has no zone.
    validate?.(request, () => false);
    const change = decode(request);
    const options = parseChangeOptions(change, (request as { readonly options: ReceivedOptions | null }).options);
    return streamChange(host, change, options, toStream(call), deadline);
  };
}

/** An error whose reason the replica does not have. */
class PermissionError extends Error {}

/** Throws unless the caller is authorized, means this cluster, and has sent a request that can be honored. */
async function checkCall(host: AdminHost, { authorize }: AdminOptions, call: Call): Promise<void> {
  const raw = call.getAuthContext().sslPeerCertificate?.raw;
  // JavaScript can return anything.
  const verdict: unknown =
    authorize === undefined ||
    (raw !== undefined &&
      (await withTimeout(systemClock, authorizeMsMax, Promise.try(authorize, new X509Certificate(raw)), refuseLate)));
  if (verdict !== true) throw new PermissionError("the caller's certificate may not manage the members");
  const { clusterId: found, member } = host.header();
  for (const given of call.metadata.get(clusterIdKey).map(String)) {
    if (found === "") throw new OperationError("NOT_READY", "not-applied", `${member} has not joined a cluster yet`);
    if (given === found) continue;
    const expected = cutText(given, 100);
    const message = `${member} belongs to cluster ${found}, expected cluster ${JSON.stringify(expected)}`;
    throw new OperationError("CLUSTER_ID_MISMATCH", "not-applied", message, { expected, found });
  }
  const request: unknown = call.request;
  const problem = isMalformed(request)
    ? `the request message cannot be decoded: ${request.malformed.message}`
    : call.metadata.get("idempotency-key").length > 0 && "idempotency-key is not supported; set options.change_id";
  if (problem !== false) throw new OperationError("INVALID_ARGUMENT", "not-applied", problem);
}

function refuseLate(): never {
  throw new OperationError(
    "NOT_READY",
    "not-applied",
    `the \`admin\` function did not return within ${authorizeMsMax / 1_000}s`,
  );
}

function toStream(call: Call): ResponseStream<object> {
  const isClosed = (): boolean => call.cancelled || call.destroyed || call.writableEnded;
  return {
    get unsent() {
      return call.writableLength;
    },
    isClosed,
    onClose: (listener) => (isClosed() ? listener() : call.on("cancelled", listener)),
    write: (response) => void (isClosed() || call.write(response)),
  };
}

function toErrorResponse(thrown: unknown, { onError }: AdminOptions): ServerErrorResponse {
  const error = toError(thrown);
  const isDenied = error instanceof PermissionError;
  if (!isDenied && !(error instanceof OperationError)) onError(error);
  const other = {
    reason: isDenied ? "PERMISSION_DENIED" : "INTERNAL",
    outcome: isDenied ? "not-applied" : "unknown",
    metadata: {},
  } as const;
  const { reason, outcome, metadata } = error instanceof OperationError ? error : other;
  const message = statusText(escapeLines(error.message));
  return errorResponseOf({ code: statusOfReason[reason].code, message, reason, outcome, metadata });
}
