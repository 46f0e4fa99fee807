import type { ExitCode } from "./exit-code.ts";

/** The node cannot start. The process prints the message and exits with the code. */
export class StartRefusal extends Error {
  readonly exitCode: ExitCode;
  /** The stable code at the start of the first line. */
  readonly reason: string;

  constructor(exitCode: ExitCode, reason: string, message: string, options?: ErrorOptions) {
    super(message, options);
    this.name = "StartRefusal";
    this.exitCode = exitCode;
    this.reason = reason;
  }
}
