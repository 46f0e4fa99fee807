import { setTimeout as sleep } from "node:timers/promises";
import type { Client } from "@quorate/client";
import { messageOf } from "@quorate/primitives";
import { Command, Option } from "commander";
import { pino } from "pino";
import { logPrefix } from "../gateway/namespace.ts";
import type { ReplicatedLog } from "../log/api.ts";
import { openReplicatedLog } from "../log/replicated-log.ts";
import { Connection, type User } from "../migration/connection.ts";
import { Migration } from "../migration/migration.ts";
import { isEtcdError, Source } from "../migration/source.ts";
import { loadCertificates } from "../server/certificates.ts";
import { type Result, Store } from "../store/store.ts";
import { EtcdError } from "../wire/errors.ts";
import { addClusterFlags, type ClusterFlags, connectCluster } from "./cluster-flags.ts";
import { integerBetween, parseUrls, UsageError } from "./flag-values.ts";

interface MigrateFlags extends ClusterFlags {
  readonly from: readonly string[];
  readonly fromCacert?: string;
  readonly fromCert?: string;
  readonly fromKey?: string;
  readonly fromUser?: string;
  readonly finish?: boolean;
  readonly quotaBackendBytes?: number;
}

const unimplemented = 12;
const followIntervalMs = 500;
const logTimeoutMs = 60_000;

export function migrateCommand(): Command {
  const command = new Command("migrate")
    .description("Copy a running etcd into an empty namespace, and follow its writes. Safe to interrupt and repeat.")
    .requiredOption("--from <url>", "client URL of one etcd member", parseUrls)
    .option("--finish", "complete the copy, make etcd read-only, and open the namespace to clients")
    .option("--from-cacert <file>", "CA certificate for verifying etcd")
    .option("--from-cert <file>", "client certificate for etcd")
    .option("--from-key <file>", "private key of --from-cert")
    .addOption(new Option("--from-user <name:password>", "etcd user with the root role").env("ETCDCTL_USER"))
    .option(
      "--quota-backend-bytes <bytes>",
      "the gateways' quota (default, or if 0: 2 GiB)",
      integerBetween(0, 2 ** 32),
    );
  return addClusterFlags(command).action(migrate);
}

async function migrate(flags: MigrateFlags): Promise<void> {
  const client = connectCluster(flags);
  let connection: Connection | undefined;
  let log: ReplicatedLog<Store, Result> | undefined;
  try {
    if (flags.fromUser)
      warn("users and roles are not copied; restrict access to the gateways with client certificates");
    connection = connectSource(flags);
    const source = new Source(connection);
    // Loading the namespace can take long, so report a wrong URL or password first.
    await source.header().catch((cause: unknown) => {
      if (!(cause instanceof EtcdError && cause.code === unimplemented)) throw cause;
      throw new UsageError(`--from must be a client URL of etcd, got ${flags.from[0]}: ${cause.message}`, { cause });
    });
    const { clusterId } = await client.members().catch((cause: unknown) => {
      throw new Error(`the request to quorate at ${client.endpoints.join()} failed: ${messageOf(cause)}`, { cause });
    });
    log = await openLog(client, flags.namespace);
    const migration = new Migration({
      source,
      log,
      clusterId,
      quotaBytes: flags.quotaBackendBytes || undefined,
      report,
    });
    await migration.copy();
    await (flags.finish ? migration.finish() : follow(migration));
    report("stop etcd now, and point its clients at the gateways");
  } catch (cause) {
    if (!isEtcdError(cause, "compacted")) throw cause;
    throw new Error("etcd compacted a revision that the copy needs; run the command again", { cause });
  } finally {
    await log?.close();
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

function connectSource({ from, fromCacert: ca, fromCert: cert, fromKey: key, fromUser }: MigrateFlags): Connection {
  const [url = ""] = from;
  if (from.length > 1) throw new UsageError(`--from must be one URL, got ${from.length}`);
  if ((cert === undefined) !== (key === undefined))
    throw new UsageError("--from-cert and --from-key must be set together");
  if ((ca ?? cert) !== undefined && !url.startsWith("https:")) {
    throw new UsageError(`--from-cacert and --from-cert require an https:// URL, got ${url}`);
  }
  const certificates = loadCertificates({ ca, cert, key }, pino({ enabled: false }));
  return new Connection(url, certificates(), fromUser ? parseUser(fromUser) : undefined);
}

function parseUser(text: string): User {
  const colon = text.indexOf(":");
  if (colon < 1) throw new UsageError("--from-user and ETCDCTL_USER must be NAME:PASSWORD");
  return { name: text.slice(0, colon), password: text.slice(colon + 1) };
}

/** The migration has no listener and no certificate for the gateways, so it writes its entries itself. */
function openLog(client: Client, namespace: string): Promise<ReplicatedLog<Store, Result>> {
  return openReplicatedLog({
    client,
    prefix: logPrefix(namespace),
    url: "",
    transport: () => Promise.reject(new Error("a migration does not forward")),
    createMachine: () => new Store(),
    onChange: () => undefined,
    hasWatchers: () => false,
    onError(task, error) {
      if (task === "checkpoint") warn(`retrying a checkpoint: ${messageOf(error)}`);
    },
    timeoutMs: logTimeoutMs,
  });
}

function report(message: string): void {
  process.stdout.write(`${message}\n`);
}

function warn(message: string): void {
  process.stderr.write(`warning: ${message}\n`);
}
