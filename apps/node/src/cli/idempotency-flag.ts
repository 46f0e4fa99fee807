import { Option } from "commander";

/** What `--idempotency-key` is parsed to. */
export interface IdempotencyFlag {
  readonly idempotencyKey?: string;
}

/** The flag of every verb whose write can be applied at most once. */
export function idempotencyOption(): Option {
  return new Option(
    "--idempotency-key <key>",
    "apply at most once: for ten minutes a retry with this key gets the first result, which has no revision",
  );
}

/** The last argument of a client call: those of the options that are set, or no argument if none is. */
export function optionsArgument<Options extends object>(options: Options): [] | [Options] {
  return Object.values(options).some((value) => value !== undefined) ? [options] : [];
}
