import { setMaxListeners } from "node:events";
import { escapeLines } from "@quorate/primitives";
import { type Logger, pino } from "pino";
import { type ServeFlags, logLevelOf } from "./serve-flags.ts";

/** The log of a server process, and the request to stop it: SIGTERM, SIGINT or a call of `stop`. */
export class Lifetime {
  readonly log: Logger;
  /** The first error that was passed to `stop`. */
  failure: Error | undefined;
  readonly #stopping = new AbortController();
  readonly signal: AbortSignal = this.#stopping.signal;
  readonly stopped: Promise<unknown> = new Promise((resolve) => this.signal.addEventListener("abort", resolve));

  constructor(flags: ServeFlags) {
    // A closed pipe or a full disk must not end the process.
    for (const output of [process.stdout, process.stderr]) output.on("error", () => undefined);
    const options = { level: logLevelOf(flags), base: { name: flags.name }, timestamp: pino.stdTimeFunctions.isoTime };
    this.log = pino(options, { write: (line: string) => void process.stderr.write(escapeLines(line)) });
    setMaxListeners(0, this.signal);
    for (const name of ["SIGTERM", "SIGINT"]) process.on(name, () => this.stop());
  }

  readonly stop = (error?: Error): void => {
    this.failure ??= error;
    this.#stopping.abort();
  };
}
