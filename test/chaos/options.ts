import { UsageError, parseFlags, parseIntegerFlag } from "../../tools/arguments.ts";
import { chooseSeed } from "../../tools/seed.ts";

/** The kind of run and its parameters. */
export type RunKind =
  | { readonly kind: "chaos"; readonly minutes: number; readonly witness?: boolean; readonly autopilot?: boolean }
  | { readonly kind: "disk-images" }
  | { readonly kind: "deleted-keys"; readonly keys: number }
  | { readonly kind: "orders"; readonly orders: number; readonly isSecure: boolean };

/** The parsed command line. */
export interface Options {
  readonly what: RunKind;
  readonly seed: number;
  readonly quiet: boolean;
}

/** The usage text. */
export const usage: string = `usage: npm run chaos -- [--minutes N] [--witness | --autopilot] [--seed N] [--quiet]
       npm run chaos -- --disk-images [--seed N]
       npm run chaos -- --deleted-keys N
       npm run chaos -- --orders N [--secure] [--seed N] [--quiet]`;

/** Also accepts notations such as 1e6. */
const parseInteger: typeof parseIntegerFlag = (flag, text, ...range) =>
  parseIntegerFlag(flag, Number.isInteger(Number(text)) ? String(Number(text)) : text, ...range);

/** Parses the arguments. Throws a {@link UsageError} if they are invalid. */
export function readOptions(argv: readonly string[]): Options {
  const [text, flag] = [{ type: "string" }, { type: "boolean" }] as const;
  const kinds = { witness: flag, autopilot: flag, "disk-images": flag, "deleted-keys": text, orders: text };
  const flags = parseFlags(argv, { ...kinds, minutes: text, seed: text, secure: flag, quiet: flag });
  const { minutes, seed: seedText = "", secure = false, quiet = false, ...chosen } = flags;
  const seed = seedText === "" ? chooseSeed("random") : parseInteger("--seed", seedText, 0, 2 ** 32 - 1);
  const [first, second] = Object.keys(chosen);
  if (second !== undefined) throw new UsageError(`--${first} cannot be combined with --${second}`);
  const { orders, "deleted-keys": keys, "disk-images": hasImages, ...roles } = chosen;
  if (secure && orders === undefined) throw new UsageError("--secure requires --orders");
  let what: RunKind = { kind: "chaos", minutes: Number(minutes ?? 5), ...roles };
  if (!Number.isFinite(what.minutes) || what.minutes <= 0) {
    throw new UsageError(`--minutes must be a positive number, got ${JSON.stringify(minutes)}`);
  }
  if (hasImages) what = { kind: "disk-images" };
  if (keys !== undefined) what = { kind: "deleted-keys", keys: parseInteger("--deleted-keys", keys, 1) };
  if (orders !== undefined) what = { kind: "orders", orders: parseInteger("--orders", orders, 1), isSecure: secure };
  if (minutes !== undefined && what.kind !== "chaos") throw new UsageError(`--${first} does not take --minutes`);
  return { what, seed, quiet };
}
