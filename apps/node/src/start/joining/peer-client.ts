import { type CallOptions, type ClientReadableStream, Metadata, type ServiceError } from "@grpc/grpc-js";
import { type ChangeProgressReceived, type MemberListResponseReceived, clients } from "@quorate/protos/contract";
import { type Encrypt, PeerCredentials, placeOf, targetOf } from "@quorate/transport-grpc";

const listMs = 2_000;

/** A refusal or failure of another node, as far as a starting node cares. */
export class AskError extends Error {
  /** The stable reason; undefined when the node was not reached. */
  readonly reason: string | undefined;

  constructor(reason: string | undefined, message: string, options?: ErrorOptions) {
    super(message, options);
    this.name = "AskError";
    this.reason = reason;
  }
}

/** Another node's membership service, asked while this one starts. */
export interface Neighbour {
  /** The members as that node knows them. Rejects with {@link AskError}. */
  members(): Promise<MemberListResponseReceived>;
  /** Who answers there. Rejects with {@link AskError}. */
  whoIsThere(): Promise<{ readonly storeId: string; readonly member: string }>;
  /** Asks for the admission of a node; resolves when the change is done. Rejects with {@link AskError}. */
  admit(name: string, peerUrl: string, onProgress: (progress: ChangeProgressReceived) => void): Promise<void>;
  /** Has a member's store replaced by the new one of the same node. Like {@link admit}. */
  replace(name: string, peerUrl: string, onProgress: (progress: ChangeProgressReceived) => void): Promise<void>;
  /** Changes to these members, if the configuration in force has this epoch. Like {@link admit}. */
  reconfigure(members: readonly NamedUrl[], expectedEpoch: string): Promise<void>;
  close(): void;
}

interface NamedUrl {
  readonly name: string;
  readonly peerUrl: string;
}

/**
 * Connects when first asked. `signal` ends what is asked; `encrypt` is for `https://` URLs, and for nodes that have TLS by now
 * though their URL does not say so; `token` says who asks, where the other node has users.
 */
export function neighbourAt(url: string, signal: AbortSignal, encrypt?: Encrypt, token?: string): Neighbour {
  let known = neighbourOver(url, signal, encrypt, token);
  if (encrypt === undefined || url.startsWith("https:")) return known;
  const ask = async <Answer>(question: (neighbour: Neighbour) => Promise<Answer>): Promise<Answer> => {
    try {
      return await question(known);
    } catch (error) {
      if (!(error instanceof AskError) || error.reason !== "NOT_GRPC") throw error;
      const secure = neighbourOver(url.replace(/^http:/, "https:"), signal, encrypt, token);
      try {
        const answer = await question(secure);
        known.close();
        known = secure;
        return answer;
      } catch (second) {
        secure.close();
        throw second instanceof AskError && second.message.includes("does not use TLS") ? error : second;
      }
    }
  };
  return {
    members: () => ask((neighbour) => neighbour.members()),
    whoIsThere: () => ask((neighbour) => neighbour.whoIsThere()),
    admit: (...given) => ask((neighbour) => neighbour.admit(...given)),
    replace: (...given) => ask((neighbour) => neighbour.replace(...given)),
    reconfigure: (...given) => ask((neighbour) => neighbour.reconfigure(...given)),
    close: () => known.close(),
  };
}

function neighbourOver(
  url: string,
  signal: AbortSignal,
  encrypt: Encrypt | undefined,
  token: string | undefined,
): Neighbour {
  const metadata = (): Metadata => {
    const shown = new Metadata();
    if (token !== undefined) shown.set("authorization", `Bearer ${token}`);
    return shown;
  };
  const changed = (
    call: ClientReadableStream<ChangeProgressReceived>,
    onProgress: (progress: ChangeProgressReceived) => void,
  ): Promise<void> =>
    new Promise((resolve, reject) => {
      cancelOn(signal, call);
      call.on("data", onProgress);
      call.on("error", (error: ServiceError) => reject(askError(url, error)));
      call.on("end", resolve);
    });
  const target = targetOf(url);
  // One for each, because clients that share a connection are not told why it failed.
  const credentials = (): PeerCredentials => new PeerCredentials(placeOf(url), encrypt);
  const options = {
    // The admission has no deadline, because copying may take long; a dead neighbour must still be noticed.
    "grpc.keepalive_time_ms": 10_000,
    "grpc.keepalive_timeout_ms": 3_000,
    "grpc.enable_http_proxy": 0,
  };
  const client = new clients.Cluster(target, credentials(), options);
  const maintenance = new clients.Maintenance(target, credentials(), options);
  return {
    members: () =>
      new Promise((resolve, reject) => {
        const call = client.memberList({}, metadata(), within(listMs), (error, response) => {
          if (error === null && response !== undefined) resolve(response);
          else reject(askError(url, error));
        });
        cancelOn(signal, call);
      }),
    whoIsThere: () =>
      new Promise((resolve, reject) => {
        const call = maintenance.status({}, metadata(), within(listMs), (error, response) => {
          if (error !== null || response === undefined) return reject(askError(url, error));
          resolve({ storeId: response.storeId, member: response.header?.member ?? "" });
        });
        cancelOn(signal, call);
      }),
    admit: (name, peerUrl, onProgress) => changed(client.memberAdd({ name, peerUrl }, metadata()), onProgress),
    replace: (name, peerUrl, onProgress) =>
      changed(client.memberReplace({ oldName: name, newName: name, peerUrl }, metadata()), onProgress),
    reconfigure: (members, expectedEpoch) =>
      changed(client.reconfigure({ members: [...members], options: { expectedEpoch } }, metadata()), () => undefined),
    close: () => {
      client.close();
      maintenance.close();
    },
  };
}

function within(timeoutMs: number): CallOptions {
  return { deadline: Date.now() + timeoutMs };
}

function cancelOn(
  signal: AbortSignal,
  call: { cancel(): void; on(event: "status", listener: () => void): unknown },
): void {
  const cancel = (): void => call.cancel();
  signal.addEventListener("abort", cancel, { once: true });
  call.on("status", () => signal.removeEventListener("abort", cancel));
}

function askError(url: string, error: ServiceError | null): AskError {
  if (error === null) return new AskError(undefined, `${url} gave no answer`);
  if (/^Protocol error|HTTP\/1/.test(causeIn(error.details))) {
    const message = `${url} is no peer's port but speaks HTTP/1.1; give the node's --listen-url (4270 unless it was changed), with https:// if it has TLS`;
    return new AskError("NOT_GRPC", message, { cause: error });
  }
  const [reason] = error.metadata.get("quorate-reason");
  const message =
    reason === undefined ? `${url} cannot be reached: ${causeIn(error.details)}` : `${url}: ${error.details}`;
  return new AskError(reason?.toString(), message, { cause: error });
}

/**
 * The cause alone, without what the library says of its own workings. Where that has none, whoever listens took the
 * connection, and ended it.
 */
function causeIn(details: string): string {
  return details
    .replace(/^No connection established\. Last error: (\w*Error: )?/, "")
    .replace(/^(null|Failed to connect)\b.*$/s, "the connection was closed")
    .replace(/^Deadline exceeded.*$/s, "no answer in time")
    .replace(/\.? Resolution note:.*$/s, "")
    .replace(/^Name resolution failed for target .*$/s, "its host name does not resolve");
}
