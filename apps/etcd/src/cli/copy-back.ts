import { Command } from "commander";
import type { Connection } from "../migration/connection.ts";
import { CopyBack } from "../migration/copy-back/copy-back.ts";
import { type CopyFlags, addAccountFlags, addSideFlags, connectSide, passwordsOf, terminal } from "./migrate-flags.ts";

/** Defines `quorate-etcd copy-back`. */
export function copyBackCommand(): Command {
  const command = new Command("copy-back").description(
    "Make a namespace read-only, and copy it to an empty etcd. Safe to interrupt and repeat.",
  );
  addSideFlags(command, "from", "quorate-etcd");
  addSideFlags(command, "to", "etcd");
  addAccountFlags(command);
  return command
    .option("--allow-revision-reset", "copy to an etcd whose revision is below the source's")
    .option("--dry-run", "check both sides, and change nothing")
    .action(copyBack);
}

async function copyBack(
  flags: CopyFlags & { readonly dryRun?: boolean; readonly allowRevisionReset?: boolean },
): Promise<void> {
  const passwords = passwordsOf(flags);
  const gateway = connectSide(flags, "from");
  let etcd: Connection | undefined;
  try {
    etcd = connectSide(flags, "to");
    const { skipAuth: skipsAuth, allowRevisionReset: allowsRevisionReset } = flags;
    const copy = new CopyBack({ gateway, etcd, passwords, skipsAuth, allowsRevisionReset, ...terminal });
    await copy.check();
    if (flags.dryRun) return terminal.report("the checks passed; nothing was changed");
    await copy.copy();
    terminal.report("stop quorate-etcd now, and restart its clients with etcd's URLs");
  } finally {
    gateway.close();
    etcd?.close();
  }
}
