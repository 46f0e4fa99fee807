import { createReadStream } from "node:fs";
import type { TxnRequest, TxnResponse, TxnResult } from "@quorate/client";
import { createTextDecoder, decodeText } from "@quorate/primitives";
import type { Command } from "commander";
import { txnResultToJson } from "../../base/json-value.ts";
import { writeEntry, writeJson, writeRows } from "../output.ts";
import { InvalidInput, parseInput } from "../failure.ts";
import { type Session, WRITE, runWithClient, defineCommand, failUsage } from "../command.ts";
import { readJson } from "../json-input.ts";
import { readAll, type Shell, type Sink } from "../shell.ts";
import { type Part, TxnTextParser } from "../txn-text.ts";
import { reserveStandardInput } from "../standard-input.ts";
import { type IdempotencyFlag, idempotencyOption } from "../arguments.ts";

/** The maximum input size. It exceeds any valid transaction, even if every byte is escaped. */
const bytesMax = 16 * 1024 ** 2;

const jsonAdvice = 'use the form {"compare":[{"key":"a","absent":true}],"then":[{"put":{"key":"a","value":"1"}}]}';

/** The prompts of interactive mode. */
const prompts: Readonly<Record<Part, string>> = {
  compare: "compares:\n",
  then: "success requests (get, put, del, execute):\n",
  else: "failure requests (get, put, del, execute):\n",
};

/** A parsed transaction, and whether its source was JSON. */
interface ParsedTxn {
  readonly request: TxnRequest;
  readonly isJson: boolean;
}

interface TxnFlags extends IdempotencyFlag {
  readonly interactive?: true;
}

/** `quorate txn [FILE|-]`: prints whether all comparisons succeeded, and the result of each operation. */
export function txnCommand(shell: Shell): Command {
  const command = defineCommand(
    "txn",
    "atomically evaluate comparisons and run either the success or the failure operations; a failed comparison is not an error",
    [
      "txn                               # prompts for each part; an empty line ends a part",
      "txn transfer.json",
      String.raw`txn - <<<$'create("a") = "0"\n\nput a 1 --ttl 30s\n'   # creates a key with a TTL`,
      `txn - <<<'{"compare":[{"key":"a","value":"1"}],"then":[{"put":{"key":"a","value":"2"}}]}'`,
      String.raw`txn - <<<$'value("a") = "1"\n\nput a 2\n\nget a\n'   # etcdctl's syntax`,
    ],
  );
  return command
    .argument("[file]", 'a file with the transaction, in JSON or in etcdctl\'s syntax; "-" reads standard input')
    .option("-i, --interactive", "prompt for each part (the default without a file)")
    .addOption(idempotencyOption())
    .action(async (file: string | undefined, flags: TxnFlags) => {
      const { interactive, idempotencyKey } = flags;
      if (file !== undefined && interactive === true) {
        failUsage(command, "a file and --interactive cannot be used together");
      }
      if ((file ?? "-") === "-") reserveStandardInput(command, shell, "the transaction");
      await runWithClient(command, shell, WRITE, "transaction", async (session) => {
        const { request, isJson } = file === undefined ? await promptForTxn(shell) : await readTxn(shell, file);
        const response = await session.client.txn(request, { idempotencyKey });
        printResponse(session, request, response, isJson);
      });
    });
}

/** Prompts for the comparisons, the success operations and the failure operations, and then stops reading. */
async function promptForTxn(shell: Shell): Promise<ParsedTxn> {
  const text = new TxnTextParser();
  let promptedPart: Part | undefined;
  const prompt = (): void => {
    if (text.part !== undefined && text.part !== promptedPart) shell.stderr.write(prompts[text.part]);
    promptedPart = text.part;
  };
  prompt();
  for await (const line of readLines(shell.stdin)) {
    text.add(line);
    prompt();
    if (text.part === undefined) break;
  }
  return { request: requireNonEmpty(text), isJson: false };
}

async function readTxn(shell: Shell, file: string): Promise<ParsedTxn> {
  const written = await readText(file === "-" ? shell.stdin : createReadStream(file), file);
  if (written.trimStart().startsWith("{")) {
    const request = readJson("the transaction", written, jsonAdvice) as TxnRequest;
    return { request, isJson: true };
  }
  const text = new TxnTextParser();
  for (const line of written.trimEnd().split(/\r\n?|\n/)) text.add(line);
  return { request: requireNonEmpty(text), isJson: false };
}

async function readText(stream: AsyncIterable<string | Uint8Array>, file: string): Promise<string> {
  const source = file === "-" ? "standard input" : file;
  const bytes = await readAll(stream, bytesMax).catch((error: Error) => {
    const next = 'check the path, or pass "-" to read standard input';
    throw new InvalidInput(`cannot read ${source}: ${error.message}`, next);
  });
  if (bytes === undefined)
    throw new InvalidInput(`${source} must be at most ${bytesMax} bytes`, "split it into smaller transactions");
  return decodeInput(source, () => decodeText(bytes));
}

function decodeInput(source: string, decode: () => string): string {
  return parseInput(`cannot read ${source}`, 'for binary values, use JSON with "valueBase64"', decode);
}

/** An empty transaction is almost certainly a mistake. */
function requireNonEmpty({ request }: TxnTextParser): TxnRequest {
  if (Object.values(request).some((part) => part.length > 0)) return request;
  throw new InvalidInput("the transaction is empty", "see `quorate txn --help` for the syntax");
}

/** Yields lines as they arrive. The last one needs no newline. */
async function* readLines(stream: AsyncIterable<string | Uint8Array>): AsyncGenerator<string, void> {
  const decode = createTextDecoder();
  let rest = "";
  for await (const chunk of stream) {
    rest += typeof chunk === "string" ? chunk : decodeInput("standard input", () => decode(chunk, false));
    const lines = rest.split("\n");
    rest = lines.pop() ?? "";
    yield* lines;
  }
  rest += decodeInput("standard input", () => decode(new Uint8Array(), true));
  if (rest !== "") yield rest;
}

function printResponse(
  { shell, writeOut }: Session,
  request: TxnRequest,
  response: TxnResponse,
  isJson: boolean,
): void {
  const { succeeded, results } = response;
  const shown = writeOut ?? (isJson ? "json" : "simple");
  if (shown === "json") return writeJson(shell.stdout, { succeeded, results: results.map(txnResultToJson) });
  const done = (succeeded ? request.then : request.else) ?? [];
  if (shown === "table") {
    const rows = results.map((result, index) => [
      Object.keys(done[index] ?? {}).join(""),
      JSON.stringify(txnResultToJson(result)),
    ]);
    return writeRows(shell.stdout, shown, { columns: [succeeded ? "SUCCESS" : "FAILURE", "RESULT"], rows });
  }
  shell.stdout.write(succeeded ? "SUCCESS\n" : "FAILURE\n");
  for (const result of results) {
    shell.stdout.write("\n");
    writeResult(shell.stdout, result);
  }
}

/** Prints a result in the format of the corresponding command. */
function writeResult(sink: Sink, { key, value, created, deleted, output, state }: TxnResult): void {
  if (created !== undefined) sink.write("OK\n");
  else if (deleted !== undefined) sink.write(`${deleted}\n`);
  else if (key === undefined) writeJson(sink, output ?? state ?? null);
  else if (value !== undefined) writeEntry(sink, key, value, false);
}
