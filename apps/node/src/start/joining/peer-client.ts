import {
  type CallOptions,
  type ClientReadableStream,
  Metadata,
  type ServiceError,
  type ClientUnaryCall,
} from "@grpc/grpc-js";
import {
  type ChangeProgressReceived,
  type MemberListResponseReceived,
  clients,
  type StatusResponseReceived,
} from "@quorate/protos/contract";
import { formatUrl } from "@quorate/services/values";
import { type Encrypt, PeerCredentials, placeOf, targetOf } from "@quorate/transport-grpc";
import type { Logger } from "../../base/log.ts";

const requestTimeoutMs = 2_000;

/** A failed request to another node during startup. */
export class PeerRequestError extends Error {
  /** The error's reason code; undefined if the node was not reached. */
  readonly reason: string | undefined;

  constructor(reason: string | undefined, message: string, options?: ErrorOptions) {
    super(message, options);
    this.name = "PeerRequestError";
    this.reason = reason;
  }
}

type OnProgress = (progress: ChangeProgressReceived) => void;

/** Returns a listener that logs the progress of a membership change with this message. */
export function createProgressLogger(log: Logger, message: string): OnProgress {
  return ({ phase, keysDone, keysTotal }) => log.info({ phase, keysDone, keysTotal }, message);
}

type UnaryCallback<Response> = (error: ServiceError | null, response?: Response) => void;

/** A client of another node's membership service, used during startup. */
export interface PeerClient {
  /** Returns the remote node's member list. Rejects with {@link PeerRequestError}. */
  members(): Promise<MemberListResponseReceived>;
  /** Returns the remote node's identity. Rejects with {@link PeerRequestError}. */
  identify(): Promise<{
    readonly storeId: string;
    readonly member: string;
    readonly level?: number;
    readonly stage?: string;
  }>;
  /** Adds a member and resolves when the change is complete. Rejects with {@link PeerRequestError}. */
  addMember(name: string, peerUrl: string, onProgress: OnProgress, role?: "witness"): Promise<void>;
  /** Replaces a member's store with the new store of the same node. Resolves like {@link addMember}. */
  replace(name: string, peerUrl: string, onProgress: OnProgress): Promise<void>;
  /** Changes to these members if the current configuration has this epoch. Resolves like {@link addMember}. */
  reconfigure(members: readonly NamedUrl[], expectedEpoch: string): Promise<void>;
  close(): void;
}

interface NamedUrl {
  readonly name: string;
  readonly peerUrl: string;
}

/**
 * Connects on the first request. `signal` cancels requests. `encrypt` is used for `https://` URLs, and for nodes that
 * have enabled TLS although their URL is still `http://`. `token` authenticates the requests. `ip` selects one of the
 * addresses of the host.
 */
export function connectToPeer(
  url: string,
  signal: AbortSignal,
  encrypt?: Encrypt,
  token?: string,
  ip?: string,
): PeerClient {
  let current = createPeerClient(url, signal, encrypt, token, ip);
  if (encrypt === undefined || url.startsWith("https:")) return current;
  const callWithTlsFallback = async <Result>(call: (peer: PeerClient) => Promise<Result>): Promise<Result> => {
    try {
      return await call(current);
    } catch (error) {
      if (!(error instanceof PeerRequestError) || error.reason !== "NOT_GRPC") throw error;
      const secure = createPeerClient(url.replace(/^http:/, "https:"), signal, encrypt, token, ip);
      try {
        const result = await call(secure);
        current.close();
        current = secure;
        return result;
      } catch (second) {
        secure.close();
        throw second instanceof PeerRequestError && second.message.includes("does not use TLS") ? error : second;
      }
    }
  };
  return {
    members: () => callWithTlsFallback((peer) => peer.members()),
    identify: () => callWithTlsFallback((peer) => peer.identify()),
    addMember: (...given) => callWithTlsFallback((peer) => peer.addMember(...given)),
    replace: (...given) => callWithTlsFallback((peer) => peer.replace(...given)),
    reconfigure: (...given) => callWithTlsFallback((peer) => peer.reconfigure(...given)),
    close: () => current.close(),
  };
}

/**
 * Returns the member list of the node at a URL, or undefined if the request fails. It uses only the URL's scheme: an
 * `http://` address is stale if the node now requires TLS there.
 */
export async function fetchMembers(
  url: string,
  signal: AbortSignal,
  encrypt: Encrypt | undefined,
  token: string | undefined,
): Promise<MemberListResponseReceived | undefined> {
  const peer = createPeerClient(url, signal, url.startsWith("https:") ? encrypt : undefined, token);
  try {
    return await peer.members();
  } catch (error) {
    if (error instanceof PeerRequestError) return undefined;
    throw error;
  } finally {
    peer.close();
  }
}

