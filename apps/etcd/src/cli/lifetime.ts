import { execFile } from "node:child_process";
import { setMaxListeners } from "node:events";
import { promisify } from "node:util";
import { createLogger } from "@quorate/node/internal";
import { messageOf } from "@quorate/primitives";
import type { Logger } from "pino";
import { type ServeFlags, logLevelOf } from "./serve-flags.ts";

const notifyTimeoutMs = 10_000;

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
    this.log = createLogger(flags.name, logLevelOf(flags), "json", "name");
    setMaxListeners(0, this.signal);
    for (const name of ["SIGTERM", "SIGINT"]) process.on(name, () => this.stop());
  }

  /** Prints the line that scripts wait for, and notifies systemd, because most units for etcd have `Type=notify`. */
  announceReady(details: string): void {
    process.stdout.write(`quorate-etcd is ready ${details}\n`);
    if (!process.env["NOTIFY_SOCKET"]) return;
    // Node.js has no Unix datagram sockets. Only root's helper can send the message on behalf of this process.
    if (process.getuid?.() !== 0) this.log.info("notifying systemd; a unit with Type=notify needs NotifyAccess=all");
    notifySystemd().catch((error: unknown) =>
      this.log.warn(`cannot notify systemd; set Type=exec in the unit: ${messageOf(error)}`),
    );
  }

  readonly stop = (error?: Error): void => {
    this.failure ??= error;
    this.#stopping.abort();
  };
}

/** Rejects for every failure. `execFile` throws for some, such as ENOTDIR if PATH has an entry below a regular file. */
async function notifySystemd(): Promise<void> {
  await promisify(execFile)("systemd-notify", ["--ready"], { timeout: notifyTimeoutMs });
}
