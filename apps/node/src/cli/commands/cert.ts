import { isIP } from "node:net";
import { Command, InvalidArgumentError } from "commander";
import { messageOf, shellQuote } from "@quorate/primitives";
import { ExitCode } from "../../base/exit-code.ts";
import { writeReport } from "../output.ts";
import type { Shell } from "../shell.ts";
import { type WriteOut, parseWriteOutArgument } from "../arguments.ts";
import { failUsage } from "../command.ts";
import type { IssueRequest, IssuedFiles } from "../../net/tls/issuing.ts";

/** A node with the host names and IP addresses for its certificate. */
type NodeSpec = IssueRequest["nodes"][number];

const epilogue = `
Specify each node as NAME=HOST[,HOST], with the host names and IP addresses at which it is reached. Every certificate is also
valid for localhost. The CA in the output directory is created once and then reused, so run the command again to renew or add
certificates. Nodes reload changed files automatically. Keep ca.key secret; no node needs it.

Examples:
  $ quorate cert n1 n2 n3                                    # all on this host
  $ quorate cert n1=10.0.0.1 n2=10.0.0.2,db2.example.com
  $ quorate cert --client alice --client backup              # client certificates only
`;

interface Options {
  readonly out: string;
  readonly client?: string[];
  readonly days: number;
  readonly writeOut?: WriteOut;
}

/** `quorate cert`: creates a CA and certificates for nodes and clients, without contacting a node. */
export function certCommand(shell: Shell): Command {
  const command = new Command("cert")
    .description("create a CA and TLS certificates for nodes and clients")
    .argument(
      "[nodes...]",
      "the nodes, each as NAME or NAME=HOST[,HOST]",
      (text, before: readonly NodeSpec[] | undefined) => [...(before ?? []), parseNodeArgument(text)],
    )
    .option(
      "--client <name>",
      'create a client certificate with this name; repeatable (default: "client" if nodes are given)',
      (name, before: string[] | undefined) => [...(before ?? []), parseNameArgument(name)],
    )
    .option("--out <folder>", "the output directory; an existing CA there is reused", "certs")
    .option("--days <number>", "the validity period of the certificates, in days", parseDaysArgument, 365)
    .option("-w, --write-out <format>", "output format: simple or json (default simple)", parseWriteOutArgument)
    .addHelpText("after", epilogue);
  return command.action(async (nodes: readonly NodeSpec[], { out, client, days, ...own }: Options) => {
    const writeOut = own.writeOut ?? command.optsWithGlobals<Options>().writeOut;
    const clients = client ?? (nodes.length > 0 ? ["client"] : []);
    if (clients.length === 0) {
      failUsage(command, "at least one node or --client is required, as in `quorate cert n1=10.0.0.1 n2=10.0.0.2`");
    }
    const names = [...nodes.map(({ name }) => name), ...clients];
    const duplicate = names.find((name, index) => names.indexOf(name) !== index);
    if (duplicate !== undefined) failUsage(command, `certificate names must be unique, got "${duplicate}" twice`);
    // Imported lazily to keep the startup of other commands fast.
    const { writeCertificates } = await import("../../net/tls/issuing.ts");
    try {
      const written = await writeCertificates({ folder: out, nodes, clients, days });
      writeReport(shell.stdout, writeOut, written, describeResult(written, nodes[0]));
    } catch (error) {
      shell.stderr.write(`quorate cert: ${messageOf(error)}\n`);
      shell.exitCode = ExitCode.error;
    }
  });
}

function describeResult({ authority, certificates }: IssuedFiles, first: NodeSpec | undefined): string {
  const lines = certificates.map(
    ({ name, cert, key, until }) => `${name}: ${cert}, ${key}, until ${until.slice(0, 10)}`,
  );
  const [node, client] = [certificates.find(({ name }) => name === first?.name), certificates.at(-1)];
  if (node !== undefined) {
    const files = `--cert-file ${shellQuote(node.cert)} --key-file ${shellQuote(node.key)} --trusted-ca-file ${shellQuote(authority)} --client-cert-auth`;
    lines.push("", `quorate start --name ${node.name} ${files} …`);
  }
  if (client !== undefined) {
    lines.push(
      `quorate member list --endpoints https://… --cacert ${shellQuote(authority)} --cert ${shellQuote(client.cert)} --key ${shellQuote(client.key)}`,
    );
  }
  return `authority: ${authority}\n${lines.join("\n")}\n`;
}

const namePattern = /^[A-Za-z0-9][A-Za-z0-9._@-]{0,63}$/;
const hostPattern = /^(\*\.)?[A-Za-z0-9._-]{1,253}$/;

function parseNameArgument(text: string): string {
  if (namePattern.test(text) && text !== "ca") return text;
  throw new InvalidArgumentError(
    `A certificate name must be 1 to 64 letters, digits or ._@- characters, start with a letter or digit, and not be "ca", got "${text}".`,
  );
}

function parseNodeArgument(text: string): NodeSpec {
  const [name = "", list = ""] = text.split(/=(.*)/s);
  const hosts = list
    .split(",")
    .map((host) => host.trim().replace(/^\[(.*)\]$/, "$1"))
    .filter((host) => host !== "");
  const wrong = hosts.find((host) => isIP(host) === 0 && !hostPattern.test(host));
  if (wrong === undefined) return { name: parseNameArgument(name), hosts };
  throw new InvalidArgumentError(
    `A host must be a host name or an IP address, without a scheme or port, got "${wrong}".`,
  );
}

function parseDaysArgument(text: string): number {
  const days = /^\d{1,5}$/.test(text) ? Number(text) : 0;
  if (days < 1) throw new InvalidArgumentError(`It must be a positive number of days, got "${text}".`);
  return days;
}
