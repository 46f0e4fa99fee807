import type { Command } from "commander";
import { InvalidInput } from "../../failure.ts";
import { writeJson, writeRows } from "../../output.ts";
import type { Shell } from "../../shell.ts";
import { keepToken } from "../../token.ts";
import { READ, WRITE, run, verb } from "../../command.ts";
import { change, repeated } from "./role.ts";

/** `quorate user add|list|show|delete|grant-role|revoke-role`. */
export function userCommand(shell: Shell): Command {
  const command = verb("user", "who may use the cluster", [
    "user add alice --role admin --out alice.token",
    "user grant-role bob reader",
    "user list",
  ]);
  const verbs = [
    add(shell),
    list(shell),
    show(shell),
    remove(shell),
    role(shell, "grant-role"),
    role(shell, "revoke-role"),
  ];
  for (const one of verbs) command.addCommand(one);
  return command;
}

function add(shell: Shell): Command {
  const command = verb("add", "add a user; who has a client certificate goes by its common name", [
    "user add alice --role admin --out alice.token",
    "user add billing.example.com --role billing",
  ]);
  return command
    .argument("<name>", "of the user")
    .option("--role <role>", "a role to give, once or more often", repeated, [])
    .option("--out <file>", "make a token as well, and keep it in this new file")
    .action(async (name: string, { role: roles, out }: { readonly role: readonly string[]; readonly out?: string }) => {
      await run(command, shell, WRITE, `user ${name}`, async ({ client, writeOut }) => {
        const make = async (): Promise<string> => {
          await client.auth.change({ addUser: name });
          try {
            for (const each of roles) await client.auth.change({ giveRole: { user: name, role: each } });
            return out === undefined ? "" : ((await client.auth.change({ addToken: name })).token ?? "");
          } catch (error) {
            // Whoever tries again would hear that the name is taken. What went wrong first is said.
            await client.auth.change({ deleteUser: name }).catch(() => undefined);
            throw error;
          }
        };
        await (out === undefined ? make() : keepToken(out, make));
        if (writeOut === "json") writeJson(shell.stdout, { user: name, roles, tokenFile: out ?? null });
        else shell.stdout.write(`user ${name} added${out === undefined ? "" : `; the token is in ${out}`}\n`);
      });
    });
}

function list(shell: Shell): Command {
  const command = verb("list", "list the users with their roles", ["user list"]);
  return command.action(async () => {
    await run(command, shell, READ, "", async ({ client, writeOut }) => {
      const { users } = await client.auth.list();
      const rows = users.map(({ name, roles, tokens }) => [name, roles.join(" "), String(tokens.length)]);
      writeRows(shell.stdout, writeOut, { columns: ["USER", "ROLES", "TOKENS"], rows }, { users });
    });
  });
}

function show(shell: Shell): Command {
  const command = verb("show", "show a user with its roles and the ids of its tokens", ["user show alice"]).alias(
    "get",
  );
  return command.argument("<name>", "of the user").action(async (name: string) => {
    await run(command, shell, READ, `user ${name}`, async ({ client, writeOut }) => {
      const user = (await client.auth.list()).users.find((each) => each.name === name.normalize("NFC"));
      if (user === undefined) throw new InvalidInput(`there is no user ${name}`, "`quorate user list` shows them");
      const rows = [[user.name, user.roles.join(" "), user.tokens.map(({ id }) => id).join(" ")]];
      writeRows(shell.stdout, writeOut, { columns: ["USER", "ROLES", "TOKENS"], rows }, user);
    });
  });
}

function remove(shell: Shell): Command {
  const command = verb("delete", "delete a user with all its tokens", ["user delete bob"]);
  return command
    .argument("<name>", "of the user")
    .action((name: string) => change(command, shell, `user ${name}`, { deleteUser: name }, `user ${name} deleted`));
}

function role(shell: Shell, name: "grant-role" | "revoke-role"): Command {
  const isGiven = name === "grant-role";
  const command = verb(name, isGiven ? "give a user a role" : "take a role from a user", [`user ${name} bob reader`]);
  return command
    .argument("<user>", "its name")
    .argument("<role>", "as role list shows it")
    .action((user: string, given: string) => {
      const pair = { user, role: given };
      const done = isGiven ? `user ${user} has the role ${given}` : `user ${user} has the role ${given} no more`;
      return change(command, shell, `user ${user}`, isGiven ? { giveRole: pair } : { takeRole: pair }, done);
    });
}
