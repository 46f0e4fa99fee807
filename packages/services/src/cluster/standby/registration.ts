import { findMember } from "@quorate/membership/internal";
import { backoffMs } from "@quorate/primitives";
import { type RegisterRequest, services } from "@quorate/protos/codecs";
import { hashOf } from "../../store/auth/caller.ts";
import { ServiceError } from "../../store/base/error.ts";
import type { DirectoryEntry } from "../directory/content.ts";
import { ownMetadata } from "./identity.ts";
import { type UnaryMethod, callUnary, connectWithin, type Callee } from "./unary.ts";
import { fromWireView } from "./view.ts";
import type { ProxyContext, Voters } from "./voters.ts";

/** The pause between two attempts to register. */
const retryMs = 500;
/**
 * The connection timeout for a node that may be down. It doubles after each failed attempt to register, because a busy
 * node would otherwise start TLS handshakes without ever finishing one.
 */
const connectMsMin = 2_000;
const connectMsMax = 16_000;
/** The maximum number of other standbys that are used as seeds, in addition to the members. */
const standbySeedsMax = 8;

/** The dependencies of a node's registration. */
export interface RegistrationContext extends ProxyContext {
  /** The names of the state machines that this node hosts. */
  readonly machines: () => readonly string[];
  /** An administrator's token, for the first registration while authentication is enabled. */
  readonly token: string | undefined;
  /** The peer keys in their wire form, if this node has them. */
  readonly peerKeys: () => string | undefined;
}

/** How a standby finds its cluster. */
export interface StandbyOptions {
  /** The URL at which other nodes reach this one. */
  readonly url: string;
  /** The URLs of nodes of the cluster, in any role. One that responds is enough. */
  readonly seeds: readonly string[];
  /** The cluster that this node has registered with before. Any other is rejected. */
  readonly cluster?: string | undefined;
  /** Whether the node must not be promoted. */
  readonly neverPromote?: boolean | undefined;
}

/** Keeps this node's entry in the directory current (G1). It writes only when the entry is missing or wrong. */
export class Registration {
  /** Receives the error of each failed attempt to register through the node at `url`. */
  onError: (error: ServiceError, url: string) => void = () => {};
  readonly #node: RegistrationContext;
  readonly #voters: Voters;
  #standby: StandbyOptions | undefined;
  /** Whether an attempt to register, or the delay after it, is in progress. */
  #isBusy = false;
  #cancelPause: (() => void) | undefined;
  /** Whether another attempt to register must follow. */
  #needsRegistration = false;
  readonly #cancels = new Set<() => void>();
  /** The number of consecutive attempts that failed. */
  #failures = 0;
  #isStopped = false;

