import type { Command } from "commander";
import { formatDurationMs } from "@quorate/services/values";
import { isQuorateError } from "../../diagnostics/client-errors.ts";
import { parseDurationArgument } from "../arguments.ts";
import { writeRows, writeReport } from "../output.ts";
import type { Shell } from "../shell.ts";
import { READ, WRITE, runWithClient, defineCommand, setReadAction } from "../command.ts";

/** `quorate lease grant|keep-alive|revoke|timetolive|list`. */
export function leaseCommand(shell: Shell): Command {
  const command = defineCommand(
    "lease",
    "manage leases, which delete their keys and release their locks unless they are renewed",
    ["lease grant 30s", "put session/7 here --lease ID", "lease keep-alive ID"],
  );
  return command
    .addCommand(grantCommand(shell))
    .addCommand(keepAliveCommand(shell))
    .addCommand(revokeCommand(shell))
    .addCommand(timeToLiveCommand(shell))
    .addCommand(listCommand(shell));
}

function grantCommand(shell: Shell): Command {
  const command = defineCommand("grant", "create a lease and print its ID", ["lease grant 30s"]);
  return command
    .argument("<ttl>", "the TTL, between 1s and 24h; each renewal restarts it", parseDurationArgument)
    .action(async (ttlMs: number) => {
      await runWithClient(command, shell, WRITE, "a new lease", async ({ client, writeOut }) => {
        const { id, ttlMs: granted } = await client.leases.grant(ttlMs);
        writeReport(shell.stdout, writeOut, { id, ttlMs: granted }, `${id}\n`);
      });
    });
}

function keepAliveCommand(shell: Shell): Command {
  const command = defineCommand("keep-alive", "renew a lease periodically until Ctrl-C", [
    "lease keep-alive ID",
    "lease keep-alive ID --once",
  ]);
  return command
    .argument("<id>", "the lease ID")
    .option("--once", "renew once and exit")
    .action(async (id: string, { once }: { readonly once?: true }) => {
      await runWithClient(command, shell, WRITE, `lease ${id}`, async ({ client, writeOut }) => {
        for (let expiresAt = 0; ;) {
          const ttlMs = await client.leases.keepAlive(id).catch((error: unknown) => {
            if (performance.now() < expiresAt && isQuorateError(error) && error.retryable) return undefined;
            throw error;
          });
          // The lease has not expired yet, so retry.
          if (ttlMs === undefined) continue;
          expiresAt = performance.now() + ttlMs;
          writeReport(shell.stdout, writeOut, { id, ttlMs }, `lease ${id} renewed, TTL ${formatDurationMs(ttlMs)}\n`);
          if (once === true || shell.stdoutClosed?.aborted === true) return;
          await shell.pause(ttlMs / 3);
        }
      });
    });
}

function revokeCommand(shell: Shell): Command {
  const command = defineCommand("revoke", "revoke a lease, deleting its keys and releasing its locks", [
    "lease revoke ID",
  ]);
  return command.argument("<id>", "the lease ID").action(async (id: string) => {
    await runWithClient(command, shell, WRITE, `lease ${id}`, async ({ client, writeOut }) => {
      const revoked = await client.leases.revoke(id);
      writeReport(shell.stdout, writeOut, { id, revoked }, `lease ${id} ${revoked ? "revoked" : "not found"}\n`);
    });
  });
}

function timeToLiveCommand(shell: Shell): Command {
  const command = defineCommand("timetolive", "show a lease's TTL, remaining time and attached keys", [
    "lease timetolive ID",
  ]);
  return command.argument("<id>", "the lease ID").action(async (id: string) => {
    await runWithClient(command, shell, READ, `lease ${id}`, async ({ client, writeOut }) => {
      const { ttlMs, remainingMs, keys } = await client.leases.status(id);
      const columns = ["ID", "TTL", "REMAINING", "KEYS"];
      const row = [id, formatDurationMs(ttlMs), formatDurationMs(remainingMs), keys.join(",")];
      writeRows(shell.stdout, writeOut ?? "simple", { columns, rows: [row] }, { id, ttlMs, remainingMs, keys });
    });
  });
}

function listCommand(shell: Shell): Command {
  const command = defineCommand("list", "list the IDs of all leases", ["lease list"]);
  return setReadAction(command, shell, async ({ client, writeOut }) => {
    const ids = await Array.fromAsync(client.leases.list());
    writeRows(shell.stdout, writeOut ?? "simple", { columns: ["ID"], rows: ids.map((id) => [id]) }, { leases: ids });
  });
}
