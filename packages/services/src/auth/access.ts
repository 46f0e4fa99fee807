import type { Clock, Current } from "@quorate/replica";
import type { Logger } from "../base/context.ts";
import { ServiceError } from "../base/error.ts";
import { Audit } from "./audit.ts";
import { Caller, type Credentials, hashOf, noCredentials } from "./caller.ts";
import { decodeUsers } from "./content.ts";
import { type RequiredPermission, type Wanted, refusalOf } from "./rights.ts";
import { UserIndex } from "./user-index.ts";

/** A node that has not heard of the users for so long asks a quorum before it allows anything. */
const heardMsMax = 10_000;
/** Whoever looks for the cause of an outage does not wait for its end. */
const localMsMax = 500;

export interface AccessOptions {
  readonly clock: Clock;
  readonly log: Logger;
  /** A linearizable read of the register of users. */
  readonly read: (deadline: number) => Promise<Current | undefined>;
  /** Whether a store is a member's, as far as this node knows. */
  readonly isMember: (store: string) => boolean;
  /** How long a question that nobody waits for may take. */
  readonly askMs: number;
  /** Whether the peer service can require neither a certificate nor, at the present format level, the peer key. */
  readonly arePeersUnchecked?: () => boolean;
}

/** One call that wants to be allowed. */
export interface Asked {
  readonly caller: Caller;
  /** How it is called in the log. */
  readonly call: string;
  readonly required: RequiredPermission;
  /** What it is about, where that is not a part of the need. */
  readonly on?: string | undefined;
}

/**
 * Decides for every edge who may do what (R27). It learns of the users like a watcher: at once when this node's store has them
 * anew, and every second by the read that tells whether the node has a quorum, which is this register's for that reason.
 */
export class Access {
  readonly audit: Audit;
  /** The principal of requests without credentials. It has permissions only while authentication is disabled. */
  readonly anonymous: Caller = this.callerWith(noCredentials);
  readonly #options: AccessOptions;
  #userIndex = new UserIndex();
  /** How often the users had been changed, by the last answer of a quorum. */
  #version = -1;
  /** When the last question that was answered had been asked, by either clock: one of them stands still while the machine sleeps. */
  #askedAt = Number.NEGATIVE_INFINITY;
  #askedAtWall = Number.NEGATIVE_INFINITY;
  #asking: Promise<void> | undefined;
  #pass: string | undefined;
  #passHash: string | undefined;
  readonly #listeners = new Set<() => void>();
  #ownReads = 0;

  constructor(options: AccessOptions) {
    this.#options = options;
    this.audit = new Audit(options.clock, options.log);
  }

  /** Whether nobody is asked who he is, and this node has heard so lately. All that an operation costs while there are no users. */
  get isOff(): boolean {
    return !this.#userIndex.users.isEnabled && this.#isHeard;
  }

  /** By which this node, and a program that it runs in, are known: here at once, and to the other members soon. */
  get pass(): string | undefined {
    return this.#pass;
  }

  set pass(pass: string) {
    this.#pass = pass;
    this.#passHash = hashOf(pass);
  }

  /** How many reads this node has made for itself. */
  get ownReads(): number {
    return this.#ownReads;
  }

  get userIndex(): UserIndex {
    return this.#userIndex;
  }

  /** Whether {@link userIndex} comes from a quorum. Until then it is what this node's store has, which may not be chosen. */
  get isConfirmed(): boolean {
    return this.#version >= 0;
  }