  constructor(node: RegistrationContext, voters: Voters) {
    this.#node = node;
    this.#voters = voters;
    voters.onUnregistered = () => this.update();
    node.role.onChange(() => this.#checkEntry());
    node.directory.onChange(() => this.#checkEntry());
  }

  /** The URLs through which this node can find its cluster, the most promising first. */
  get seeds(): readonly string[] {
    const { role, directory } = this.#node;
    const { members = [], joining = [] } = role.view ?? {};
    const standbys = directory.standbys().slice(0, standbySeedsMax);
    const known = [...[...members, ...joining].map(({ address }) => address), ...standbys.map(({ url }) => url)];
    const own = this.#url;
    return [...new Set([...known, ...(this.#standby?.seeds ?? [])])].filter((url) => url !== own);
  }

  /** Makes this node, whose store must be blank, a standby. It registers in the background, and retries until it stops. */
  becomeStandby(options: StandbyOptions): void {
    this.#standby = options;
    this.#node.role.becomeStandby();
    this.update();
  }

  /**
   * Stops registering, and deregisters this node if it is a standby. Never rejects: the entry of a standby that sends
   * no heartbeats expires.
   */
  async withdraw(deadline: number): Promise<void> {
    const { role, log, access, clock } = this.#node;
    if (this.#isStopped) return;
    this.stop();
    if (role.current !== "standby" || !this.#voters.isConnected) return;
    const request = { ...this.#buildRegisterRequest(), stopping: true };
    const attempt = (callee: Callee) =>
      callUnary(callee, services.Standby.Register, request, deadline - clock.now(), ownMetadata(access())).response;
    await this.#voters
      .run({ deadline, isCancelled: () => false, attempt })
      .catch((error: unknown) => log.debug({ err: error }, "failed to take this standby off the list"));
  }

  stop(): void {
    this.#isStopped = true;
    this.#cancelPause?.();
    for (const cancel of this.#cancels) cancel();
  }

  /** Calls the node at `url` on a connection of its own, as an administrator if this node has such a token. */
  async ask<Request, Response>(
    url: string,
    method: UnaryMethod<Request, Response>,
    message: Request,
  ): Promise<Response> {
    const { clock, connect, access, token, requestTimeoutMs } = this.#node;
    const attempt = connect(url);
    this.#cancels.add(attempt.cancel);
    const connection = await connectWithin(clock, attempt, backoffMs(connectMsMin, this.#failures, connectMsMax));
    this.#cancels.delete(attempt.cancel);
    if (connection === undefined) throw new ServiceError("MEMBER_UNREACHABLE", `${url} cannot be reached`);
    const close = (): void => connection.destroy();
    this.#cancels.add(close);
    try {
      const metadata = ownMetadata({ pass: token ?? access().pass });
      return await callUnary({ clock, connection, name: url }, method, message, requestTimeoutMs, metadata).response;
    } finally {
      this.#cancels.delete(close);
      close();
    }
  }

  get #url(): string | undefined {
    const { configuration, store } = this.#node.replica().status();
    const isMember = this.#node.role.current !== "standby" && configuration !== undefined;
    return isMember ? findMember(configuration, store)?.address : this.#standby?.url;
  }

  /**
   * Registers again if the entry is wrong. A voter must check this itself, because it sends no heartbeats that would
   * reveal it.
   */
  #checkEntry(): void {
    const { role } = this.#node;
    if (role.current === undefined) return;
    if (!this.#isEntryCorrect || (role.relays && this.#entry === undefined)) this.update();
  }

  get #entry(): DirectoryEntry | undefined {
    const { directory, replica } = this.#node;
    const { store } = replica().status();
    return directory.entries.find((entry) => entry.store === store && entry.kind !== "absent");
  }

  /**
   * The token hash in this node's entry, unless it belongs to another token. Any client can register one while
   * authentication is disabled.
   */
  get #ownTokenHash(): string | undefined {
    const tokenHash = this.#entry?.tokenHash;
    return tokenHash !== undefined && tokenHash === hashOf(this.#node.access().pass ?? "") ? tokenHash : undefined;
  }

  get #isEntryCorrect(): boolean {
    const entry = this.#entry;
    return entry?.zone === this.#node.role.zone && entry?.tokenHash === this.#ownTokenHash;
  }

  /** Registers again, for example because the node's state machines have changed. */
  update(): void {
    this.#needsRegistration = true;
    if (this.#isBusy || this.#isStopped) return;
    this.#isBusy = true;
    const machines = this.#node.machines().join();
    void this.#register().then((isDone) => {
      // A request to register that arrived meanwhile is dropped, because this attempt may have satisfied it. If not,
      // the next heartbeat repeats it.
      this.#needsRegistration = !isDone || machines !== this.#node.machines().join();
      this.#failures = isDone ? 0 : this.#failures + 1;
      if (this.#isStopped) return;
      this.#cancelPause = this.#node.clock.after(retryMs, () => {
        this.#isBusy = false;
        if (this.#needsRegistration) this.update();
      });
    });
  }

  /** Resolves with whether the entry is current. Never rejects. */
  async #register(): Promise<boolean> {
    const { role, log } = this.#node;
    if (role.current === undefined) return true;
    if (!role.relays) {
      return await this.#registerAsVoter().catch((error: unknown) => {
        log.debug({ err: error }, "failed to update the directory entry of this node; retrying");
        return false;
      });
    }
    this.#voters.follow();
    for (const url of this.seeds) {
      if (this.#isStopped || !role.relays) return false;
      try {
        const { view } = await this.ask(url, services.Standby.Register, this.#buildRegisterRequest());
        if (view !== null) this.#voters.follow(fromWireView(view));
        return true;
      } catch (error) {
        if (!this.#isStopped) this.onError(error as ServiceError, url);
      }
    }
    return false;
  }

  async #registerAsVoter(): Promise<boolean> {
    const { name, role, directory, replica, clock, requestTimeoutMs } = this.#node;
    const { store } = replica().status();
    await directory.refresh();
    if (this.#isEntryCorrect) return true;
    const entry = { name, url: this.#url ?? "", store, zone: role.zone, tokenHash: this.#ownTokenHash, isMember: true };
    await directory.register(entry, clock.now() + requestTimeoutMs);
    return true;
  }

  #buildRegisterRequest(): RegisterRequest {
    const { name, role, replica, access, machines, peerKeys } = this.#node;
    const { store: storeId } = replica().status();
    const own = { name, peerUrl: this.#url ?? "", storeId, zone: role.zone ?? "", role: role.current ?? "" };
    return {
      node: this.#standby?.neverPromote === true ? { ...own, neverPromote: true } : own,
      token: access().pass ?? "",
      clusterId: role.view?.cluster ?? this.#standby?.cluster ?? "",
      machines: [...machines()],
      // Only a member sends its peer keys: a witness that an operator added has no other credential, whereas a
      // standby's access must stay revocable.
      peerKeys: role.current === "standby" ? "" : (peerKeys() ?? ""),
    };
  }
}
