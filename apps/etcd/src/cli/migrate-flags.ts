import type { Client } from "@quorate/client";
import { readTextFile } from "@quorate/client/tls";
import { escapeLines, messageOf } from "@quorate/primitives";
import { type Command, Option } from "commander";
import { pino } from "pino";
import type { KnownPasswords } from "../migration/accounts.ts";
import { Connection, type User } from "../migration/connection.ts";
import type { Output } from "../migration/destination.ts";
import { loadCertificates } from "../server/certificates.ts";
import { UsageError, integerBetween, parseUrls } from "./flag-values.ts";

type Side = "from" | "to";

/** The flags of a command that copies through etcd's API. */
export interface CopyFlags
  extends Partial<Record<Side, readonly string[]>>,
    Partial<Record<`${Side}${"Cacert" | "Cert" | "Key" | "User"}`, string>> {
  readonly passwordsFile?: string;
  readonly skipAuth?: boolean;
}

const userVariables = { from: "ETCDCTL_USER", to: "ETCDCTL_TO_USER" };

export const terminal: Output = {
  report: (message) => void process.stdout.write(escapeLines(`${message}\n`)),
  warn: (message) => void process.stderr.write(escapeLines(`warning: ${message}\n`)),
};

/** Adds the URL and the credentials of one side. */
export function addSideFlags(command: Command, side: Side, server: string): void {
  command
    .requiredOption(`--${side} <url>`, `client URL of one ${server} member`, parseUrls)
    .option(`--${side}-cacert <file>`, `CA certificate for verifying ${server}`)
    .option(`--${side}-cert <file>`, `client certificate for ${server}`)
    .option(`--${side}-key <file>`, `private key of --${side}-cert`)
    .addOption(
      new Option(`--${side}-user <name:password>`, `${server} user with the root role`).env(userVariables[side]),
    );
}

export function addAccountFlags(command: Command): void {
  command
    .option("--passwords-file <file>", "passwords for the copied users, one NAME:PASSWORD per line")
    .addOption(
      new Option("--skip-auth", "do not copy users and roles, or enable authentication").conflicts("passwordsFile"),
    );
}

export function quotaOption(): Option {
  const description = "the members' quota (default, or if 0: 2 GiB)";
  return new Option("--quota-backend-bytes <bytes>", description).argParser(integerBetween(0, 2 ** 32));
}

/** Throws a {@link UsageError} if the side's flags conflict. */
export function connectSide(flags: CopyFlags, side: Side): Connection {
  const [ca, cert, key] = [flags[`${side}Cacert`], flags[`${side}Cert`], flags[`${side}Key`]];
  const [url = "", ...others] = flags[side] ?? [];
  if (others.length > 0) throw new UsageError(`--${side} must be one URL, got ${others.length + 1}`);
  if ((cert === undefined) !== (key === undefined))
    throw new UsageError(`--${side}-cert and --${side}-key must be set together`);
  if ((ca ?? cert) !== undefined && !url.startsWith("https:"))
    throw new UsageError(`--${side}-cacert and --${side}-cert require an https:// URL, got ${url}`);
  const certificates = loadCertificates({ ca, cert, key }, pino({ enabled: false }));
  return new Connection(url, certificates(), userOf(flags, side));
}

/** Rejects with the endpoints in its message unless the cluster responds. */
export async function checkCluster(client: Client): Promise<void> {
  await client.members().catch((cause: unknown) => {
    throw new Error(`the request to quorate at ${client.endpoints.join()} failed: ${messageOf(cause)}`, { cause });
  });
}

/** The operator's own credentials override the file, so that a mistake in it cannot lock them out. */
export function passwordsOf(flags: CopyFlags): KnownPasswords {
  const listed = flags.passwordsFile === undefined ? [] : readPasswordsFile(flags.passwordsFile);
  const users = [...listed, userOf(flags, "from"), userOf(flags, "to")].filter((user) => user !== undefined);
  return new Map(users.map(({ name, password }) => [name, password]));
}

/** A wrong password would show only when its user is locked out, so a doubtful line is rejected. */
function readPasswordsFile(file: string): readonly User[] {
  let text: string;
  try {
    text = readTextFile(file);
  } catch (cause) {
    throw new UsageError(`cannot read --passwords-file ${file}: ${messageOf(cause)}`, { cause });
  }
  const users = new Map<string, User>();
  for (const [index, line] of text.split(/\r\n?|\n/).entries()) {
    const place = `line ${index + 1} of --passwords-file`;
    const user = parseUser(line.trimStart(), place);
    if (user === undefined) continue;
    const { name, password } = user;
    if (password === "") throw new UsageError(`the password in ${place} must not be empty`);
    if (name !== name.trim() || password !== password.trim() || /\p{Cc}/u.test(password)) {
      throw new UsageError(
        `${place} has a space around the name or password, or a control character; remove it, or set this password ` +
          'with "etcdctl user passwd" after the copy',
      );
    }
    if ((users.get(name) ?? user).password !== password)
      throw new UsageError(`${place} has a second password for ${name}`);
    users.set(name, user);
  }
  return [...users.values()];
}

function userOf(flags: CopyFlags, side: Side): User | undefined {
  return parseUser(flags[`${side}User`] ?? "", `--${side}-user and ${userVariables[side]}`);
}

function parseUser(text: string, place: string): User | undefined {
  if (text === "") return undefined;
  const colon = text.indexOf(":");
  if (colon < 1) throw new UsageError(`${place} must be NAME:PASSWORD`);
  return { name: text.slice(0, colon), password: text.slice(colon + 1) };
}
