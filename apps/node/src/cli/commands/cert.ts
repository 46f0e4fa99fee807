import { isIP } from "node:net";
import { Command, InvalidArgumentError } from "commander";
import { ExitCode } from "../../base/exit-code.ts";
import { writeJson } from "../output.ts";
import type { Shell } from "../shell.ts";
import { writeOutArgument } from "../arguments.ts";

const epilogue = `
Nodes are given as NAME=HOST[,HOST]: the names and addresses by which others reach them. Each certificate is good for
localhost, too. The folder's authority is made once and used again, so to renew certificates, or to add some, run it again:
nodes read what has changed by themselves. Keep ca.key to yourself; no node needs it.

Examples:
  $ quorate cert n1 n2 n3                                    # all on this machine
  $ quorate cert n1=10.0.0.1 n2=10.0.0.2,db2.example.com
  $ quorate cert --client alice --client backup              # certificates for clients alone
`;

interface Options {
  readonly out: string;
  readonly client?: string[];
  readonly days: number;
  readonly writeOut?: string;
}

/** `quorate cert`: a small authority, and certificates for nodes and clients. Asks no node. */
export function certCommand(shell: Shell): Command {
  const command = new Command("cert")
    .description("make an authority, and certificates for nodes and clients")
    .argument("[nodes...]", "NAME or NAME=HOST[,HOST]", (text, before: readonly NodeWanted[] | undefined) => [
      ...(before ?? []),
      nodeArgument(text),
    ])
    .option(
      "--client <name>",
      "a client's certificate; repeatable (default: client, with nodes)",
      (name, before: string[] | undefined) => [...(before ?? []), nameArgument(name)],
    )
    .option("--out <folder>", "where the files are, and go", "certs")
    .option("--days <number>", "how long the certificates count", daysArgument, 365)
    .option("-w, --write-out <format>", "simple or json (default simple)", writeOutArgument)
    .addHelpText("after", epilogue);
  return command.action(async (nodes: readonly NodeWanted[], { out, client, days, ...own }: Options) => {
    const writeOut = own.writeOut ?? command.optsWithGlobals<Options>().writeOut;
    const clients = client ?? (nodes.length > 0 ? ["client"] : []);
    if (clients.length === 0) {
      command.error("error: name the nodes, as in `quorate cert n1=10.0.0.1 n2=10.0.0.2`", { code: "quorate.usage" });
    }
    const names = [...nodes.map(({ name }) => name), ...clients];
    const twice = names.find((name, index) => names.indexOf(name) !== index);
    if (twice !== undefined) command.error(`error: "${twice}" is named twice`, { code: "quorate.usage" });
    // Loaded only now: every other verb starts without it.
    const { writeCertificates } = await import("../../net/tls/issuing.ts");
    try {
      const written = await writeCertificates({ folder: out, nodes, clients, days });
      if (writeOut === "json") writeJson(shell.stdout, written);
      else shell.stdout.write(inWords(written.authority, written.certificates, nodes[0]));
    } catch (error) {
      shell.stderr.write(`quorate cert: ${error instanceof Error ? error.message : String(error)}\n`);
      shell.exitCode = ExitCode.error;
    }
  });
}

/** A node and the names and addresses that lead to it. */
interface NodeWanted {
  readonly name: string;
  readonly hosts: readonly string[];
}

interface Written {
  readonly name: string;
  readonly cert: string;
  readonly key: string;
  readonly until: string;
}

function inWords(authority: string, certificates: readonly Written[], first: NodeWanted | undefined): string {
  const lines = certificates.map(
    ({ name, cert, key, until }) => `${name}: ${cert}, ${key}, until ${until.slice(0, 10)}`,
  );
  const [node, client] = [certificates.find(({ name }) => name === first?.name), certificates.at(-1)];
  if (node !== undefined) {
    const files = `--cert-file ${node.cert} --key-file ${node.key} --trusted-ca-file ${authority} --client-cert-auth`;
    lines.push("", `quorate start --name ${node.name} ${files} …`);
  }
  if (client !== undefined) {
    lines.push(
      `quorate member list --endpoints https://… --cacert ${authority} --cert ${client.cert} --key ${client.key}`,
    );
  }
  return `authority: ${authority}\n${lines.join("\n")}\n`;
}

const namePattern = /^[A-Za-z0-9][A-Za-z0-9._@-]{0,63}$/;
const hostPattern = /^(\*\.)?[A-Za-z0-9._-]{1,253}$/;

function nameArgument(text: string): string {
  if (namePattern.test(text) && text !== "ca") return text;
  throw new InvalidArgumentError(
    `"${text}" is no name for a certificate: use letters, digits, dots and dashes, and not "ca"`,
  );
}

function nodeArgument(text: string): NodeWanted {
  const [name = "", list = ""] = text.split(/=(.*)/s);
  const hosts = list
    .split(",")
    .map((host) => host.trim().replace(/^\[(.*)\]$/, "$1"))
    .filter((host) => host !== "");
  const wrong = hosts.find((host) => isIP(host) === 0 && !hostPattern.test(host));
  if (wrong === undefined) return { name: nameArgument(name), hosts };
  throw new InvalidArgumentError(`"${wrong}" is neither a host name nor an address: write it without scheme and port`);
}

function daysArgument(text: string): number {
  const days = /^\d{1,5}$/.test(text) ? Number(text) : 0;
  if (days < 1) throw new InvalidArgumentError(`"${text}" is not a whole number of days from 1`);
  return days;
}
