import { Option } from "commander";

/** The parsed `--idempotency-key` flag. */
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

/** The options argument of a client call, without unset options. Empty if no option is set. */
export function optionsIfAnySet<Options extends object>(options: Options): [] | [Options] {
  return Object.values(options).some((value) => value !== undefined) ? [options] : [];
}
