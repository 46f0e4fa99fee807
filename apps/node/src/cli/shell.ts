import type { Client, ConnectOptions } from "@quorate/client";
import type { RunOptions } from "./execute.ts";
import { ExitCode } from "../base/exit-code.ts";

/** A stream the command line writes to. */
export interface Sink {
  write(chunk: string | Uint8Array): unknown;
  readonly isTTY?: boolean | undefined;
}

/** Everything the command line takes from the process around it, so that tests can be that process. */
export interface Surroundings {
  /** Without the interpreter and the script. */
  readonly argv: readonly string[];
  readonly env: Readonly<Record<string, string | undefined>>;
  readonly stdin: AsyncIterable<string | Uint8Array>;
  readonly stdout: Sink;
  readonly stderr: Sink;
  /** Monotonic milliseconds. */
  readonly now: () => number;
  /** Aborted when nobody reads the output any more. */
  readonly unread?: AbortSignal;
  /** Runs a program to its end, with more variables and this input. Resolves with what was wrong, if anything was. */
  readonly execute: (
    program: readonly string[],
    variables: Readonly<Record<string, string>>,
    input: Uint8Array,
  ) => Promise<string | undefined>;
  /** Runs a program, with more variables, until it and its children have exited. Resolves with its exit code. */
  readonly runTo: (
    program: readonly string[],
    variables: Readonly<Record<string, string>>,
    options: RunOptions,
  ) => Promise<number>;
  /** From now on Ctrl-C only aborts this signal, and so does whoever else wants the process to end. */
  readonly interruption: () => AbortSignal;
  /** Waits, but no longer than until then. */
  readonly pause: (ms: number) => Promise<void>;
  readonly connect: (options: ConnectOptions) => Client | Promise<Client>;
}

/** One run of the command line: its surroundings, and the exit code so far. */
export interface Shell extends Surroundings {
  exitCode: ExitCode;
}

/** A shell that has not failed yet. */
export function createShell(surroundings: Surroundings): Shell {
  return { ...surroundings, exitCode: ExitCode.ok };
}
