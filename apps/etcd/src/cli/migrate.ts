import { setTimeout as sleep } from "node:timers/promises";
import { Command } from "commander";
import { sealNamespace } from "../gateway/auth/seal.ts";
import type { Connection } from "../migration/connection.ts";
import { withDestination } from "../migration/destination.ts";
import { Migration } from "../migration/migration.ts";
import { Source } from "../migration/source.ts";
import { EtcdError, isEtcdError } from "../wire/errors.ts";
import { addClusterFlags, type ClusterFlags, connectCluster } from "./cluster-flags.ts";
import { UsageError } from "./flag-values.ts";
import {
  type CopyFlags,
  addAccountFlags,
  addSideFlags,
  checkCluster,
  connectSide,
  passwordsOf,
  quotaOption,
  terminal,
} from "./migrate-flags.ts";

interface MigrateFlags extends ClusterFlags, CopyFlags {
  readonly from: readonly string[];
  readonly finish?: boolean;
  readonly quotaBackendBytes?: number;
}

const unimplemented = 12;
const followIntervalMs = 500;
const { report, warn } = terminal;

export function migrateCommand(): Command {
  const command = new Command("migrate")
    .description("Copy a running etcd into an empty namespace, and follow its writes. Safe to interrupt and repeat.")
    .option("--finish", "complete the copy, make etcd read-only, and open the namespace to clients");
  addSideFlags(command, "from", "etcd");
  addAccountFlags(command);
  return addClusterFlags(command.addOption(quotaOption())).action(migrate);
}

async function migrate(flags: MigrateFlags): Promise<void> {
  const { namespace, skipAuth: skipsAuth } = flags;
  const passwords = passwordsOf(flags);
  const client = await connectCluster(flags);
  let connection: Connection | undefined;
  try {
    if (skipsAuth) warn("users and roles are not copied; restrict access to the gateways with client certificates");
    connection = connectSide(flags, "from");
    const source = new Source(connection);
    // Loading the namespace can take long, so report a wrong URL or password first.
    await source.header().catch((cause: unknown) => {
      if (isEtcdError(cause, "userEmpty") || isEtcdError(cause, "permissionDenied"))
        throw new UsageError(
          "etcd has authentication enabled; set --from-user or ETCDCTL_USER to a user with the root role",
          { cause },
        );
      if (!(cause instanceof EtcdError && cause.code === unimplemented)) throw cause;
      throw new UsageError(`--from must be a client URL of etcd, got ${flags.from[0]}: ${cause.message}`, { cause });
    });
    await checkCluster(client);
    const quotaBytes = flags.quotaBackendBytes || undefined;
    const closeNativePorts = (isClosed: boolean) => sealNamespace(client, namespace, isClosed);
    await withDestination({ client, namespace, quotaBytes, closeNativePorts, ...terminal }, async (destination) => {
      const migration = new Migration({ ...destination, ...terminal, source, passwords, skipsAuth });
      await migration.copy();
      await (flags.finish ? migration.finish() : follow(migration));
    });
    report("stop etcd now, and point its clients at quorate-etcd");
  } catch (cause) {
    if (!isEtcdError(cause, "compacted")) throw cause;
    throw new Error("etcd compacted a revision that the copy needs; run the command again", { cause });
  } finally {
    connection?.close();
    client.close();
  }
}

async function follow(migration: Migration): Promise<void> {
  report("following etcd; to switch over, run the same command with --finish");
  while (!(await migration.isFinished())) {
    try {
      await migration.catchUp();
    } catch (error) {
      if (!(await migration.isFinished())) throw error;
    }
    await sleep(followIntervalMs);
  }
}
