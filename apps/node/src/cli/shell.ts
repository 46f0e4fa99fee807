import type { Client, ConnectOptions } from "@quorate/client";
import { escapeLines } from "@quorate/primitives";
import type { execute, runProcessGroup } from "./execute.ts";
import { ExitCode } from "../base/exit-code.ts";

/** A stream the command line writes to. */
export interface Sink {
  write(chunk: string | Uint8Array): unknown;
  readonly isTTY?: boolean | undefined;
  /** The underlying stream, if this one escapes its output. */
  readonly raw?: Sink;
}

/** Everything the CLI needs from its process. Tests supply their own. */
export interface ProcessContext {
  /** The arguments, without the interpreter and the script. */
  readonly argv: readonly string[];
  readonly env: Readonly<Record<string, string | undefined>>;
  readonly stdin: AsyncIterable<string | Uint8Array>;
  readonly stdout: Sink;
  readonly stderr: Sink;
  /** Monotonic milliseconds. */
  readonly now: () => number;
  /** Aborted when the reader of standard output has closed the pipe. */
  readonly stdoutClosed?: AbortSignal;
  /**
   * Runs a program with extra environment variables and input. Resolves with a description of its failure, if it
   * failed.
   */
  readonly execute: typeof execute;
  /**
   * Runs a program with extra environment variables until it and its children have exited. Resolves with its exit code.
   */
  readonly runTo: typeof runProcessGroup;
  /** After this call, SIGINT, SIGTERM and SIGHUP abort the returned signal instead of ending the process. */
  readonly interruption: () => AbortSignal;
  /** Sleeps for this many milliseconds. */
  readonly pause: (ms: number) => Promise<void>;
  readonly connect: (options: ConnectOptions) => Client | Promise<Client>;
}

/** One run of the CLI: its process environment and its exit code so far. */
export interface Shell extends ProcessContext {
  exitCode: ExitCode;
}

/** Creates a shell with exit code 0, whose output cannot control a terminal. */
export function createShell(context: ProcessContext): Shell {
  return { ...context, stdout: escaping(context.stdout), stderr: escaping(context.stderr), exitCode: ExitCode.ok };
}

/** Escapes all text. Bytes are data, such as a value or a backup, and stay exact unless they go to a terminal. */
function escaping(raw: Sink): Sink {
  const { isTTY } = raw;
  const write: Sink["write"] = (chunk) => {
    if (typeof chunk === "string") return raw.write(escapeLines(chunk));
    return raw.write(isTTY === true ? escapeLines(Buffer.from(chunk).toString()) : chunk);
  };
  return { raw, isTTY, write };
}

/** Joins the writes of one turn of the event loop, because each is a system call. Disposing of it writes the rest. */
export function joinWrites(sink: Sink): Sink & Disposable {
  const raw = sink.raw ?? sink;
  const chunks: Uint8Array[] = [];
  const flush = (): void => void (chunks.length > 0 && raw.write(Buffer.concat(chunks.splice(0))));
  const write: Sink["write"] = (chunk) => {
    if (chunks.push(typeof chunk === "string" ? Buffer.from(chunk) : chunk) === 1) setImmediate(flush);
  };
  return { ...escaping({ isTTY: raw.isTTY, write }), [Symbol.dispose]: flush };
}

/** Erases the current line of a terminal, and writes the text in its place. */
export function replaceLine(sink: Sink, text: string): void {
  (sink.raw ?? sink).write(`\r\u001b[K${escapeLines(text)}`);
}

/** Reads a stream to its end. Returns undefined as soon as it exceeds `bytesMax`. */
export async function readAll(
  stream: AsyncIterable<string | Uint8Array>,
  bytesMax: number,
): Promise<Uint8Array | undefined> {
  const chunks: Uint8Array[] = [];
  let bytes = 0;
  for await (const chunk of stream) {
    chunks.push(typeof chunk === "string" ? Buffer.from(chunk) : chunk);
    bytes += chunk.length;
    if (bytes > bytesMax) return undefined;
  }
  return Buffer.concat(chunks);
}
