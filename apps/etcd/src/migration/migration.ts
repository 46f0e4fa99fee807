import { messageOf } from "@quorate/primitives";
import { newTokenKey } from "../gateway/auth/tokens.ts";
import type { Accounts } from "../store/auth/format.ts";
import type { Command, MigrationLoad } from "../store/commands.ts";
import type { Store } from "../store/store.ts";
import { noBytes, type Sparse } from "../wire/codec.ts";
import { EtcdError, isEtcdError } from "../wire/errors.ts";
import type { KeyValue } from "../wire/messages.ts";
import { methods } from "../wire/methods.ts";
import {
  type KnownPasswords,
  findAdministrator,
  hasAccounts,
  noAccounts,
  passwordWarnings,
  withPasswords,
} from "./accounts.ts";
import { type Destination, type Output, submit } from "./destination.ts";
import { allKeys, type Source } from "./source.ts";

export interface MigrationOptions extends Destination, Output {
  readonly source: Source;
  readonly passwords: KnownPasswords;
  readonly skipsAuth?: boolean | undefined;
}

/**
 * Copies etcd into a namespace: the keys at the oldest revision, then every later event, then the leases and accounts.
 * All progress is in the namespace and loads are idempotent, so a process can stop anywhere, and another can continue or overlap it.
 */
export class Migration {
  readonly #options: MigrationOptions;
  /** Unique to each copy, so that a process cannot add to a copy that replaced its own. */
  #name = "";
  readonly #warnings = new Set<string>();

  constructor(options: MigrationOptions) {
    this.#options = options;
  }