function createPeerClient(
  url: string,
  signal: AbortSignal,
  encrypt: Encrypt | undefined,
  token: string | undefined,
  ip?: string,
): PeerClient {
  const createMetadata = (): Metadata => {
    const headers = new Metadata();
    if (token !== undefined) headers.set("authorization", `Bearer ${token}`);
    return headers;
  };
  const streamProgress = (call: ClientReadableStream<ChangeProgressReceived>, onProgress: OnProgress): Promise<void> =>
    new Promise((resolve, reject) => {
      cancelOnAbort(signal, call);
      call.on("data", onProgress);
      call.on("error", (error: ServiceError) => reject(toPeerRequestError(url, error)));
      call.on("end", resolve);
    });
  const callUnary = <Response>(send: (options: CallOptions, done: UnaryCallback<Response>) => ClientUnaryCall) =>
    new Promise<Response>((resolve, reject) => {
      const call = send({ deadline: Date.now() + requestTimeoutMs }, (error, response) => {
        if (error === null && response !== undefined) resolve(response);
        else reject(toPeerRequestError(url, error));
      });
      cancelOnAbort(signal, call);
    });
  const target = targetOf(ip === undefined ? url : formatUrl({ host: ip, port: placeOf(url).port }));
  // Each client gets its own credentials, because clients that share a connection do not learn why it failed.
  const createCredentials = (): PeerCredentials => new PeerCredentials(placeOf(url), encrypt);
  const options = {
    // A join has no deadline, because copying can take long; keepalives detect a dead peer.
    "grpc.keepalive_time_ms": 10_000,
    "grpc.keepalive_timeout_ms": 3_000,
    "grpc.enable_http_proxy": 0,
    ...(ip !== undefined && { "grpc.default_authority": new URL(url).host }),
  };
  const client = new clients.Cluster(target, createCredentials(), options);
  const maintenance = new clients.Maintenance(target, createCredentials(), options);
  return {
    members: () => callUnary((options, done) => client.memberList({}, createMetadata(), options, done)),
    identify: async () => {
      const { storeId, header, level, stage } = await callUnary<StatusResponseReceived>((options, done) =>
        maintenance.status({}, createMetadata(), options, done),
      );
      return { storeId, member: header?.member ?? "", level: Number(level), stage };
    },
    addMember: (name, peerUrl, onProgress, role) =>
      streamProgress(
        role === undefined
          ? client.memberAdd({ name, peerUrl }, createMetadata())
          : client.memberChange({ add: { name, peerUrl, role } }, createMetadata()),
        onProgress,
      ),
    replace: (name, peerUrl, onProgress) =>
      streamProgress(client.memberReplace({ oldName: name, newName: name, peerUrl }, createMetadata()), onProgress),
    reconfigure: (members, expectedEpoch) =>
      streamProgress(
        client.reconfigure({ members: [...members], options: { expectedEpoch } }, createMetadata()),
        () => undefined,
      ),
    close: () => {
      client.close();
      maintenance.close();
    },
  };
}

function cancelOnAbort(
  signal: AbortSignal,
  call: { cancel(): void; on(event: "status", listener: () => void): unknown },
): void {
  const cancel = (): void => call.cancel();
  signal.addEventListener("abort", cancel, { once: true });
  call.on("status", () => signal.removeEventListener("abort", cancel));
}

function toPeerRequestError(url: string, error: ServiceError | null): PeerRequestError {
  if (error === null) return new PeerRequestError(undefined, `${url} returned no response`);
  if (/^Protocol error|HTTP\/1/.test(extractCause(error.details))) {
    const message = `${url} is an HTTP/1.1 port, not a gRPC port; use the node's --listen-url (port 4270 by default), with https:// if it uses TLS`;
    return new PeerRequestError("NOT_GRPC", message, { cause: error });
  }
  const [reason] = error.metadata.get("quorate-reason");
  const message =
    reason === undefined ? `${url} cannot be reached: ${extractCause(error.details)}` : `${url}: ${error.details}`;
  return new PeerRequestError(reason?.toString(), message, { cause: error });
}

/**
 * Extracts the cause from a grpc-js message. A message without a cause means that the peer accepted the connection and
 * closed it.
 */
function extractCause(details: string): string {
  return details
    .replace(/^No connection established\. Last error: (\w*Error: )?/, "")
    .replace(/^(null|Failed to connect)\b.*$/s, "the connection was closed")
    .replace(/^Deadline exceeded.*$/s, "the request timed out")
    .replace(/\.? Resolution note:.*$/s, "")
    .replace(/^Name resolution failed for target .*$/s, "its host name does not resolve");
}
