import { parseArgs } from "node:util";
import { messageOf } from "@quorate/primitives";
import { readSeed } from "./random.ts";

/** The kind of run and its parameters. */
export type RunKind =
  | { readonly kind: "chaos"; readonly minutes: number; readonly witness?: true; readonly autopilot?: true }
  | { readonly kind: "disk-images" }
  | { readonly kind: "deleted-keys"; readonly keys: number }
  | { readonly kind: "orders"; readonly orders: number; readonly isSecure: boolean }
  | { readonly kind: "help" };

/** The parsed command line. */
export interface Options {
  readonly what: RunKind;
  readonly seed: number;
  readonly quiet: boolean;
}

/** The command line is invalid. The message describes the problem. */
export class UsageError extends Error {
  override readonly name = "UsageError";
}

/** The usage text. */
export const usage: string = `usage: npm run chaos -- [--minutes N] [--witness | --autopilot] [--seed N] [--quiet]
       npm run chaos -- --disk-images [--seed N]
       npm run chaos -- --deleted-keys N
       npm run chaos -- --orders N [--secure] [--seed N] [--quiet]`;

const MINUTES_DEFAULT = 5;

/** Parses the arguments. Throws a {@link UsageError} if they are invalid. */
export function readOptions(argv: readonly string[]): Options {
  const values = asUsageError(() => parseFlags(argv));
  const common = { seed: asUsageError(() => readSeed(values.seed)), quiet: values.quiet };
  const chosen = [values.minutes, values["deleted-keys"], values.orders, values["disk-images"] || undefined];
  if (chosen.filter((one) => one !== undefined).length > 1) {
    throw new UsageError("choose one of --minutes, --disk-images, --deleted-keys and --orders");
  }
  if (values.witness && (values["disk-images"] || values["deleted-keys"] !== undefined)) {
    throw new UsageError("--witness cannot be combined with --disk-images or --deleted-keys");
  }
  if (values.autopilot && (values.witness || values["disk-images"] || values["deleted-keys"] !== undefined)) {
    throw new UsageError("--autopilot cannot be combined with --witness, --disk-images or --deleted-keys");
  }
  if (values.help) return { ...common, what: { kind: "help" } };
  if (values.orders !== undefined) {
    if (values.witness || values.autopilot)
      throw new UsageError("--orders cannot be combined with --witness or --autopilot");
    const orders = parsePositiveNumber("--orders", values.orders);
    if (!Number.isInteger(orders)) throw new UsageError(`--orders must be an integer, got ${orders}`);
    return { ...common, what: { kind: "orders", orders, isSecure: values.secure } };
  }
  if (values.secure) throw new UsageError("--secure requires --orders");
  if (values["disk-images"]) return { ...common, what: { kind: "disk-images" } };
  if (values["deleted-keys"] !== undefined) {
    const keys = parsePositiveNumber("--deleted-keys", values["deleted-keys"]);
    if (!Number.isInteger(keys)) throw new UsageError(`--deleted-keys is a whole number, not ${keys}`);
    return { ...common, what: { kind: "deleted-keys", keys } };
  }
  const minutes = parsePositiveNumber("--minutes", values.minutes ?? String(MINUTES_DEFAULT));
  return {
    ...common,
    what: {
      kind: "chaos",
      minutes,
      ...(values.witness && { witness: true }),
      ...(values.autopilot && { autopilot: true }),
    },
  };
}

function parseFlags(argv: readonly string[]) {
  return parseArgs({
    args: [...argv],
    options: {
      minutes: { type: "string" },
      witness: { type: "boolean", default: false },
      autopilot: { type: "boolean", default: false },
      seed: { type: "string" },
      "disk-images": { type: "boolean", default: false },
      "deleted-keys": { type: "string" },
      orders: { type: "string" },
      secure: { type: "boolean", default: false },
      quiet: { type: "boolean", default: false },
      help: { type: "boolean", default: false },
    },
  }).values;
}

function asUsageError<Result>(parse: () => Result): Result {
  try {
    return parse();
  } catch (error) {
    throw new UsageError(messageOf(error));
  }
}

function parsePositiveNumber(flag: string, text: string): number {
  const value = Number(text);
  if (Number.isFinite(value) && value > 0) return value;
  throw new UsageError(`${flag} is a number above 0, not ${JSON.stringify(text)}`);
}
