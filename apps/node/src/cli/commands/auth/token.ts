import type { Command } from "commander";
import { writeRows, writeReport } from "../../output.ts";
import type { Shell } from "../../shell.ts";
import { saveNewToken } from "../../token.ts";
import { READ, WRITE, runWithClient, defineCommand } from "../../command.ts";
import { saveRecoveryRequest } from "./auth.ts";
import { applyAuthChange } from "./role.ts";

/** `quorate token add|list|revoke`. */
export function tokenCommand(shell: Shell): Command {
  const command = defineCommand("token", "manage authentication tokens", [
    "token add alice --out alice.token",
    "token list alice",
    "token revoke ID",
  ]);
  return command.addCommand(addCommand(shell)).addCommand(listCommand(shell)).addCommand(revokeCommand(shell));
}

function addCommand(shell: Shell): Command {
  const command = defineCommand("add", "create a token for a user and print it; it cannot be retrieved later", [
    "token add alice --out alice.token",
    "token add alice",
  ]);
  return command
    .argument("<user>", "the user name")
    .option("--out <file>", "save the token in this new file, readable only by you, instead of printing it")
    .option(
      "--data-dir <directory>",
      "recover from lost administrator tokens: save the request in a stopped node's data directory; the node adds the token at its next start",
    )
    .action(async (user: string, { out, dataDir }: { readonly out?: string; readonly dataDir?: string }) => {
      if (dataDir !== undefined) return await addTokenOffline(shell, user, dataDir, out);
      await runWithClient(command, shell, WRITE, `user ${user}`, async ({ client, writeOut }) => {
        let id = "";
        const createToken = async (): Promise<string> => {
          const { token = "", tokenId = "" } = await client.auth.change({ addToken: user });
          id = tokenId;
          return token;
        };
        if (out !== undefined) {
          await saveNewToken(out, createToken);
          return writeReport(shell.stdout, writeOut, { id, file: out }, `token ${id} is in ${out}\n`);
        }
        const token = await createToken();
        writeReport(shell.stdout, writeOut, { id, token }, `${token}\n`);
      });
    });
}

/** The token is generated locally, and only its stored form is written to the data directory. */
async function addTokenOffline(shell: Shell, user: string, directory: string, out: string | undefined): Promise<void> {
  // Imported lazily, because they load the replica and the storage engine.
  const { newToken, toStoredToken } = await import("@quorate/services/internal");
  const { systemRandom } = await import("@quorate/transport-grpc/system");
  const { queueUsersChange } = await import("../../../start/security/auth-recovery-file.ts");
  const token = newToken(systemRandom);
  await saveRecoveryRequest(shell, directory, async () => {
    const saveRequest = async (): Promise<string> => {
      await queueUsersChange(directory, { kind: "addToken", user, token: toStoredToken(token, Date.now()) });
      return token;
    };
    if (out === undefined) shell.stdout.write(`${await saveRequest()}\n`);
    else await saveNewToken(out, saveRequest);
  });
}

function listCommand(shell: Shell): Command {
  const command = defineCommand("list", "list token IDs with their users and creation times", [
    "token list",
    "token list alice",
  ]);
  return command.argument("[user]", "list only this user's tokens").action(async (user: string | undefined) => {
    await runWithClient(command, shell, READ, "", async ({ client, writeOut }) => {
      const { users } = await client.auth.list();
      const tokens = users
        .filter(({ name }) => user === undefined || name === user.normalize("NFC"))
        .flatMap(({ name, tokens: own }) => own.map((token) => ({ user: name, ...token })));
      const rows = tokens.map(({ id, user: name, createdMs }) => [id, name, new Date(createdMs).toISOString()]);
      writeRows(shell.stdout, writeOut, { columns: ["ID", "USER", "CREATED"], rows }, { tokens });
    });
  });
}

function revokeCommand(shell: Shell): Command {
  const command = defineCommand("revoke", "revoke a token and close the streams that use it", ["token revoke ID"]);
  return command
    .argument("<id>", "the token ID, as shown by token list")
    .action((id: string) => applyAuthChange(command, shell, `token ${id}`, { revokeToken: id }, `token ${id} revoked`));
}
