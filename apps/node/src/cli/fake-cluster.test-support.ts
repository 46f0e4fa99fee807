import { type ConnectOptions, type Client, QuorateError } from "@quorate/client";
import { Command } from "commander";
import { runProgram } from "./program.ts";

/** One call of the fake client. */
export interface Call {
  readonly method: string;
  readonly args: readonly unknown[];
}

/** The environment and the fakes for one CLI run. */
export interface CliRunOptions {
  /** The fake responses by client method. A function is called with the arguments, and an Error is thrown. */
  readonly answers?: Readonly<Record<string, unknown>>;
  readonly env?: Readonly<Record<string, string>>;
  readonly stdin?: Iterable<Uint8Array>;
  /** Collects each write to standard output. */
  readonly writes?: Buffer[];
  readonly isTTY?: boolean;
  /** A fake `client.leases`. */
  readonly leases?: object;
  readonly auth?: object;
  /** Replaces the fake client, for example with a real one. */
  readonly connect?: (options: ConnectOptions) => Client;
  /** Aborted by Ctrl-C. */
  readonly interruption?: AbortSignal;
  readonly ends?: (program: readonly string[]) => string | undefined;
}

/** The exit code, output and client calls of one CLI run. */
export interface CliRunResult {
  readonly code: number;
  readonly stdout: string;
  readonly bytes: Buffer;
  readonly stderr: string;
  readonly calls: readonly Call[];
  readonly connected: readonly ConnectOptions[];
  readonly closed: number;
}

async function* iterateResponse(respond: (...args: unknown[]) => Promise<unknown>, args: readonly unknown[]) {
  yield* (await respond(...args)) as Iterable<unknown>;
}

/** Runs the command line against a fake client. */
export async function runCli(argv: readonly string[], given: CliRunOptions = {}): Promise<CliRunResult> {
  const stdout = given.writes ?? [];
  const stderr: Buffer[] = [];
  const calls: Call[] = [];
  const connected: ConnectOptions[] = [];
  let closed = 0;
  const respond =
    (method: string) =>
    async (...args: unknown[]) => {
      calls.push({ method, args });
      const found = given.answers?.[method];
      if (found instanceof Error) throw found;
      return typeof found === "function" ? (found as (...args: unknown[]) => unknown)(...args) : found;
    };
  const client = new Proxy(
    {},
    {
      get: (_, method: string) => {
        // The proxy has every method, but must not be mistaken for a promise.
        if (method === "then") return undefined;
        if (method === "leases" || method === "auth") return given[method];
        if (method === "failures") {
          const list = async () => (given.answers?.["failures"] === undefined ? [] : await respond("failures")());
          return { list: () => iterateResponse(list, []) };
        }
        if (method === "instances") {
          return {
            describe: respond("describe"),
            history: respond("history"),
            list: () => iterateResponse(async (...args: unknown[]) => (await respond("instances")(...args)) ?? [], []),
          };
        }
        if (method === "autopilot") return { status: respond("autopilot") };
        if (method === "close") return () => void (closed += 1);
        if (method === "machine")
          return (...named: unknown[]) => ({
            execute: (...args: unknown[]) => respond("execute")(...named, ...args),
            delete: (...args: unknown[]) => respond("deleteState")(...named, ...args),
          });
        // These methods return async iterables.
        if (method === "list" || method === "listKeys" || method === "watch")
          return (...args: unknown[]) => iterateResponse(respond(method), args);
        return respond(method);
      },
    },
  ) as unknown as Client;
  const code = await runProgram(
    {
      argv,
      env: given.env ?? {},
      stdin: (async function* () {
        yield* given.stdin ?? [];
      })(),
      stdout: { isTTY: given.isTTY, write: (chunk) => stdout.push(Buffer.from(chunk)) },
      stderr: { isTTY: given.isTTY, write: (chunk) => stderr.push(Buffer.from(chunk)) },
      now: () => 0,
      execute: async (program, variables, input) => {
        calls.push({ method: program.join(" "), args: [variables, Buffer.from(input).toString()] });
        return given.ends?.(program);
      },
      runTo: async (program, variables, { timeLeftMs }) => {
        calls.push({ method: program.join(" "), args: [variables, timeLeftMs()] });
        return Number(given.ends?.(program) ?? 0);
      },
      interruption: () => given.interruption ?? new AbortController().signal,
      pause: async () => undefined,
      connect: (options) => {
        connected.push(options);
        return given.connect?.(options) ?? client;
      },
    },
    new Command("start").option("--form"),
  );
  const bytes = Buffer.concat(stdout);
  return { code, bytes, stdout: bytes.toString(), stderr: Buffer.concat(stderr).toString(), calls, connected, closed };
}

/** An error as the client throws it. */
export function createClientError(
  reason: string,
  outcome: QuorateError["outcome"],
  code: number,
  message = `it went ${reason}`,
): QuorateError {
  return new QuorateError(message, { reason, outcome, code, retryable: false, metadata: { needed: "2" } });
}
