import { QuorateError } from "@quorate/client";
import type { Command } from "commander";
import { formatDurationMs } from "@quorate/services/base/units";
import { durationArgument } from "../arguments.ts";
import { writeJson, writeRows } from "../output.ts";
import type { Shell } from "../shell.ts";
import { READ, WRITE, run, verb } from "../command.ts";

/** `quorate lease grant|keep-alive|revoke|timetolive|list`. */
export function leaseCommand(shell: Shell): Command {
  const command = verb("lease", "what lives as long as it is renewed: keys that were written with it, and locks", [
    "lease grant 30s",
    "put session/7 here --lease ID",
    "lease keep-alive ID",
  ]);
  for (const one of [grant(shell), keepAlive(shell), revoke(shell), timeToLive(shell), list(shell)]) {
    command.addCommand(one);
  }
  return command;
}

function grant(shell: Shell): Command {
  const command = verb("grant", "begin a lease: prints its id", ["lease grant 30s"]);
  return command
    .argument("<ttl>", "how long it outlives its last renewal, 1s to 24h", durationArgument)
    .action(async (ttlMs: number) => {
      await run(command, shell, WRITE, "a new lease", async ({ client, writeOut }) => {
        const { id, ttlMs: granted } = await client.leases.grant(ttlMs);
        if (writeOut === "json") writeJson(shell.stdout, { id, ttlMs: granted });
        else shell.stdout.write(`${id}\n`);
      });
    });
}

function keepAlive(shell: Shell): Command {
  const command = verb("keep-alive", "begin the time of a lease anew, again and again until Ctrl-C", [
    "lease keep-alive ID",
    "lease keep-alive ID --once",
  ]);
  return command
    .argument("<id>", "as lease grant printed it")
    .option("--once", "do it once")
    .action(async (id: string, { once }: { readonly once?: true }) => {
      await run(command, shell, WRITE, `lease ${id}`, async ({ client, writeOut }) => {
        for (let livesUntil = 0; ; ) {
          const ttlMs = await client.leases.keepAlive(id).catch((error: unknown) => {
            if (performance.now() < livesUntil && error instanceof QuorateError && error.retryable) return undefined;
            throw error;
          });
          // It may be renewed yet.
          if (ttlMs === undefined) continue;
          livesUntil = performance.now() + ttlMs;
          if (writeOut === "json") writeJson(shell.stdout, { id, ttlMs });
          else shell.stdout.write(`lease ${id} lives for ${formatDurationMs(ttlMs)} more\n`);
          if (once === true || shell.unread?.aborted === true) return;
          await shell.pause(ttlMs / 3);
        }
      });
    });
}

function revoke(shell: Shell): Command {
  const command = verb("revoke", "end a lease now, and delete the keys that were written with it", ["lease revoke ID"]);
  return command.argument("<id>", "as lease grant printed it").action(async (id: string) => {
    await run(command, shell, WRITE, `lease ${id}`, async ({ client, writeOut }) => {
      const revoked = await client.leases.revoke(id);
      if (writeOut === "json") writeJson(shell.stdout, { id, revoked });
      else shell.stdout.write(revoked ? `lease ${id} has ended\n` : `there was no lease ${id}\n`);
    });
  });
}

function timeToLive(shell: Shell): Command {
  const command = verb("timetolive", "show what is left of a lease's time, and what goes with it", [
    "lease timetolive ID",
  ]);
  return command.argument("<id>", "as lease grant printed it").action(async (id: string) => {
    await run(command, shell, READ, `lease ${id}`, async ({ client, writeOut }) => {
      const { ttlMs, remainingMs, keys } = await client.leases.status(id);
      const columns = ["ID", "TTL", "REMAINING", "KEYS"];
      const row = [id, formatDurationMs(ttlMs), formatDurationMs(remainingMs), keys.join(",")];
      writeRows(shell.stdout, writeOut ?? "simple", { columns, rows: [row] }, { id, ttlMs, remainingMs, keys });
    });
  });
}

function list(shell: Shell): Command {
  const command = verb("list", "list the ids of all leases", ["lease list"]);
  return command.action(async () => {
    await run(command, shell, READ, "", async ({ client, writeOut }) => {
      const ids: string[] = [];
      for await (const id of client.leases.list()) ids.push(id);
      writeRows(shell.stdout, writeOut ?? "simple", { columns: ["ID"], rows: ids.map((id) => [id]) }, { leases: ids });
    });
  });
}
