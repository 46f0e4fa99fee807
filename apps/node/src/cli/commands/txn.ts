import { createReadStream } from "node:fs";
import type { TxnOperation, TxnRequest, TxnResponse, TxnResult } from "@quorate/client";
import type { Command } from "commander";
import { txnResultInJson } from "../../base/txn-json.ts";
import { writeEntry } from "../entry.ts";
import { InvalidInput } from "../failure.ts";
import { type IdempotencyFlag, idempotencyOption, optionsArgument } from "../idempotency-flag.ts";
import { readJson } from "../json-input.ts";
import { writeJson, writeRows } from "../output.ts";
import { readAll } from "../read-all.ts";
import type { Shell, Sink } from "../shell.ts";
import { type Part, TxnText } from "../txn-text.ts";
import { type Session, WRITE, run, verb } from "../command.ts";
import { inputAdvice } from "./execute.ts";

/** More than a message to a node may have, whatever is escaped in it. */
const bytesMax = 16 * 1024 ** 2;

const jsonAdvice = 'write it like {"compare":[{"key":"a","absent":true}],"then":[{"put":{"key":"a","value":"1"}}]}';

/** What somebody at a terminal is asked for. */
const prompts: Readonly<Record<Part, string>> = {
  compare: "compares:\n",
  then: "success requests (get, put, del, execute):\n",
  else: "failure requests (get, put, del, execute):\n",
};

/** A transaction, and whether it was written as JSON. */
interface Written {
  readonly request: TxnRequest;
  readonly isJson: boolean;
}

interface TxnFlags extends IdempotencyFlag {
  readonly interactive?: true;
}

/** `quorate txn [FILE|-]`: prints whether every comparison held, and what each operation answered. */
export function txnCommand(shell: Shell): Command {
  const command = verb(
    "txn",
    "compare, then do one of two lists of operations, all at one instant: prints what each answered; a comparison that fails is a result",
    [
      "txn                               # asks for each part; an empty line ends it",
      "txn transfer.json",
      `txn - <<<'{"compare":[{"key":"a","value":"1"}],"then":[{"put":{"key":"a","value":"2"}}]}'`,
      String.raw`txn - <<<$'value("a") = "1"\n\nput a 2\n\nget a\n'   # the same lines as those that txn asks for`,
    ],
  );
  return command
    .argument("[file]", 'a file with the transaction, in JSON or in the lines of etcdctl; "-" is standard input')
    .option("-i, --interactive", "ask for each part, as without a file")
    .addOption(idempotencyOption())
    .action(async (file: string | undefined, { interactive, idempotencyKey }: TxnFlags) => {
      if (file !== undefined && interactive === true) {
        command.error("error: give a file or --interactive, not both", { code: "quorate.usage" });
      }
      await run(command, shell, WRITE, "transaction", async (session) => {
        const { request, isJson } = file === undefined ? await ask(shell) : await read(shell, file);
        show(session, request, await session.client.txn(request, ...optionsArgument({ idempotencyKey })), isJson);
      });
    });
}

/** Reads the three parts as they are typed, and no further. */
async function ask(shell: Shell): Promise<Written> {
  const text = await emptyText();
  let asked: Part | undefined;
  const prompt = (): void => {
    if (text.part !== undefined && text.part !== asked) shell.stderr.write(prompts[text.part]);
    asked = text.part;
  };
  prompt();
  for await (const line of linesOf(shell.stdin)) {
    text.add(line);
    prompt();
    if (text.part === undefined) break;
  }
  return { request: requestIn(text), isJson: false };
}

async function read(shell: Shell, file: string): Promise<Written> {
  const written = await textIn(file === "-" ? shell.stdin : createReadStream(file), file);
  if (written.trimStart().startsWith("{")) {
    const { inexactNumber } = await import("@quorate/machine");
    const request = readJson("the transaction", written, jsonAdvice, inexactNumber) as TxnRequest;
    return { request, isJson: true };
  }
  const text = await emptyText();
  for (const line of written.trimEnd().split("\n")) text.add(line);
  return { request: requestIn(text), isJson: false };
}

async function textIn(stream: AsyncIterable<string | Uint8Array>, file: string): Promise<string> {
  const source = file === "-" ? "standard input" : file;
  let bytes: Uint8Array | undefined;
  try {
    bytes = await readAll(stream, bytesMax);
  } catch (error) {
    throw new InvalidInput(`${source} cannot be read: ${(error as Error).message}`, "name a file that is there, or -");
  }
  if (bytes === undefined) throw new InvalidInput(`${source} has more than ${bytesMax} bytes`, "do less in one");
  try {
    return new TextDecoder("utf-8", { fatal: true }).decode(bytes);
  } catch {
    throw new InvalidInput(`${source} is not UTF-8`, 'write a value of other bytes as "valueBase64" in JSON');
  }
}

async function emptyText(): Promise<TxnText> {
  const { inexactNumber } = await import("@quorate/machine");
  return new TxnText((json) => readJson("the input", json, inputAdvice, inexactNumber));
}

/** Whoever wrote nothing wanted something else. */
function requestIn({ request }: TxnText): TxnRequest {
  if (Object.values(request).some((part) => part.length > 0)) return request;
  throw new InvalidInput("the transaction is empty", "see `quorate txn --help` for how it is written");
}

/** The lines as they come; the last one may lack its end. */
async function* linesOf(stream: AsyncIterable<string | Uint8Array>): AsyncGenerator<string, void> {
  const decoder = new TextDecoder();
  let rest = "";
  for await (const chunk of stream) {
    rest += typeof chunk === "string" ? chunk : decoder.decode(chunk, { stream: true });
    const lines = rest.split("\n");
    rest = lines.pop() ?? "";
    yield* lines;
  }
  if (rest !== "") yield rest;
}

function show({ shell, writeOut }: Session, request: TxnRequest, response: TxnResponse, isJson: boolean): void {
  const { succeeded, results } = response;
  const shown = writeOut ?? (isJson ? "json" : "simple");
  if (shown === "json") return writeJson(shell.stdout, { succeeded, results: results.map(txnResultInJson) });
  const done = (succeeded ? request.then : request.else) ?? [];
  if (shown === "table") {
    const rows = results.map((result, index) => [nameOf(done[index]), JSON.stringify(txnResultInJson(result))]);
    return writeRows(shell.stdout, shown, { columns: [succeeded ? "SUCCESS" : "FAILURE", "RESULT"], rows }, undefined);
  }
  shell.stdout.write(succeeded ? "SUCCESS\n" : "FAILURE\n");
  for (const result of results) {
    shell.stdout.write("\n");
    writeResult(shell.stdout, result);
  }
}

function nameOf(operation: TxnOperation | undefined): string {
  return Object.keys(operation ?? {}).join("");
}

/** As the verb for the same operation prints it. */
function writeResult(sink: Sink, { key, value, created, deleted, output, state }: TxnResult): void {
  if (created !== undefined) sink.write("OK\n");
  else if (deleted !== undefined) sink.write(`${deleted}\n`);
  else if (key === undefined) writeJson(sink, output ?? state ?? null);
  else if (value !== undefined) writeEntry(sink, key, value, false);
}
