import { isDeepStrictEqual } from "node:util";
import type { Accounts, Role, User } from "../../store/auth/format.ts";
import { EtcdError } from "../../wire/errors.ts";
import { methods } from "../../wire/methods.ts";
import { type KnownPasswords, findAdministrator, readAccounts } from "../accounts.ts";
import type { Connection } from "../connection.ts";

/** Creates users and roles in etcd. If etcd already has authentication enabled, its users keep their passwords. */
export class AccountWriter {
  readonly #etcd: Connection;
  readonly #passwords: KnownPasswords;

  constructor(etcd: Connection, passwords: KnownPasswords) {
    this.#etcd = etcd;
    this.#passwords = passwords;
  }

  /** Rejects if the accounts cannot be written, or would lock the operator out. Returns those that etcd has. */
  async prepare(accounts: Accounts): Promise<Accounts> {
    const existing = await readAccounts(this.#etcd).catch(async (cause: unknown) => {
      if (!(cause instanceof EtcdError)) throw cause;
      // An interrupted copy may have enabled authentication.
      this.#logIn(accounts);
      return await readAccounts(this.#etcd).catch(() => {
        throw new Error(`cannot read etcd's users: ${cause.message}; check --to, and set --to-user to a root user`);
      });
    });
    if (accounts.isEnabled && !existing.isEnabled && !findAdministrator(accounts, this.#passwords))
      throw new Error("etcd needs a password for a user with the root role; add root:PASSWORD to --passwords-file");
    return existing;
  }

  /** Writes and verifies the accounts, and returns warnings about what differs. */
  async write(accounts: Accounts): Promise<string[]> {
    const etcd = this.#etcd;
    const existing = await this.prepare(accounts);
    for (const { name, permissions } of accounts.roles) {
      if (!existing.roles.some((role) => role.name === name)) await etcd.call(methods.roleAdd, { name });
      for (const perm of permissions) await etcd.call(methods.roleGrantPermission, { name, perm });
    }
    for (const user of accounts.users) await this.#writeUser(user, existing);
    if (accounts.isEnabled && !existing.isEnabled) {
      await etcd.call(methods.authEnable, {});
      this.#logIn(accounts);
    }
    const copy = await readAccounts(etcd);
    if (accounts.isEnabled && !copy.isEnabled) throw new Error("authentication was disabled in etcd during the copy");
    const [expected, actual] = [grantsOf(accounts), grantsOf(copy)];
    const differing = [...new Set([...expected.keys(), ...actual.keys()])].filter(
      (account) => !isDeepStrictEqual(expected.get(account), actual.get(account)),
    );
    return differing.map((account) => `${account} in etcd differs from the source; review its access`);
  }

  async #writeUser({ name, roles, noPassword }: User, existing: Accounts): Promise<void> {
    const [etcd, known] = [this.#etcd, this.#passwords.get(name)];
    const exists = existing.users.some((user) => user.name === name);
    // Changing the password instead would have no effect on a user that was created without one.
    const replaces = exists && known !== undefined && !existing.isEnabled;
    if (replaces) await etcd.call(methods.userDelete, { name });
    if (replaces || !exists) {
      const password = known ?? (noPassword ? undefined : crypto.randomUUID());
      await etcd.call(methods.userAdd, { name, password, options: { noPassword: password === undefined } });
    }
    for (const role of roles) await etcd.call(methods.userGrantRole, { user: name, role });
  }

  #logIn(accounts: Accounts): void {
    const name = findAdministrator(accounts, this.#passwords)?.name;
    if (name !== undefined) this.#etcd.setUser({ name, password: this.#passwords.get(name) as string });
  }
}

function grantsOf({ users, roles }: Accounts): Map<string, ReadonlySet<string>> {
  const encode = ({ permissions }: Role): string[] =>
    permissions.map(({ permType, key, rangeEnd }) => [permType, key.join(), rangeEnd.join()].join(" "));
  return new Map([
    ...users.map((user) => [`user ${user.name}`, new Set(user.roles)] as const),
    ...roles.map((role) => [`role ${role.name}`, new Set(encode(role))] as const),
  ]);
}
