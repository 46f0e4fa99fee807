import { withTimeout } from "@quorate/primitives";
import type { Current } from "@quorate/replica";
import type { BaseContext } from "../base/context.ts";
import { ServiceError } from "../base/error.ts";
import { Audit, type AuditEntry } from "./audit.ts";
import { Caller, type Credentials, type ListenerMode, hashOf, noCredentials } from "./caller.ts";
import { decodeUsers, isClosed } from "./content.ts";
import { type RequiredPermission, type PermissionCheck, coversPrefix, denialReasonFor } from "./rights.ts";
import { UserIndex } from "./user-index.ts";

/** If its copy of the users is older than this, a node reads them from a quorum before it allows anything. */
const staleMs = 10_000;
/** The longest that a diagnostic request waits for a quorum read of the users, so that it works during an outage. */
const refreshWaitMsMax = 500;

const guardedDetail =
  "authentication is disabled, so this node requires a client certificate from the CA in its --trusted-ca-file; " +
  "to use tokens instead, run `quorate auth enable` with an administrator's token";
const restrictedDetail =
  "the etcd clients of this cluster must authenticate, so this call requires a member's token; " +
  "pass --token-file DATA_DIR/node/quorate-pass, or DATA_DIR/quorate-pass for a node of `quorate start`";

type StoredUsers = Pick<Current, "payload" | "version">;

export interface AccessOptions extends Pick<BaseContext, "clock" | "log" | "ignoreOperationError"> {
  /** A linearizable read of the users register. */
  readonly read: (deadline: number) => Promise<Current | undefined>;
  /** Whether a store belongs to a member, according to this node's configuration. */
  readonly isMember: (store: string) => boolean;
  /** The store of the node that has registered this token hash in the directory. */
  readonly storeOfToken?: (hash: string) => string | undefined;
  /** Whether authentication was last known to be enabled, while this node has no copy of the users. */
  readonly lacksUsers?: () => boolean;
  /** Whether the format level still allows gateways of the previous release. */
  readonly mayHaveOlderGateways?: () => boolean;
  /** The timeout of a background read. */
  readonly askMs: number;
}

/** Whom the node's listeners serve while authentication is disabled. */
export interface Listeners extends Readonly<Record<"grpc" | "http", ListenerMode>> {
  /** A URL that the user has opened to everyone, although it is not on loopback or has a client CA. */
  readonly exposedUrl?: string | undefined;
}

/** One request to authorize. */
export interface AccessRequest {
  readonly caller: Caller;
  /** The name of the operation in the audit log. */
  readonly call: string;
  readonly required: RequiredPermission;
  /** The subject of the operation for the audit log, if the required permission does not name one. */
  readonly on?: string | undefined;
}

/**
 * Authorizes the requests of all interfaces (R27). It refreshes the users whenever the local store writes them, and
 * every second through the health check, which reads the users register for that purpose.
 */
export class Access {
  readonly audit: Audit;
  /** The principal of requests without credentials. It has permissions only while authentication is disabled. */
  readonly anonymous: Caller = this.callerWith(noCredentials);
  /** It must be set before the node listens. */
  listeners: Listeners = { grpc: "open", http: "open" };
  /** Whether the program that embeds this node asks for the keys of quorate-etcd (R78). */
  embedderAllowsEtcdKeys = false;
  /** The number of reads of the users register that this node has made. */
  ownReads = 0;
  readonly #options: AccessOptions;
  #userIndex: UserIndex;
  /** The version of the users register in the latest quorum read. */
  #version = -1;
  /** When the last successful read started, on both clocks: the monotonic one stops while the host is suspended. */
  #lastReadAt = Number.NEGATIVE_INFINITY;
  #lastReadAtWall = Number.NEGATIVE_INFINITY;
  #pendingRefresh: Promise<void> | undefined;
  #pass: string | undefined;
  #memberTokenHash: string | undefined;
  readonly #listeners = new Set<() => void>();

  constructor(options: AccessOptions) {
    this.#options = options;
    this.#userIndex = new UserIndex(undefined, undefined, options.storeOfToken);
    this.audit = new Audit(options.clock, options.log);
  }

