import { expandHome } from "@quorate/node/internal";
import { shellQuote } from "@quorate/primitives";
import { Command, Option } from "commander";
import { sealNamespace } from "../gateway/auth/seal.ts";
import { restoreSnapshot } from "../migration/restore.ts";
import { checkQuota, verifySnapshot } from "../snapshot/file.ts";
import { type StagedSettings, stageSnapshot } from "../snapshot/staging.ts";
import { type ClusterFlags, addClusterFlags, connectCluster } from "./cluster-flags.ts";
import { UsageError, parseUrls } from "./flag-values.ts";
import { checkCluster, quotaOption, terminal } from "./migrate-flags.ts";

interface RestoreFlags extends ClusterFlags, StagedSettings {
  readonly dataDir?: string;
  readonly quotaBackendBytes?: number;
}

/** Flags of etcdutl that have no effect, with the reason. */
const ignoredFlags = {
  "--bump-revision <count>": "a restore always skips past the revisions that clients have seen",
  "--mark-compacted": "a restore always compacts the history",
  "--skip-hash-check": "the checksum is always verified",
  "--wal-dir <dir>": "all data is in --data-dir",
  "--initial-memory-map-size <bytes>": "it only tunes bbolt",
};

/** Defines `quorate-etcd snapshot restore`. */
export function restoreCommand(): Command {
  const command = new Command("restore")
    .description("Restore a snapshot into a new data directory, or into an empty namespace of a running cluster.")
    .argument("<file>", 'file from "etcdctl snapshot save"')
    .option("--data-dir <dir>", "new data directory of this member (default with --name: NAME.etcd)")
    .option("--name <name>", "name of this member")
    .option("--initial-cluster <members>", "members of the new cluster, as NAME=PEER_URL,...")
    .option("--initial-cluster-token <token>", "token of the new cluster")
    .option("--initial-advertise-peer-urls <urls>", "peer URLs of this member")
    .addOption(quotaOption());
  for (const [flags, reason] of Object.entries(ignoredFlags)) {
    // An optional argument would consume the file name.
    for (const suffix of flags.endsWith(">") ? [""] : ["", "=true", "=false"]) {
      const option = new Option(flags + suffix).hideHelp();
      command
        .addOption(option)
        .on(`option:${option.name()}`, () => terminal.warn(`ignoring ${option.long}: ${reason}`));
    }
  }
  return addClusterFlags(command).action(restore);
}

async function restore(path: string, flags: RestoreFlags, command: Command): Promise<void> {
  const { name, initialCluster, initialClusterToken, initialAdvertisePeerUrls } = flags;
  const settings = { name, initialCluster, initialClusterToken, initialAdvertisePeerUrls };
  if ([flags.dataDir, ...Object.values(settings)].every((value) => value === undefined))
    return await restoreIntoCluster(path, flags);
  const conflict = ["endpoints", "namespace"].find((flag) => command.getOptionValueSource(flag) === "cli");
  if (conflict) throw new UsageError(`--${conflict} cannot be combined with --data-dir, --name or --initial-* flags`);
  checkSettings(settings);
  const dataDir = expandHome(flags.dataDir || `${name ?? "default"}.etcd`);
  const file = await verifySnapshot(path);
  checkQuota(file, flags.quotaBackendBytes || undefined);
  await stageSnapshot(file, dataDir, settings);
  terminal.report(
    `verified ${file.keys} keys at revision ${file.revision}; start the member with --data-dir ${shellQuote(dataDir)}`,
  );
}

function checkSettings({ name = "default", initialCluster, initialAdvertisePeerUrls }: StagedSettings): void {
  const urlsOf = (flag: string, text: string): readonly string[] => {
    try {
      return parseUrls(text);
    } catch (cause) {
      throw new UsageError(`a URL in ${flag} must be http://HOST:PORT or https://HOST:PORT, got "${text}"`, { cause });
    }
  };
  const advertised =
    initialAdvertisePeerUrls === undefined ? [] : urlsOf("--initial-advertise-peer-urls", initialAdvertisePeerUrls);
  if (initialCluster === undefined) return;
  const own = initialCluster.split(",").flatMap((member) => {
    const [, listed, url] = /^([^=]+)=(.*)$/.exec(member.trim()) ?? [];
    if (url === undefined) throw new UsageError(`--initial-cluster must be NAME=PEER_URL,..., got "${member}"`);
    const urls = urlsOf("--initial-cluster", url);
    return listed === name ? urls : [];
  });
  if (own.length === 0) throw new UsageError(`--name must be a member of --initial-cluster, got ${name}`);
  if (advertised.some((url) => !own.includes(url)))
    throw new UsageError(
      `--initial-advertise-peer-urls must be ${own.join()} as in --initial-cluster, got ${advertised.join()}`,
    );
}

async function restoreIntoCluster(path: string, flags: RestoreFlags): Promise<void> {
  const { endpoints, namespace } = flags;
  if (!endpoints) throw new UsageError("set --data-dir to restore a new member, or --endpoints for a running cluster");
  const client = await connectCluster(flags);
  try {
    const file = await verifySnapshot(path);
    await checkCluster(client);
    const quotaBytes = flags.quotaBackendBytes || undefined;
    const closeNativePorts = (isClosed: boolean) => sealNamespace(client, namespace, isClosed);
    const origin = await restoreSnapshot(file, { client, namespace, quotaBytes, closeNativePorts, ...terminal });
    if (origin?.checksum !== file.checksum || !origin.isUnchanged)
      throw new Error(
        `the namespace ${namespace} has already been written to; restore into a new --namespace or --data-dir`,
      );
    terminal.report(`restored the snapshot of revision ${file.revision} at revision ${origin.revision}`);
  } finally {
    client.close();
  }
}
