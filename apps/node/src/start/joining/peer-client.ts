import { type LookupFunction, isIP } from "node:net";
import { type Connection, type Ended, Http2Connection, type Method } from "@quorate/client/local";
import type { Encryption } from "@quorate/client/tls";
import { withTimeout } from "@quorate/primitives";
import { services } from "@quorate/protos/calls";
import type {
  ChangeProgressReceived,
  MemberListResponseReceived,
  StatusResponseReceived,
} from "@quorate/protos/contract";
import { systemClock } from "@quorate/transport-grpc/system";
import type { Logger } from "../../base/log.ts";

const { Cluster, Maintenance } = services;

/** The timeout of a connection attempt, and of a unary call. A change has none, because copying can take long. */
const timeoutMs = 2_000;

/** A failed request to another node during startup. */
export class PeerRequestError extends Error {
  /** The error's reason code; undefined if the node was not reached. */
  readonly reason: string | undefined;

  constructor(reason: string | undefined, message: string) {
    super(message);
    this.name = "PeerRequestError";
    this.reason = reason;
  }
}

type OnProgress = (progress: ChangeProgressReceived) => void;

/** Returns a listener that logs the progress of a membership change with this message. */
export function createProgressLogger(log: Logger, message: string): OnProgress {
  return ({ phase, keysDone, keysTotal, bytesDone, bytesPerSecond, remainingMs }) =>
    log.info({ phase, keysDone, keysTotal, bytesDone, bytesPerSecond, remainingMs }, message);
}

/** What the requests of a starting node share. */
export interface Caller {
  /** Cancels the requests. */
  readonly signal: AbortSignal;
  readonly encryptionFor: (url: string) => Encryption;
}

/**
 * Calls another node's membership service during startup. Each request has its own connection, and rejects with
 * {@link PeerRequestError}. A change resolves when it is complete.
 */
export class PeerClient {
  readonly #url: string;
  readonly #signal: AbortSignal;
  readonly #encryption: Encryption;
  readonly #lookup: LookupFunction | undefined;

  /** `ip` selects one of the addresses of the host. */
  constructor(url: string, { signal, encryptionFor }: Caller, token?: string, ip?: string) {
    this.#url = url;
    this.#signal = signal;
    this.#encryption = { ...encryptionFor(url), token };
    this.#lookup = ip === undefined ? undefined : resolveTo(ip);
  }

  members(): Promise<MemberListResponseReceived> {
    return this.#callUnary(Cluster.MemberList);
  }

  status(): Promise<StatusResponseReceived> {
    return this.#callUnary(Maintenance.Status);
  }

  /** Makes the node read from a quorum, and returns its status with the result. */
  checkHealth(): Promise<StatusResponseReceived> {
    return this.#callUnary(Maintenance.Status, { checkHealth: true }, 3 * timeoutMs);
  }

  addMember(name: string, peerUrl: string, onProgress: OnProgress, role?: "witness"): Promise<void> {
    return role === undefined
      ? this.#call(Cluster.MemberAdd, { name, peerUrl }, onProgress)
      : this.#call(Cluster.MemberChange, { add: { name, peerUrl, role } }, onProgress);
  }

  /** Replaces a member's store with the new store of the same node. */
  replace(name: string, peerUrl: string, onProgress: OnProgress): Promise<void> {
    return this.#call(Cluster.MemberReplace, { oldName: name, newName: name, peerUrl }, onProgress);
  }

  /** Changes to these members if the current configuration has this epoch. */
  reconfigure(members: { name: string; peerUrl: string }[], expectedEpoch: string): Promise<void> {
    return this.#call(Cluster.Reconfigure, { members, options: { expectedEpoch }, keepStores: true }, () => undefined);
  }

  async #callUnary<Response>(
    method: Method<object, Response>,
    request: object = {},
    limitMs = timeoutMs,
  ): Promise<Response> {
    let response: Response | undefined;
    await this.#call(method, request, (received) => (response = received), limitMs);
    if (response === undefined) throw new PeerRequestError(undefined, `${this.#url} returned no response`);
    return response;
  }

  async #call<Request, Response>(
    method: Method<Request, Response>,
    request: Request,
    onResponse: (response: Response) => void,
    limitMs?: number,
  ): Promise<void> {
    const connection = await this.#connect();
    try {
      const ending = new Promise<Ended>((ended) => {
        const message = (bytes: Buffer): void => onResponse(method.responseDeserialize(bytes));
        const call = connection.call(method.path, limitMs, { message, ended });
        call.write(method.requestSerialize(request));
        call.end();
      });
      const end = await this.#waitFor(ending, limitMs ?? Number.POSITIVE_INFINITY);
      if (end.kind === "unsent") throw this.#unreachableError("the connection was closed");
      if (end.kind === "ok") return;
      throw end.reason === ""
        ? this.#unreachableError(end.message)
        : new PeerRequestError(end.reason, `${this.#url}: ${end.message}`);
    } finally {
      connection.destroy();
    }
  }

  async #connect(): Promise<Connection> {
    const attempt = Http2Connection.open(this.#url, this.#encryption, this.#lookup);
    const connection = await this.#waitFor(attempt.ready, timeoutMs).catch((error: unknown) => {
      attempt.cancel();
      throw error;
    });
    if (connection !== undefined) return connection;
    const failure = attempt.failure();
    if (failure?.kind !== "not-http2") throw this.#unreachableError(failure?.message ?? "the connection was closed");
    const advice = "use the node's --listen-url (port 4270 by default), with https:// if it uses TLS";
    throw new PeerRequestError("NOT_GRPC", `${this.#url} is an HTTP/1.1 port, not a gRPC port; ${advice}`);
  }

  async #waitFor<Result>(task: Promise<Result>, limitMs: number): Promise<Result> {
    const { promise: interrupted, reject } = Promise.withResolvers<never>();
    const cancel = (): void => reject(this.#unreachableError("the request was cancelled"));
    if (this.#signal.aborted) cancel();
    this.#signal.addEventListener("abort", cancel);
    const expire = () => Promise.reject(this.#unreachableError("the request timed out"));
    try {
      return await withTimeout(systemClock, limitMs, Promise.race([interrupted, task]), expire);
    } finally {
      this.#signal.removeEventListener("abort", cancel);
    }
  }

  #unreachableError(cause: string): PeerRequestError {
    return new PeerRequestError(undefined, `${this.#url} cannot be reached: ${cause}`);
  }
}

/**
 * Returns the member list of the node at a URL, or undefined if the request fails. It uses only the URL's scheme: an
 * `http://` address is stale if the node now requires TLS there.
 */
export async function fetchMembers(
  url: string,
  { signal, encryptionFor }: Caller,
  token: string | undefined,
): Promise<MemberListResponseReceived | undefined> {
  const withoutFallback = () => ({ ...encryptionFor(url), isGiven: false });
  try {
    return await new PeerClient(url, { signal, encryptionFor: withoutFallback }, token).members();
  } catch (error) {
    if (error instanceof PeerRequestError) return undefined;
    throw error;
  }
}

function resolveTo(address: string): LookupFunction {
  const family = isIP(address);
  return (_host, { all }, done) =>
    process.nextTick(() => (all === true ? done(null, [{ address, family }]) : done(null, address, family)));
}
