import { Command, Option } from "commander";
import { verifySnapshot } from "../snapshot/file.ts";
import { terminal } from "./migrate-flags.ts";
import { restoreCommand } from "./restore.ts";

/** Defines `quorate-etcd snapshot` and its subcommands. */
export function snapshotCommand(): Command {
  const status = new Command("status")
    .description("Verify a snapshot, and print a summary.")
    .argument("<file>", 'file from "etcdctl snapshot save"')
    .addOption(
      new Option("-w, --write-out <format>", "output format").choices(["simple", "table", "json"]).default("simple"),
    )
    .action(printStatus);
  return new Command("snapshot")
    .description('Verify or restore a file from "etcdctl snapshot save". It is not a bbolt file, so etcdutl cannot.')
    .addCommand(status.exitOverride())
    .addCommand(restoreCommand().exitOverride());
}

async function printStatus(path: string, { writeOut }: { readonly writeOut: string }): Promise<void> {
  const { checksum, revision, keys, sizeBytes, leases, accounts } = await verifySnapshot(path);
  // The first four names are those of etcdutl.
  const status = {
    hash: checksum,
    revision,
    totalKey: keys,
    totalSize: sizeBytes,
    leases,
    users: accounts.users.length,
    roles: accounts.roles.length,
    authEnabled: accounts.isEnabled,
  };
  if (writeOut === "json") terminal.report(JSON.stringify(status));
  else for (const [name, value] of Object.entries(status)) terminal.report(`${name.padEnd(12)} ${value}`);
}