  /** What to tell the operator if users must authenticate and peers need not. */
  peerWarning(): { readonly found: string; readonly todo: string } | undefined {
    if (!this.#userIndex.users.isEnabled || this.#options.arePeersUnchecked?.() !== true) return undefined;
    return {
      found: "peers are not authenticated, so anyone who reaches the gRPC port can read and write all data as a node",
      todo: "run this release on every member and then `quorate upgrade`, or use TLS with --peer-trusted-ca-file",
    };
  }

  /** Whoever makes a call or opens a stream. */
  callerWith(credentials: Credentials): Caller {
    return new Caller(() => this.#userIndex, credentials);
  }

  /** Told whenever the users have changed, until the returned function is called. */
  onChange(listener: () => void): () => void {
    this.#listeners.add(listener);
    return () => void this.#listeners.delete(listener);
  }

  /**
   * This node's store has the users anew, chosen or not: reason enough to ask. Until a quorum has answered for the first time
   * this is all that is known.
   */
  stored(current: Current | undefined): void {
    if (current === undefined || current.version <= this.#version) return;
    if (this.#version < 0) this.#know(current);
    else void this.ask(this.#options.clock.now() + this.#options.askMs).catch(() => {});
  }

  /** Asks a quorum for the users. Rejects if none answers. */
  async ask(deadline: number): Promise<void> {
    const { clock, read } = this.#options;
    const [askedAt, askedAtWall] = [clock.now(), clock.wall?.() ?? 0];
    const answer = await read(deadline);
    this.#ownReads++;
    this.heardOf(answer, askedAt, askedAtWall);
  }

  /** What a quorum answered to a question of that time. */
  heardOf(
    current: Current | undefined,
    askedAt: number,
    askedAtWall: number = this.#options.clock.wall?.() ?? 0,
  ): void {
    this.#take(current);
    this.#askedAt = Math.max(this.#askedAt, askedAt);
    this.#askedAtWall = Math.max(this.#askedAtWall, askedAtWall);
  }

  /** Undefined if this node has heard of the users lately; else resolves once it has, or rejects because no quorum answers. */
  heard(): Promise<void> | undefined {
    if (this.#isHeard) return undefined;
    const { clock, askMs } = this.#options;
    this.#asking ??= this.ask(clock.now() + askMs).finally(() => {
      this.#asking = undefined;
    });
    return this.#asking;
  }

  /** The same for what can be answered without a quorum: if none is there, it is decided soon by what this node knew last. */
  heardIfAnybodyIs(): Promise<void> | undefined {
    const heard = this.heard();
    if (heard === undefined) return undefined;
    return new Promise((resolve) => {
      const cancel = this.#options.clock.after(localMsMax, resolve);
      const settle = (): void => {
        cancel();
        resolve();
      };
      heard.then(settle, settle);
    });
  }

  /** Throws the refusal of what the caller may not do. */
  check(asked: Asked): void {
    const refusal = this.judge(asked);
    if (refusal !== undefined) throw refusal;
  }

  /** The refusal of what the caller may not do, which it notes; so it does of administrative acts. */
  judge({ caller, call, required, on: subject }: Asked): ServiceError | undefined {
    const { rights, known } = caller;
    const reason = refusalOf(rights, required);
    const about = (): { user: string | undefined; from: string; call: string; on: string | undefined } => {
      const on = required.kind === "each" ? missingIn(caller, required.wanted)?.on : subject;
      return { user: known?.name, from: caller.from(), call, on };
    };
    if (reason === undefined) {
      if (required.kind === "administrator" && this.#userIndex.users.isEnabled) this.audit.allowed(about());
      return undefined;
    }
    this.audit.refused(about(), reason);
    return reason === "UNAUTHENTICATED" ? unknownCaller(caller) : denied(caller, required);
  }

  /** Whether a user, known by its id, may still run what it has set an alarm for. */
  async mayStill(id: string, register: string): Promise<boolean> {
    await this.heard();
    return !this.#userIndex.users.isEnabled || this.#userIndex.ofId(id)?.rights.allows("execute", register) === true;
  }

  get #isHeard(): boolean {
    const { clock } = this.#options;
    if (clock.now() - this.#askedAt >= heardMsMax) return false;
    return clock.wall === undefined || clock.wall() - this.#askedAtWall < heardMsMax;
  }

  #take(current: Current | undefined): void {
    const version = current?.version ?? 0;
    // Answers may overtake each other.
    if (version <= this.#version) return;
    this.#version = version;
    this.#know(current);
  }

  #know(current: Current | undefined): void {
    this.#userIndex = new UserIndex(
      decodeUsers(current?.payload),
      (hash, store) => hash === this.#passHash || (store !== undefined && this.#options.isMember(store)),
    );
    for (const listener of this.#listeners) listener();
  }
}

function unknownCaller(caller: Caller): ServiceError {
  const detail = caller.isSilent
    ? "this cluster asks its users who they are: send a token, or a client certificate"
    : "the token or the certificate is not that of any user";
  return new ServiceError("UNAUTHENTICATED", detail);
}

/** Says what was asked for, and nothing of what there is. */
function denied(caller: Caller, required: RequiredPermission): ServiceError {
  const name = JSON.stringify(caller.known?.name ?? "");
  if (required.kind === "administrator") return new ServiceError("PERMISSION_DENIED", `${name} is no administrator`);
  const wanted = required.kind === "each" ? missingIn(caller, required.wanted) : undefined;
  const [right, on] =
    required.kind === "some" ? [required.right, required.within] : [wanted?.right ?? "", wanted?.on ?? ""];
  return new ServiceError("PERMISSION_DENIED", `${name} has no right to ${right} ${JSON.stringify(on)}`);
}

function missingIn(caller: Caller, wanted: readonly Wanted[]): Wanted | undefined {
  return wanted.find((one) => refusalOf(caller.rights, { kind: "each", wanted: [one] }) !== undefined);
}