  /**
   * Whether every caller has all permissions, according to a recent read. If so, this is the only check that a request
   * pays for.
   */
  get isOff(): boolean {
    return (
      !isClosed(this.#userIndex.users) &&
      this.listeners.grpc === "open" &&
      this.listeners.http === "open" &&
      this.#isFresh
    );
  }

  /** Whether a caller that says nothing about the keys of quorate-etcd may be a gateway (R78). */
  get mayHaveOlderGateways(): boolean {
    return this.#options.mayHaveOlderGateways?.() === true;
  }

  /** Whether nodes need their tokens to call each other. */
  get requiresTokens(): boolean {
    return isClosed(this.#userIndex.users) || this.hasSeals;
  }

  /** Whether a namespace of quorate-etcd is sealed (R79). */
  get hasSeals(): boolean {
    return (this.#userIndex.users.seals?.length ?? 0) > 0;
  }

  /**
   * The member token of this node and of a program that embeds it. It is valid on this node immediately, and on other
   * members shortly after.
   */
  get pass(): string | undefined {
    return this.#pass;
  }

  set pass(pass: string) {
    this.#pass = pass;
    this.#memberTokenHash = hashOf(pass);
  }

  get userIndex(): UserIndex {
    return this.#userIndex;
  }

  /**
   * Whether {@link userIndex} comes from a quorum read. Until then it comes from the local store, and may not be
   * chosen.
   */
  get isConfirmed(): boolean {
    return this.#version >= 0;
  }

  /** A warning for the operator if clients need no credentials at a URL where one would expect them to. */
  clientWarning(): { readonly found: string; readonly todo: string } | undefined {
    const { exposedUrl } = this.listeners;
    if (isClosed(this.#userIndex.users) || exposedUrl === undefined) return undefined;
    return {
      found: `clients are not authenticated, so anyone who reaches ${exposedUrl} can read and write all data`,
      todo: "run `quorate auth enable`, or require client certificates with --trusted-ca-file",
    };
  }

  /** Creates the principal of a request or stream. */
  callerWith(credentials: Credentials): Caller {
    return new Caller(() => this.#userIndex, credentials);
  }

  /** Calls the listener whenever the users change, until the returned function is called. */
  onChange(listener: () => void): () => void {
    this.#listeners.add(listener);
    return () => void this.#listeners.delete(listener);
  }

  /**
   * Must be called when the local store writes the users register. The value may not be chosen, so it triggers a quorum
   * read. It is used directly only until the first such read succeeds.
   */
  stored(current: Current | undefined): void {
    if (current === undefined || current.version <= this.#version) return;
    if (this.#version < 0) this.#setUsers(current);
    else void this.ask(this.#options.clock.now() + this.#options.askMs).catch(this.#options.ignoreOperationError);
  }

  /** Reads the users from a quorum and adopts them. Rejects if no quorum responds. */
  async ask(deadline: number): Promise<void> {
    const { clock, read } = this.#options;
    const [startedAt, startedAtWall] = [clock.now(), clock.wall?.() ?? 0];
    const current = await read(deadline);
    this.ownReads++;
    this.heardOf(current, startedAt, startedAtWall);
  }

  /** Records the result of a quorum read of the users register that started at `startedAt`. */
  heardOf(
    current: StoredUsers | undefined,
    startedAt: number,
    startedAtWall: number = this.#options.clock.wall?.() ?? 0,
  ): void {
    this.#adoptIfNewer(current);
    this.#lastReadAt = Math.max(this.#lastReadAt, startedAt);
    this.#lastReadAtWall = Math.max(this.#lastReadAtWall, startedAtWall);
  }

  /**
   * Returns undefined if the users are up to date. Otherwise returns a promise for a refresh, which rejects without a
   * quorum.
   */
  refreshIfStale(): Promise<void> | undefined {
    if (this.#isFresh) return undefined;
    return this.refresh();
  }

  /** Reads the users from a quorum. Concurrent callers share one read. */
  refresh(): Promise<void> {
    const { clock, askMs } = this.#options;
    this.#pendingRefresh ??= this.ask(clock.now() + askMs).finally(() => {
      this.#pendingRefresh = undefined;
    });
    return this.#pendingRefresh;
  }

  /** Like {@link refreshIfStale}, for requests that need no quorum. After a short wait it falls back to the last known users. */
  refreshIfPossible(evenIfFresh = false): Promise<void> | undefined {
    const refresh = (evenIfFresh ? this.refresh() : this.refreshIfStale())?.catch(this.#options.ignoreOperationError);
    return refresh && withTimeout(this.#options.clock, refreshWaitMsMax, refresh);
  }

  /** Throws UNAUTHENTICATED or PERMISSION_DENIED unless the caller has the required permission. */
  check(request: AccessRequest): void {
    const rejection = this.judge(request);
    if (rejection !== undefined) throw rejection;
  }

  /**
   * Returns the error if the caller lacks the required permission. Denials and administrative operations are audited.
   */
  judge({ caller, call, required, on: subject }: AccessRequest): ServiceError | undefined {
    if (!this.isConfirmed && this.#options.lacksUsers?.() === true) {
      return new ServiceError(
        "NOT_READY",
        "this node cannot authorize requests until it reaches a voter with a quorum",
      );
    }
    const { rights, known } = caller;
    const { isEnabled } = this.#userIndex.users;
    const reason = isEnabled ? denialReasonFor(rights, required) : this.#denialWhileDisabled(caller, required);
    const auditEntry = (): AuditEntry => {
      const on = required.kind === "each" ? firstMissingPermission(caller, required.wanted)?.on : subject;
      return { user: known?.name, from: caller.from(), call, on };
    };
    if (reason === undefined) {
      const isAudited = required.kind === "administrator" || (required.kind === "each" && required.isAudited === true);
      if (isAudited && isEnabled) this.audit.allowed(auditEntry());
      return undefined;
    }
    this.audit.refused(auditEntry(), reason);
    if (!isEnabled) return new ServiceError(reason, rights === undefined ? guardedDetail : restrictedDetail);
    return reason === "UNAUTHENTICATED" ? unauthenticatedError(caller) : permissionDeniedError(caller, required);
  }

  /**
   * Checks a request that this node would proxy against its guarded listener, because the voter's may be open. Returns
   * undefined if the request may proceed immediately.
   */
  checkGuard(request: AccessRequest): Promise<void> | undefined {
    const isBarred = (): boolean => !this.#userIndex.users.isEnabled && request.caller.rights === undefined;
    if (!isBarred()) return undefined;
    // The voters may have enabled authentication since this node's last heartbeat.
    const refresh = request.caller.isAnonymous ? undefined : this.refreshIfPossible(true);
    return Promise.resolve(refresh).then(() => (isBarred() ? this.check(request) : undefined));
  }

  #denialWhileDisabled(caller: Caller, required: RequiredPermission): "UNAUTHENTICATED" | undefined {
    const { rights, known } = caller;
    // An administrator's token gives no access to data here, but it must be able to enable authentication again.
    if (required.kind === "user" && known?.rights.isAdministrator === true) return undefined;
    const joinUrl = required.kind === "administrator" && rights !== undefined ? required.joinUrl : undefined;
    if (joinUrl !== undefined && this.#userIndex.users.restriction?.joinUrls.includes(joinUrl)) return undefined;
    // A list or watch of the one readable key would look like the whole range.
    if (
      required.kind === "some" &&
      !coversPrefix(rights?.within(required.right, required.within) ?? [], required.within)
    )
      return "UNAUTHENTICATED";
    return denialReasonFor(rights, required) && "UNAUTHENTICATED";
  }

  /**
   * Whether the user with this id still has execute permission on the instance that an alarm, message or effect result
   * of that user targets.
   */
  async mayExecute(id: string, register: string): Promise<boolean> {
    await this.refreshIfStale();
    return !this.#userIndex.users.isEnabled || this.#userIndex.ofId(id)?.rights.allows("execute", register) === true;
  }

  get #isFresh(): boolean {
    const { clock } = this.#options;
    if (clock.now() - this.#lastReadAt >= staleMs) return false;
    return clock.wall === undefined || clock.wall() - this.#lastReadAtWall < staleMs;
  }

  #adoptIfNewer(current: StoredUsers | undefined): void {
    const version = current?.version ?? 0;
    // Responses may arrive out of order.
    if (version <= this.#version) return;
    this.#version = version;
    this.#setUsers(current);
  }

  #setUsers(current: StoredUsers | undefined): void {
    this.#userIndex = new UserIndex(
      decodeUsers(current?.payload),
      (hash, store) => hash === this.#memberTokenHash || (store !== undefined && this.#options.isMember(store)),
      this.#options.storeOfToken,
    );
    for (const listener of this.#listeners) listener();
  }
}

function unauthenticatedError(caller: Caller): ServiceError {
  // The client's own credentials may be valid, so it should retry at another node.
  if (!caller.hasTrustedRelay) return new ServiceError("NOT_READY", "the node that relays this call is not registered");
  const detail = caller.isAnonymous
    ? "authentication is required: send a token or a client certificate"
    : "the token or client certificate does not belong to any user";
  return new ServiceError("UNAUTHENTICATED", detail);
}

/** The message names what was requested and reveals nothing about the stored data. */
function permissionDeniedError(caller: Caller, required: RequiredPermission): ServiceError {
  const deniedError = (why: string): ServiceError =>
    new ServiceError("PERMISSION_DENIED", `user ${JSON.stringify(caller.known?.name ?? "")} ${why}`);
  if (required.kind === "administrator") return deniedError("is not an administrator");
  const wanted = required.kind === "each" ? firstMissingPermission(caller, required.wanted) : undefined;
  const [right, on] =
    required.kind === "some" ? [required.right, required.within] : [wanted?.right ?? "", wanted?.on ?? ""];
  return deniedError(`does not have ${right} permission on ${on === "" ? "everything" : JSON.stringify(on)}`);
}

function firstMissingPermission(caller: Caller, wanted: readonly PermissionCheck[]): PermissionCheck | undefined {
  return wanted.find((one) => denialReasonFor(caller.rights, { kind: "each", wanted: [one] }) !== undefined);
}
