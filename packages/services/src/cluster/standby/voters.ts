import { votersIn } from "@quorate/membership/internal";
import { waitAmong } from "@quorate/primitives";
import { type HeartbeatRequest, type HeartbeatResponseReceived, services } from "@quorate/protos/codecs";
import type { Current } from "@quorate/replica";
import type { Access } from "../../store/auth/access.ts";
import type { BaseContext } from "../../store/base/context.ts";
import { ServiceError } from "../../store/base/error.ts";
import { decodeDirectory } from "../directory/content.ts";
import type { Directory } from "../directory/directory.ts";
import type { ClusterView, LocalRole } from "../directory/local-role.ts";
import { ownMetadata } from "./identity.ts";
import type { Connect } from "./port.ts";
import { type Callee, callUnary } from "./unary.ts";
import { fromWireView, viewOf } from "./view.ts";
import { type ConnectionOwner, VoterConnection } from "./voter-connection.ts";

/** The pause before a call goes to a voter that has already rejected it. */
const pauseMs = 50;

/** The error reasons that mean that a voter is not serving. */
const unavailableReasons: ReadonlySet<string> = new Set(["NOT_READY", "NO_QUORUM", "DRAINING", "NOT_A_MEMBER"]);

/** The error reasons that depend on a voter's state machines. Each voter is tried once. */
const machineReasons: ReadonlySet<string> = new Set(["MACHINE_OUTDATED", "UNKNOWN_MACHINE"]);

/** The dependencies of a node that proxies calls. */
export interface ProxyContext extends BaseContext {
  readonly access: () => Access;
  readonly role: LocalRole;
  readonly directory: Directory;
  readonly connect: Connect;
}

/** A call that may go to several voters in turn. */
export interface RetryableCall<Result> {
  readonly deadline: number;
  /** Whether the caller has stopped waiting. */
  isCancelled(): boolean;
  /** Calls one voter. Rejects with a ServiceError. */
  attempt(callee: Callee): Promise<Result>;
  /** Whether the call may be repeated at all; true by default. */
  mayRepeat?(): boolean;
}

/** Follows the voters of the cluster as they change, and chooses the one that receives a call. */
export class Voters {
  /** Called when the directory needs this node's registration, or no voter responds. */
  onUnregistered: () => void = () => {};
  readonly #node: ProxyContext;
  readonly #owner: ConnectionOwner;
  /** The connections to the voters, by store and URL. */
  readonly #connections = new Map<string, VoterConnection>();
  /**
   * The voter that receives calls. It stays the same while it serves, which keeps its Paxos promises and list snapshots
   * usable.
   */
  #current: VoterConnection | undefined;
  readonly #heartbeatWaiters = new Set<() => void>();
  #users: Current | undefined;
  #isStopped = false;

