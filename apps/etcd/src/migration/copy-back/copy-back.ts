import { messageOf } from "@quorate/primitives";
import { EtcdError, isEtcdError } from "../../wire/errors.ts";
import { methods } from "../../wire/methods.ts";
import { type KnownPasswords, noAccounts, passwordWarnings } from "../accounts.ts";
import type { Connection } from "../connection.ts";
import type { Output } from "../destination.ts";
import { Source } from "../source.ts";
import { AccountWriter } from "./accounts.ts";
import { type Contents, readContents } from "./contents.ts";
import { withLeases } from "./leases.ts";
import { Target } from "./target.ts";

interface CopyBackOptions extends Output {
  readonly gateway: Connection;
  readonly etcd: Connection;
  readonly passwords: KnownPasswords;
  readonly skipsAuth?: boolean | undefined;
  /** Whether etcd may issue revisions that the source's clients have already seen. */
  readonly allowsRevisionReset?: boolean | undefined;
}

const progressIntervalMs = 5_000;
const unimplemented = 12;
/** Leaves room for the writes to the source until the copy. */
const revisionMargin = 1_000_000_000;

/** Copies a namespace to an empty etcd, through the client APIs of both. */
export class CopyBack {
  readonly #options: CopyBackOptions;
  readonly #source: Source;
  readonly #target: Target;
  readonly #accounts: AccountWriter;

  constructor(options: CopyBackOptions) {
    this.#options = options;
    this.#source = new Source(options.gateway);
    this.#target = new Target(options.etcd);
    this.#accounts = new AccountWriter(options.etcd, options.passwords);
  }

  /** Rejects if the copy cannot succeed. It changes neither side. */
  async check(): Promise<void> {
    const { etcd, passwords, skipsAuth, warn } = this.#options;
    const contents = await readContents(this.#options.gateway).catch((cause: unknown) => {
      if (!(cause instanceof EtcdError)) throw cause;
      const advice =
        cause.code === unimplemented
          ? "--from must be a client URL of quorate-etcd"
          : "check its health, and that --from-user has the root role";
      throw new Error(`cannot read the source: ${cause.message}; ${advice}`, { cause });
    });
    await this.#accounts.prepare(skipsAuth ? noAccounts : contents.accounts);
    if ((await new Source(etcd).header()).clusterId === (await this.#source.header()).clusterId)
      throw new Error("--from and --to must be different clusters");
    const revision = await this.#target.requireEmpty(contents);
    await this.#target.checkRequestLimit(contents);
    if (!skipsAuth) for (const warning of passwordWarnings(contents.accounts.users, passwords)) warn(warning);
    this.#requireLaterRevisions(contents, revision);
  }

  /** Otherwise a watch that resumes would miss events, and a fencing token could be issued twice. */
  #requireLaterRevisions({ revision: seen }: Contents, revision: number): void {
    if (revision >= seen || this.#options.allowsRevisionReset) return;
    throw new Error(
      `revisions would go back from ${seen} to ${revision}. Copy to an etcd that was prepared with "etcdutl snapshot ` +
        `restore --bump-revision ${seen + revisionMargin} --mark-compacted", or pass --allow-revision-reset if no client ` +
        "keeps a revision",
    );
  }

  /** Makes the namespace read-only, copies it, and verifies the copy. Call {@link check} first. */
  async copy(): Promise<void> {
    this.#options.report("making the source read-only with its CORRUPT alarm");
    try {
      await this.#source.freeze();
      await this.#copyFrozen();
    } catch (cause) {
      const remedy = isEtcdError(cause, "noSpace") ? "; raise etcd's --quota-backend-bytes, and disarm its alarm" : "";
      const advice = 'Run the command again. To stay on quorate instead, run "etcdctl alarm disarm" on the source';
      throw new Error(`${messageOf(cause)}${remedy}\nThe source may be read-only. ${advice}`, { cause });
    }
  }

  async #copyFrozen(): Promise<void> {
    const { gateway, etcd, skipsAuth, report, warn } = this.#options;
    const { authRevision } = await gateway.call(methods.authStatus, {});
    const contents = await readContents(gateway);
    const { keys, leases, accounts } = contents;
    // The source has accepted writes since the check.
    this.#requireLaterRevisions(contents, await this.#target.begin());
    // Authentication comes first, so that the keys are never unprotected.
    if (!skipsAuth) for (const warning of await this.#accounts.write(accounts)) warn(warning);
    await withLeases(etcd, leases, async () => {
      await this.#writeKeys(contents);
      await this.#target.verify(contents);
      if (!(await this.#source.isFrozen()) || (await this.#source.header()).revision !== contents.revision)
        throw new Error("the source's alarm was disarmed during the copy");
      if (!skipsAuth && (await gateway.call(methods.authStatus, {})).authRevision !== authRevision)
        throw new Error("the source's users or roles changed during the copy");
    });
    const revision = await this.#target.finish();
    report(
      `finished: copied and verified ${keys.size} keys and ${leases.length} leases; etcd is at revision ${revision}`,
    );
  }

  async #writeKeys(contents: Contents): Promise<void> {
    let reportedAt = performance.now();
    await this.#target.write(contents, (written) => {
      if (performance.now() - reportedAt < progressIntervalMs) return;
      reportedAt = performance.now();
      this.#options.report(`copied ${written} of ${contents.keys.size} keys`);
    });
  }
}
