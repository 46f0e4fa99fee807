import type { Command } from "commander";
import { InvalidInput } from "../../failure.ts";
import { writeRows, writeReport } from "../../output.ts";
import type { Shell } from "../../shell.ts";
import { saveNewToken } from "../../token.ts";
import { READ, WRITE, runWithClient, defineCommand, setReadAction } from "../../command.ts";
import { applyAuthChange } from "./role.ts";
import { collectRepeated } from "../../arguments.ts";

/** `quorate user add|list|show|delete|grant-role|revoke-role`. */
export function userCommand(shell: Shell): Command {
  const command = defineCommand("user", "manage users", [
    "user add alice --role admin --out alice.token",
    "user grant-role bob reader",
    "user list",
  ]);
  return command
    .addCommand(addCommand(shell))
    .addCommand(listCommand(shell))
    .addCommand(showCommand(shell))
    .addCommand(deleteCommand(shell))
    .addCommand(userRoleCommand(shell, "grant-role"))
    .addCommand(userRoleCommand(shell, "revoke-role"));
}

function addCommand(shell: Shell): Command {
  const command = defineCommand(
    "add",
    "add a user; a client certificate authenticates the user whose name is its common name",
    ["user add alice --role admin --out alice.token", "user add billing.example.com --role billing"],
  );
  return command
    .argument("<name>", "the user name")
    .option("--role <name>", "grant this role; repeatable", collectRepeated, [])
    .option("--out <file>", "also create a token, and save it in this new file")
    .action(async (name: string, { role: roles, out }: { readonly role: readonly string[]; readonly out?: string }) => {
      await runWithClient(command, shell, WRITE, `user ${name}`, async ({ client, writeOut }) => {
        const createUser = async (): Promise<string> => {
          await client.auth.change({ addUser: name });
          try {
            for (const each of roles) await client.auth.change({ giveRole: { user: name, role: each } });
            return out === undefined ? "" : ((await client.auth.change({ addToken: name })).token ?? "");
          } catch (error) {
            // Roll back, or a retry would fail with NAME_EXISTS. The original error is the one reported.
            await client.auth.change({ deleteUser: name }).catch(() => undefined);
            throw error;
          }
        };
        await (out === undefined ? createUser() : saveNewToken(out, createUser));
        const text = `user ${name} added${out === undefined ? "" : `; the token is in ${out}`}\n`;
        writeReport(shell.stdout, writeOut, { user: name, roles, tokenFile: out ?? null }, text);
      });
    });
}

function listCommand(shell: Shell): Command {
  const command = defineCommand("list", "list the users with their roles", ["user list"]);
  return setReadAction(command, shell, async ({ client, writeOut }) => {
    const { users } = await client.auth.list();
    const rows = users.map(({ name, roles, tokens }) => [name, roles.join(" "), String(tokens.length)]);
    writeRows(shell.stdout, writeOut, { columns: ["USER", "ROLES", "TOKENS"], rows }, { users });
  });
}

function showCommand(shell: Shell): Command {
  const command = defineCommand("show", "show a user's roles and token IDs", ["user show alice"]).alias("get");
  return command.argument("<name>", "the user name").action(async (name: string) => {
    await runWithClient(command, shell, READ, `user ${name}`, async ({ client, writeOut }) => {
      const user = (await client.auth.list()).users.find((each) => each.name === name.normalize("NFC"));
      if (user === undefined)
        throw new InvalidInput(`user ${name} does not exist`, "run `quorate user list` to see the users");
      const rows = [[user.name, user.roles.join(" "), user.tokens.map(({ id }) => id).join(" ")]];
      writeRows(shell.stdout, writeOut, { columns: ["USER", "ROLES", "TOKENS"], rows }, user);
    });
  });
}

function deleteCommand(shell: Shell): Command {
  const command = defineCommand(
    "delete",
    "delete a user and revoke all its tokens; its schedules and other pending work will fail",
    ["user delete bob"],
  );
  return command
    .argument("<name>", "the user name")
    .action((name: string) =>
      applyAuthChange(command, shell, `user ${name}`, { deleteUser: name }, `user ${name} deleted`),
    );
}

function userRoleCommand(shell: Shell, name: "grant-role" | "revoke-role"): Command {
  const isGrant = name === "grant-role";
  const command = defineCommand(name, isGrant ? "grant a role to a user" : "revoke a role from a user", [
    `user ${name} bob reader`,
  ]);
  return command
    .argument("<user>", "the user name")
    .argument("<role>", "the role name")
    .action((user: string, given: string) => {
      const pair = { user, role: given };
      const done = isGrant ? `role ${given} granted to user ${user}` : `role ${given} revoked from user ${user}`;
      return applyAuthChange(command, shell, `user ${user}`, isGrant ? { giveRole: pair } : { takeRole: pair }, done);
    });
}
