import { Option } from "commander";

/** What `--idempotency-key` is parsed to. */
export interface IdempotencyFlag {
  readonly idempotencyKey?: string;
}

/** The flag of every command whose write can be made idempotent. */
export function idempotencyOption(): Option {
  return new Option(
    "--idempotency-key <key>",
    "apply the write at most once: for ten minutes, a retry with the same key returns the first result; no revision is printed",
  );
}

/** The last argument of a client call: those of the options that are set, or no argument if none is. */
export function optionsArgument<Options extends object>(options: Options): [] | [Options] {
  return Object.values(options).some((value) => value !== undefined) ? [options] : [];
}
