import { PermissionType } from "../../wire/messages.ts";
import { toKeyRange } from "../keys.ts";
import type { Accounts, AuthRecord, AuthSettings, Caller, Role, User } from "./format.ts";
import { RangeSet } from "./range-set.ts";

export type AccessMode = "read" | "write";

/** Sizes decide whether a command succeeds, so changing this changes the stored format. */
const itemBytes = 64;
const cachedUsersMax = 4_096;
/** Each cached user has a copy of the permissions of its roles. */
const cachedBytesMax = 32 * 2 ** 20;

export function sizeOfAccount(account: User | Role | undefined): number {
  if (account === undefined) return 0;
  const items =
    "roles" in account
      ? [account.passwordHash, ...account.roles].map((text) => Buffer.byteLength(text))
      : account.permissions.map(({ key, rangeEnd }) => key.length + rangeEnd.length);
  return items.reduce((sum, bytes) => sum + bytes + itemBytes, Buffer.byteLength(account.name) + itemBytes);
}

/** etcd orders names by their bytes. */
export function sortNames(names: Iterable<string>): string[] {
  return [...names].toSorted((a, b) => Buffer.compare(Buffer.from(a), Buffer.from(b)));
}

/** The users and roles. Only records change them. */
export class AuthState {
  /** Increases with each change except enabling, as in etcd. */
  revision = 1;
  settings: AuthSettings = { tokenKey: "", enabledRevision: 0 };
  sizeBytes = 0;
  readonly users: Map<string, User> = new Map();
  readonly roles: Map<string, Role> = new Map();
  /** The revision of each account's record. */
  readonly #revisions = new WeakMap<object, number>();
  readonly #ranges = new Map<User, Record<AccessMode, RangeSet>>();
  #cachedBytes = 0;
  /** The ranges that are known to have all keys of a lease. Without it, filling a lease would take quadratic time. */
  #covering = new WeakMap<ReadonlySet<string>, Set<RangeSet>>();

  get isEnabled(): boolean {
    return this.settings.tokenKey !== "";
  }

  /** Sorted, because the order of the maps depends on whether they were restored. */
  get accounts(): Accounts {
    const users = sortNames(this.users.keys()).flatMap((name) => this.users.get(name) ?? []);
    const roles = sortNames(this.roles.keys()).flatMap((name) => this.roles.get(name) ?? []);
    return { isEnabled: this.isEnabled, users, roles };
  }

  /** Whether a token predates its user's password, or the enabling of authentication. */
  isRevoked({ name, tokenRevision }: Caller): boolean {
    if (tokenRevision === 0) return false;
    const user = this.users.get(name);
    return user === undefined || tokenRevision < Math.max(user.passwordRevision, this.settings.enabledRevision);
  }

  rangesOf(user: User, mode: AccessMode): RangeSet {
    let ranges = this.#ranges.get(user);
    if (ranges === undefined) {
      const roles = user.roles.flatMap((name) => this.roles.get(name) ?? []);
      const permissions = roles.flatMap((role) => role.permissions);
      // A permission can be in both sets.
      const bytes = roles.reduce((sum, role) => sum + 2 * sizeOfAccount(role), 0);
      if (this.#ranges.size >= cachedUsersMax || this.#cachedBytes + bytes > cachedBytesMax) this.#clearCaches();
      this.#cachedBytes += bytes;
      const select = (type: number): RangeSet =>
        new RangeSet(
          permissions
            .filter(({ permType }) => permType === type || permType === PermissionType.readwrite)
            .map(toKeyRange),
        );
      ranges = { read: select(PermissionType.read), write: select(PermissionType.write) };
      this.#ranges.set(user, ranges);
    }
    return ranges[mode];
  }

  /** Whether the ranges have all keys of a lease. {@link noteAdded} must be told of each later key. */
  hasAll(ranges: RangeSet, keys: ReadonlySet<string>): boolean {
    const known = this.#covering.get(keys) ?? new Set();
    if (known.has(ranges)) return true;
    for (const key of keys) if (!ranges.has(key)) return false;
    if (known.size >= cachedUsersMax) known.clear();
    this.#covering.set(keys, known.add(ranges));
    return true;
  }

  noteAdded(keys: ReadonlySet<string>, key: string): void {
    const known = this.#covering.get(keys);
    if (known !== undefined) for (const ranges of known) if (!ranges.has(key)) known.delete(ranges);
  }

  apply({ revision, settings, user, role, deletedUser, deletedRole }: AuthRecord): void {
    this.revision = revision;
    this.#clearCaches();
    if (settings) this.settings = settings;
    else if (user) this.#replace(this.users, user.name, user);
    else if (role) this.#replace(this.roles, role.name, copyOf(role));
    else if (deletedUser !== undefined) this.#replace(this.users, deletedUser, undefined);
    else if (deletedRole !== undefined) this.#replace(this.roles, deletedRole, undefined);
    else throw new Error("the checkpoint has an auth record of an unknown kind");
  }

  /** Whether a sweep must keep a record. A deletion precedes the sweep, so the earlier records are already dropped. */
  needs({ revision, settings, user, role }: AuthRecord): boolean {
    if (settings) return revision === this.revision;
    const current = user ? this.users.get(user.name) : role && this.roles.get(role.name);
    return current !== undefined && this.#revisions.get(current) === revision;
  }

  /** Both refer to the range sets, so clearing only one would not free them. */
  #clearCaches(): void {
    this.#ranges.clear();
    this.#cachedBytes = 0;
    this.#covering = new WeakMap();
  }

  #replace<Account extends User | Role>(
    accounts: Map<string, Account>,
    name: string,
    account: Account | undefined,
  ): void {
    this.sizeBytes += sizeOfAccount(account) - sizeOfAccount(accounts.get(name));
    if (account === undefined) return void accounts.delete(name);
    accounts.set(name, account);
    this.#revisions.set(account, this.revision);
  }
}

/** A view would keep a whole segment in memory. */
function copyOf({ name, permissions }: Role): Role {
  const copies = permissions.map((each) => ({
    ...each,
    key: new Uint8Array(each.key),
    rangeEnd: new Uint8Array(each.rangeEnd),
  }));
  return { name, permissions: copies };
}