  constructor(node: ProxyContext) {
    this.#node = node;
    this.#owner = {
      ...node,
      heartbeat: () => ({ request: this.#buildHeartbeat(), metadata: ownMetadata(node.access()) }),
      onHeartbeatResponse: (response) => this.#handleHeartbeatResponse(response),
      onFailure: ({ reason }) => void (reason === "UNAUTHENTICATED" && this.onUnregistered()),
      onChange: () => {
        this.follow();
        if (!this.isConnected) this.onUnregistered();
        this.#wake();
      },
    };
    node.role.onChange(() => {
      this.follow();
      this.#wake();
    });
  }

  /** Whether any voter responds, with or without a quorum. */
  get isConnected(): boolean {
    return [...this.#connections.values()].some((voter) => voter.callee !== undefined);
  }

  /** Whether a message to or from any voter is on its way, for which proxied calls wait beyond their deadlines. */
  get isTransferring(): boolean {
    return this.#connections.values().some((voter) => voter.isTransferring);
  }

  /**
   * Adopts `received` or the local configuration if it is newer, and connects to its voters while this node proxies.
   */
  follow(received?: ClusterView): void {
    const { role, replica } = this.#node;
    const { cluster, configuration, store, stage } = replica().status();
    const isMember = stage.kind === "member" && cluster !== undefined && configuration !== undefined;
    if (received !== undefined) role.learn(received);
    if (isMember && role.relays) role.learn(viewOf(cluster, configuration));
    const { members = [], joining = [] } = (role.relays && !this.#isStopped ? role.view : undefined) ?? {};
    const voters = [...members, ...joining].filter((member) => member.role !== "witness" && member.store !== store);
    const wanted = new Map(voters.map((member) => [`${member.store} ${member.address}`, member]));
    for (const [key, voter] of this.#connections) {
      if (wanted.has(key) || this.#isStopped) continue;
      voter.close();
      this.#connections.delete(key);
    }
    for (const [key, member] of wanted) {
      if (!this.#connections.has(key)) this.#connections.set(key, new VoterConnection(this.#owner, member));
    }
    role.lostVoters = [...this.#connections.values()].filter(({ isLost }) => isLost).map(({ member }) => member);
  }

  /**
   * Tries a call on one voter after another, until it succeeds, fails with an error that cannot be retried, or the
   * deadline passes. A call whose outcome is unknown is never repeated (G2, R16).
   */
  async run<Result>(call: RetryableCall<Result>): Promise<Result> {
    const { clock, name, role } = this.#node;
    const tried = new Set<VoterConnection>();
    let lastError: ServiceError | undefined;
    let machineError: ServiceError | undefined;
    while (clock.now() < call.deadline && !call.isCancelled()) {
      if (this.#isStopped) throw new ServiceError("DRAINING", `${name} is shutting down`);
      if (!role.relays) throw new ServiceError("NOT_READY", `the role of ${name} has just changed; retry the request`);
      const voter = this.#chooseVoter(tried);
      const callee = voter?.callee;
      if (voter === undefined || callee === undefined) {
        if (machineError !== undefined) throw machineError;
        tried.clear();
        const until = Math.min(lastError === undefined ? call.deadline : clock.now() + pauseMs, call.deadline);
        await waitAmong<void>(clock, Math.max(1, until - clock.now()), this.#heartbeatWaiters);
        continue;
      }
      tried.add(voter);
      try {
        return await call.attempt(callee);
      } catch (error) {
        if (!(error instanceof ServiceError) || call.isCancelled()) throw error;
        if (unavailableReasons.has(error.reason)) voter.isServing = false;
        if (!canRetryElsewhere(error) || call.mayRepeat?.() === false) throw this.#translateVoterError(error);
        lastError = error;
        // A voter with an outdated version shows that the machine exists.
        if (machineReasons.has(error.reason) && machineError?.reason !== "MACHINE_OUTDATED") machineError = error;
      }
    }
    if (lastError !== undefined) throw this.#translateVoterError(lastError);
    const names = votersIn(role.view?.members ?? []).map(({ node }) => node);
    if (names.length === 0) throw new ServiceError("NOT_READY", `${name} has not registered with a cluster yet`);
    throw new ServiceError("NO_QUORUM", `${name} cannot reach any of the voters ${names.join(", ")}`);
  }

  /** Reads the users register linearizably, through a voter. */
  async readUsers(deadline: number): Promise<Current | undefined> {
    const { clock, access } = this.#node;
    const attempt = async (callee: Callee): Promise<void> => {
      const request = { ...this.#buildHeartbeat(), readUsers: true, usersVersion: this.#users?.version ?? 0 };
      const timeoutMs = deadline - clock.now();
      const { response } = callUnary(callee, services.Standby.Heartbeat, request, timeoutMs, ownMetadata(access()));
      const heartbeatResponse = await response.catch((error: ServiceError) => {
        throw new ServiceError(error.reason === "NO_QUORUM" ? "NO_QUORUM" : "NOT_READY", error.message);
      });
      if (!this.#handleHeartbeatResponse(heartbeatResponse))
        throw new ServiceError("NOT_READY", `${callee.name} does not recognize this node`);
      const { users } = heartbeatResponse;
      if (users === null || Number(users.version) <= (this.#users?.version ?? 0)) return;
      this.#users = { payload: users.payload, version: Number(users.version), revision: "" };
    };
    await this.run({ deadline, isCancelled: () => false, attempt });
    return this.#users;
  }

  /** Rejects new calls. Those in progress continue, unless `abortsCalls` is set. */
  stop(abortsCalls = false): void {
    this.#isStopped = true;
    for (const voter of this.#connections.values()) voter.close(abortsCalls);
    this.#wake();
  }

  /**
   * Rewrites a voter's error, so that the client does not conclude that this node is stopping or has left the cluster.
   */
  #translateVoterError(error: ServiceError): ServiceError {
    if (error.reason !== "DRAINING" && error.reason !== "NOT_A_MEMBER") return error;
    return new ServiceError("NOT_READY", error.message, error.metadata, error.outcome);
  }

  #buildHeartbeat(): HeartbeatRequest {
    const { replica, access, directory } = this.#node;
    return { storeId: replica().status().store, token: access().pass ?? "", directoryVersion: directory.version };
  }

  #handleHeartbeatResponse({ view, directory: copy, registered }: HeartbeatResponseReceived): boolean {
    const { role, directory } = this.#node;
    if (view === null || view.clusterId !== role.view?.cluster) return false;
    this.follow(fromWireView(view));
    if (copy !== null && copy.payload.length > 0) {
      directory.learn(decodeDirectory(copy.payload, view.clusterId), Number(copy.version));
    }
    if (!registered) this.onUnregistered();
    return copy !== null;
  }

  /**
   * Chooses a voter, preferring one that is serving and in this node's zone. One without a quorum can still serve a
   * status request.
   */
  #chooseVoter(tried: ReadonlySet<VoterConnection>): VoterConnection | undefined {
    const isUsable = (voter: VoterConnection): boolean => !tried.has(voter) && voter.callee !== undefined;
    const current = this.#current;
    if (current?.isServing === true && isUsable(current)) return current;
    const { random, role, directory } = this.#node;
    const usable = [...this.#connections.values()].filter(isUsable);
    const serving = usable.filter((voter) => voter.isServing);
    const sameZone = serving.filter(
      ({ member }) => role.zone !== undefined && directory.zoneOf(member.store) === role.zone,
    );
    const best = [sameZone, serving, usable].find((connections) => connections.length > 0);
    this.#current = best?.[random.uint32() % best.length];
    return this.#current;
  }

  #wake(): void {
    for (const wake of this.#heartbeatWaiters) wake();
  }
}

/** Whether another voter may receive a call that one has rejected. */
function canRetryElsewhere({ reason, outcome }: ServiceError): boolean {
  return outcome === "not-applied" && (unavailableReasons.has(reason) || machineReasons.has(reason));
}
