import { etcdError } from "../wire/errors.ts";
import type { DeleteRangeRequest, PutRequest, RangeRequest, TxnRequest } from "../wire/messages.ts";
import type { Command } from "./commands.ts";
import { type KeyRange, toKey, toKeyRange } from "./keys.ts";
import type { State } from "./state.ts";
import { type Caller, type User, root } from "./auth/format.ts";
import type { RangeSet } from "./auth/range-set.ts";
import type { AccessMode } from "./auth/state.ts";

/** What one caller may do in the current state (E8). Each check throws etcd's error, or passes if authentication is disabled. */
export class Permissions {
  /** Undefined for an anonymous client, and for a certificate that names no user. */
  readonly user: User | undefined;
  readonly #state: State;
  readonly #isAnonymous: boolean;
  readonly #isUnrestricted: boolean;

  /** Throws if the caller's token has been revoked. */
  constructor(state: State, caller: Caller | undefined) {
    const { auth } = state;
    if (auth.isEnabled && caller && auth.isRevoked(caller)) throw etcdError("invalidToken");
    this.user = caller && auth.users.get(caller.name);
    this.#state = state;
    this.#isAnonymous = !caller?.name;
    this.#isUnrestricted = !auth.isEnabled || this.user?.roles.includes(root) === true;
  }

  requireRoot(): void {
    if (this.#isUnrestricted) return;
    throw etcdError(this.#isAnonymous ? "userEmpty" : this.user ? "permissionDenied" : "userNotFound");
  }

  requireRange(mode: AccessMode, range: KeyRange): void {
    if (!this.#isUnrestricted && !this.#ranges(mode).covers(range)) throw etcdError("permissionDenied");
  }

  requireRead(request: Pick<RangeRequest, "key" | "rangeEnd">): void {
    if (!this.#isUnrestricted) this.requireRange("read", toKeyRange(request));
  }

  /** Checks both branches at every depth, so that the result reveals nothing about the comparisons. */
  requireTxn({ compare, success, failure }: TxnRequest): void {
    if (this.#isUnrestricted) return;
    for (const each of compare) this.requireRead(each);
    for (const op of [...success, ...failure]) {
      if (op.requestRange) this.requireRead(op.requestRange);
      else if (op.requestPut) this.#requirePut(op.requestPut);
      else if (op.requestDeleteRange) this.#requireDelete(op.requestDeleteRange);
      else if (op.requestTxn) this.requireTxn(op.requestTxn);
    }
  }

  /** Requires a user, and access to every key of the leases. */
  requireLeases(mode: AccessMode, ids: Iterable<bigint>): void {
    if (this.#isUnrestricted) return;
    const [ranges, { attached, auth }] = [this.#ranges(mode), this.#state];
    for (const id of ids) {
      const keys = attached.get(id);
      if (keys !== undefined && !auth.hasAll(ranges, keys)) throw etcdError("permissionDenied");
    }
  }

  requireCommand(command: Command): void {
    // Gateways issue these themselves. They authorize a client's compaction before they split it into steps.
    if (this.#isUnrestricted || command.leaseExpire || command.compact || command.leaseRenew?.id === 0n) return;
    const lease = command.leaseRenew ?? command.leaseRevoke;
    if (command.put) this.#requirePut(command.put);
    else if (command.deleteRange) this.#requireDelete(command.deleteRange);
    else if (command.txn) this.requireTxn(command.txn);
    else if (command.leaseGrant) this.requireLeases("write", []);
    else if (lease) this.requireLeases("write", [lease.id]);
    else this.requireRoot();
  }

  #requirePut({ key, lease, prevKv }: PutRequest): void {
    const text = toKey(key);
    if (!this.#ranges("write").has(text) || (prevKv && !this.#ranges("read").has(text)))
      throw etcdError("permissionDenied");
    // A foreign key on a lease would keep its owner from renewing or revoking it.
    this.requireLeases("write", [lease]);
  }

  #requireDelete(request: DeleteRangeRequest): void {
    this.requireRange("write", toKeyRange(request));
    if (request.prevKv) this.requireRead(request);
  }

  #ranges(mode: AccessMode): RangeSet {
    if (this.user === undefined) throw etcdError(this.#isAnonymous ? "userEmpty" : "permissionDenied");
    return this.#state.auth.rangesOf(this.user, mode);
  }
}
