import { QuorateError } from "@quorate/client";
import { LogError, type LogStatus } from "../log/api.ts";
import type { ReplicatedLog } from "../log/replicated-log.ts";
import { type Command, defaultQuotaBytes, encodeCommand } from "../store/commands.ts";
import type { Result, Store } from "../store/store.ts";
import type { Sparse } from "../wire/codec.ts";
import { EtcdError, etcdError } from "../wire/errors.ts";
import type { Response, ResponseHeader } from "../wire/messages.ts";
import type { GatewayOptions } from "./api.ts";
import { ExpiryPermit } from "./expiry-permit.ts";
import { FullScans } from "./full-scans.ts";
import { MemoryQuota } from "./memory-quota.ts";
import { idOf } from "./namespace.ts";

export type StoreLog = ReplicatedLog<Store, Result>;

/** The log has no terms, and Patroni rejects a term that goes back. */
export const raftTerm = 2;
const unavailable = 14;

/** This gateway's replica of the store, with etcd's headers and errors. */
export class Replica {
  readonly maxRequestBytes: number;
  readonly memberId: bigint;
  readonly scans: FullScans = new FullScans();
  readonly expiryPermit: ExpiryPermit;
  /** Whether the last write failed because the disks of the cluster are full. */
  areDisksFull = false;
  readonly #clusterId: bigint;
  readonly #log: StoreLog;
  readonly #quota: number | MemoryQuota;

  constructor(log: StoreLog, options: GatewayOptions) {
    this.#log = log;
    this.expiryPermit = new ExpiryPermit(options);
    this.#quota = options.quotaBytes ?? (options.memory ? new MemoryQuota(options.memory) : defaultQuotaBytes);
    this.maxRequestBytes = options.maxRequestBytes ?? 1.5 * 2 ** 20;
    this.memberId = options.memberId ?? idOf(options.peerUrl);
    this.#clusterId = idOf(`${log.machine.clusterId}/${options.namespace}`);
  }

  /** It can be replaced at any `await`. */
  get store(): Store {
    return this.#log.machine;
  }

  get quotaBytes(): number {
    return typeof this.#quota === "number" ? this.#quota : this.#quota.bytesFor(this.store.sizeBytes);
  }

  get status(): LogStatus {
    return this.#log.status;
  }

  header(revision: number = this.store.revision): ResponseHeader {
    return { clusterId: this.#clusterId, memberId: this.memberId, revision, raftTerm };
  }

  withHeader<Message extends Response>(response: Message): Message {
    return { ...response, header: this.header(response.header.revision) };
  }

  /** Waits until the store has every committed write (E3). */
  async sync(): Promise<void> {
    await this.#log.sync().catch(throwEtcdError);
    this.requireComplete();
  }

  /** Waits until a quorum has responded. The store may still lack committed writes. */
  async confirmContact(): Promise<void> {
    await this.#log.confirmContact().catch(throwEtcdError);
    this.requireComplete();
  }

  /** Throws if the store has only a part of a migration. */
  requireComplete(): void {
    const { migration } = this.store;
    if (migration !== undefined) throw new EtcdError(unavailable, `the migration from ${migration} has not finished`);
  }

  async write<Message extends Response>(command: Sparse<Command>): Promise<Message> {
    const encoded = encodeCommand({ ...command, quotaBytes: this.quotaBytes });
    if (encoded.length > this.maxRequestBytes) throw etcdError("requestTooLarge");
    const result = await this.#log.submit(encoded).catch(this.#failWrite);
    this.areDisksFull = false;
    if (result instanceof EtcdError) throw result;
    return this.withHeader(result as Message);
  }

  /** Notes the error of a write to the cluster. */
  observeFailure(error: unknown): void {
    this.areDisksFull ||= error instanceof QuorateError && error.reason === "NOSPACE";
  }

  readonly #failWrite = (error: unknown): never => {
    if (error instanceof LogError) this.observeFailure(error.cause);
    return throwEtcdError(error);
  };
}

/** Converts the error of a direct call to the cluster. */
export function throwUnavailable(error: unknown): never {
  throw error instanceof QuorateError ? new EtcdError(unavailable, `quorate: ${error.message}`) : error;
}

function throwEtcdError(cause: unknown): never {
  throw cause instanceof LogError ? Object.assign(toEtcdError(cause), { cause }) : cause;
}

function toEtcdError({ reason, outcome, message, cause }: LogError): EtcdError {
  // This is the error that etcd's clients know to be ambiguous.
  if (outcome === "unknown" || reason === "timeout") return etcdError("timeout");
  if (reason === "overloaded") return etcdError("tooManyRequests");
  if (reason === "closed") return etcdError("stopped");
  if (cause instanceof QuorateError && cause.reason === "NOSPACE") return etcdError("noSpace");
  if (cause instanceof QuorateError && cause.retryable) return etcdError("timeout");
  return new EtcdError(unavailable, `quorate: ${message}`);
}