  get #store(): Store {
    return this.#options.log.machine;
  }

  /** Whether any process has finished the migration that {@link copy} started. */
  async isFinished(): Promise<boolean> {
    await this.#options.log.sync();
    return this.#store.migration === undefined;
  }

  /** Copies everything up to etcd's current revision, and compares the result. It does not change etcd. */
  async copy(): Promise<void> {
    const { source, report } = this.#options;
    // Problems with the accounts must show before anything changes.
    const accounts = await this.#readAccounts();
    await this.#beginOrResume();
    await this.#protect(accounts);
    const first = this.#store.compactRevision;
    if (this.#store.revision === first) {
      for await (const page of source.pages(first)) {
        // The keys that the first revision wrote arrive as its events.
        await this.#load({ kvs: page.filter(({ modRevision }) => modRevision < first) });
      }
      const { revision } = await source.header();
      for await (const events of source.history(first, revision)) await this.#load({ events });
    }
    const revision = await this.catchUp();
    report(`verified ${await this.#verify(revision)} keys against etcd at revision ${revision}`);
  }

  /** Copies the events up to etcd's current revision, and returns that revision. */
  async catchUp(): Promise<number> {
    const { source } = this.#options;
    const { revision } = await source.header();
    if (this.#store.revision < revision) {
      // The overlap of one revision lets `history` detect a gap at the start.
      for await (const events of source.history(this.#store.revision, revision)) await this.#load({ events });
    }
    return revision;
  }

  /** Makes etcd read-only, copies the rest, and opens the namespace to clients. */
  async finish(): Promise<void> {
    const { source, clusterId, report } = this.#options;
    // Otherwise a backup from before the first gateway started would not be recognized as one.
    await this.#submit({ adopt: { clusterId } });
    await this.catchUp();
    report("making etcd read-only with its CORRUPT alarm");
    try {
      await source.freeze();
      const revision = await this.catchUp();
      const leases = await source.leases();
      await this.#load({ leases });
      await this.#copyAccounts();
      if (!(await source.isFrozen()) || (await source.header()).revision !== revision) {
        throw new Error("etcd accepted writes after the alarm");
      }
      await this.#submit({ migrationFinish: { source: this.#name, revision } });
      report(`finished: copied revisions ${this.#store.compactRevision} to ${revision}, and ${leases.length} leases`);
    } catch (cause) {
      // The last command may have been applied, and then the gateways already accept writes.
      const advice =
        'Run the command again. To return to etcd instead, stop the gateways and run "etcdctl alarm disarm"';
      throw new Error(`${messageOf(cause)}\netcd may be read-only. ${advice}`, { cause });
    }
  }

  async #readAccounts(): Promise<Accounts> {
    const { source, passwords, skipsAuth } = this.#options;
    if (skipsAuth) return noAccounts;
    const accounts = await source.accounts().catch((cause: unknown) => {
      if (!isEtcdError(cause, "permissionDenied")) throw cause;
      throw new Error("cannot read etcd's users and roles; --from-user must have the root role", { cause });
    });
    const warnings = passwordWarnings(accounts.users, passwords);
    if (accounts.isEnabled && !findAdministrator(accounts, passwords)) {
      warnings.push(
        "no user with the root role will have a password; start the members with --client-cert-auth and the CA of " +
          "--from-cert, or add root:PASSWORD to --passwords-file",
      );
    }
    for (const warning of warnings) this.#warnOnce(warning);
    return accounts;
  }

  /** Must precede the first key or user of a source with these accounts (R79). */
  async #protect({ isEnabled }: Accounts): Promise<void> {
    if (isEnabled) await this.#options.closeNativePorts?.(true);
  }

  #warnOnce(warning: string): void {
    if (!this.#warnings.has(warning)) this.#options.warn(warning);
    this.#warnings.add(warning);
  }

  async #copyAccounts(): Promise<void> {
    const { passwords, report } = this.#options;
    const accounts = await withPasswords(await this.#readAccounts(), passwords);
    // An interrupted finish may have copied accounts that etcd no longer has.
    if (!hasAccounts(accounts) && !hasAccounts(this.#store.auth.accounts)) return;
    await this.#protect(accounts);
    await this.#submit({ migrationAccounts: { source: this.#name, accounts, tokenKey: newTokenKey() } });
    const { users, roles, isEnabled } = accounts;
    report(
      `copied ${users.length} users and ${roles.length} roles; authentication is ${isEnabled ? "enabled" : "disabled"}`,
    );
  }

  async #beginOrResume(): Promise<void> {
    const { source, log, report } = this.#options;
    await log.sync();
    const { migration, revision: copied } = this.#store;
    const [{ clusterId = 0n, revision }, oldest] = [await source.header(), await source.oldestRevision()];
    const cluster = `etcd cluster ${clusterId.toString(16)}`;
    if (migration?.startsWith(`${cluster} `) && copied >= oldest && copied <= revision) {
      this.#name = migration;
      return report(`resuming the copy of ${cluster} at revision ${copied}`);
    }
    const name = `${cluster} (copy ${crypto.randomUUID()})`;
    await this.#submit({ migrationBegin: { source: name, revision: oldest } }).catch(async (cause: unknown) => {
      if (!(cause instanceof EtcdError && (await source.isFrozen()))) throw cause;
      // A second copy would lack the writes that the gateways have accepted since the first.
      throw new Error(
        "the namespace has already been written to, and etcd is read-only. If you ran --finish for this namespace, " +
          "the migration is complete: stop etcd. Otherwise, migrate into a new --namespace",
        { cause },
      );
    });
    this.#name = name;
    if (migration !== undefined) report("discarded an unfinished copy that cannot be resumed");
    report(`copying ${cluster} from revision ${oldest}`);
  }

  /** Compares every key with etcd, and returns their number. */
  async #verify(revision: number): Promise<number> {
    const request = { ...methods.range.request.decode(noBytes), ...allKeys, revision };
    const encode = (kvs: readonly KeyValue[]): Uint8Array => methods.range.response.encode({ kvs });
    let [count, isEqual] = [0, true];
    for await (const page of this.#options.source.pages(revision)) {
      const { kvs } = this.#store.rangeOfCopy({ ...request, key: page[0]?.key ?? noBytes, limit: page.length });
      isEqual &&= Buffer.compare(encode(kvs), encode(page)) === 0;
      count += page.length;
    }
    if (isEqual && count === this.#store.rangeOfCopy({ ...request, countOnly: true }).count) return count;
    return await this.#discard(`the copy differs from etcd at revision ${revision}; run the command again`);
  }

  async #load(load: Partial<MigrationLoad>): Promise<void> {
    try {
      await this.#submit({ migrationLoad: { ...load, source: this.#name } });
    } catch (error) {
      if (!isEtcdError(error, "noSpace")) throw error;
      await this.#discard(
        "the copy exceeds the quota; compact etcd or raise --quota-backend-bytes, and run the command again",
      );
    }
  }

  /** Makes the next run start over, because resuming would fail in the same way. */
  async #discard(reason: string): Promise<never> {
    if (this.#store.migration === this.#name) await this.#submit({ migrationBegin: { source: "etcd", revision: 1 } });
    throw new Error(reason);
  }

  #submit(command: Sparse<Command>): Promise<void> {
    return submit(this.#options, command);
  }
}
