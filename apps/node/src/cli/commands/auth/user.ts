import type { Command } from "commander";
import { InvalidInput } from "../../failure.ts";
import { writeRows, writeReport } from "../../output.ts";
import type { Shell } from "../../shell.ts";
import { keepToken } from "../../token.ts";
import { READ, WRITE, run, defineCommand } from "../../command.ts";
import { change, repeated } from "./role.ts";

/** `quorate user add|list|show|delete|grant-role|revoke-role`. */
export function userCommand(shell: Shell): Command {
  const command = defineCommand("user", "manage users", [
    "user add alice --role admin --out alice.token",
    "user grant-role bob reader",
    "user list",
  ]);
  return command
    .addCommand(add(shell))
    .addCommand(list(shell))
    .addCommand(show(shell))
    .addCommand(remove(shell))
    .addCommand(role(shell, "grant-role"))
    .addCommand(role(shell, "revoke-role"));
}

function add(shell: Shell): Command {
  const command = defineCommand(
    "add",
    "add a user; a client certificate authenticates the user whose name is its common name",
    ["user add alice --role admin --out alice.token", "user add billing.example.com --role billing"],
  );
  return command
    .argument("<name>", "the user name")
    .option("--role <role>", "grant this role; repeatable", repeated, [])
    .option("--out <file>", "also create a token, and save it in this new file")
    .action(async (name: string, { role: roles, out }: { readonly role: readonly string[]; readonly out?: string }) => {
      await run(command, shell, WRITE, `user ${name}`, async ({ client, writeOut }) => {
        const make = async (): Promise<string> => {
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
        await (out === undefined ? make() : keepToken(out, make));
        writeReport(
          shell.stdout,
          writeOut,
          { user: name, roles, tokenFile: out ?? null },
          `user ${name} added${out === undefined ? "" : `; the token is in ${out}`}\n`,
        );
      });
    });
}

function list(shell: Shell): Command {
  const command = defineCommand("list", "list the users with their roles", ["user list"]);
  return command.action(async () => {
    await run(command, shell, READ, "", async ({ client, writeOut }) => {
      const { users } = await client.auth.list();
      const rows = users.map(({ name, roles, tokens }) => [name, roles.join(" "), String(tokens.length)]);
      writeRows(shell.stdout, writeOut, { columns: ["USER", "ROLES", "TOKENS"], rows }, { users });
    });
  });
}

function show(shell: Shell): Command {
  const command = defineCommand("show", "show a user's roles and token IDs", ["user show alice"]).alias("get");
  return command.argument("<name>", "the user name").action(async (name: string) => {
    await run(command, shell, READ, `user ${name}`, async ({ client, writeOut }) => {
      const user = (await client.auth.list()).users.find((each) => each.name === name.normalize("NFC"));
      if (user === undefined)
        throw new InvalidInput(`user ${name} does not exist`, "run `quorate user list` to see the users");
      const rows = [[user.name, user.roles.join(" "), user.tokens.map(({ id }) => id).join(" ")]];
      writeRows(shell.stdout, writeOut, { columns: ["USER", "ROLES", "TOKENS"], rows }, user);
    });
  });
}

function remove(shell: Shell): Command {
  const command = defineCommand("delete", "delete a user and revoke all its tokens", ["user delete bob"]);
  return command
    .argument("<name>", "the user name")
    .action((name: string) => change(command, shell, `user ${name}`, { deleteUser: name }, `user ${name} deleted`));
}

function role(shell: Shell, name: "grant-role" | "revoke-role"): Command {
  const isGiven = name === "grant-role";
  const command = defineCommand(name, isGiven ? "grant a role to a user" : "revoke a role from a user", [
    `user ${name} bob reader`,
  ]);
  return command
    .argument("<user>", "the user name")
    .argument("<role>", "the role name")
    .action((user: string, given: string) => {
      const pair = { user, role: given };
      const done = isGiven ? `role ${given} granted to user ${user}` : `role ${given} revoked from user ${user}`;
      return change(command, shell, `user ${user}`, isGiven ? { giveRole: pair } : { takeRole: pair }, done);
    });
}
