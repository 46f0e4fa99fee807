import { readFileSync } from "node:fs";
import type { Client } from "@quorate/client";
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
  const lines = flags.passwordsFile === undefined ? [] : readFileSync(flags.passwordsFile, "utf8").split(/\r?\n/);
  const listed = lines.map((line, index) => {
    const place = `line ${index + 1} of --passwords-file`;
    const user = parseUser(line, place);
    if (user?.password === "") throw new UsageError(`the password in ${place} must not be empty`);
    return user;
  });
  const users = [...listed, userOf(flags, "from"), userOf(flags, "to")].filter((user) => user !== undefined);
  return new Map(users.map(({ name, password }) => [name, password]));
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
