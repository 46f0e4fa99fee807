import type { Json } from "@quorate/machine";
import { QuorateError } from "../error.ts";
import { encodeInput } from "../input/json.ts";
import { significant } from "../input/options.ts";
import { invalidArgument, requireOptionsWith, typeName } from "../input/validate.ts";
import { type Life, parseExpiry } from "../leases/leases.ts";
import { type Entry, KeyValue, type Written } from "../kv.ts";
import type { CallOptions, Operator, Runner } from "../operations/runner.ts";
import { retryOnConflict } from "./retry.ts";

/** A JSON object: the default value type of `update`. */
export interface JsonObject {
  readonly [name: string]: Json;
}

const utf8 = new TextDecoder("utf-8", { fatal: true });

/**
 * Atomically updates the JSON value of a key. The function runs again if the key has changed meanwhile, even if it
 * threw.
 */
export async function update<Value>(
  runner: Runner,
  operator: Operator,
  key: string,
  act: (old: Value | undefined) => Value | Promise<Value>,
  options: CallOptions & Life = {},
): Promise<Written & { readonly value: Value }> {
  if (typeof act !== "function")
    throw invalidArgument(
      `update requires a function such as (old) => ({ … }) as its second argument, got ${typeName(act)}`,
    );
  requireOptionsWith(significant.write, options, "ttlMs", "lease", "idempotencyKey");
  parseExpiry(options);
  const { ttlMs, lease, ...call } = options;
  const kv = new KeyValue(operator);
  return await retryOnConflict({ runner, operator, name: "update" }, call, async (attempt) => {
    const entry = await attempt.runOperation((callOptions) => kv.get(key, callOptions));
    const old = entry && parseJsonValue(key, entry);
    const acted = await attempt.runCallback(() => act(old as Value | undefined));
    if (acted.status === "rejected") {
      const current = await attempt.runOperation((callOptions) => kv.get(key, callOptions));
      if (current?.revision !== entry?.revision) return { kind: "changed" };
      throw acted.reason;
    }
    const { value } = acted;
    const text = encodeInput(value);
    if (text === "")
      throw invalidArgument("the update function must return a value, got undefined; return the old value to keep it");
    const expected = entry === undefined ? ({ absent: true } as const) : { revision: entry.revision };
    try {
      const written = await attempt.runOperation((callOptions) =>
        kv.compareAndSet(key, expected, text, { ...callOptions, ttlMs, lease }),
      );
      return { kind: "done", result: { value, ...written } };
    } catch (error) {
      if (error instanceof QuorateError && conflictReasons.has(error.reason)) return { kind: "changed" };
      throw error;
    }
  });
}

const conflictReasons: ReadonlySet<string> = new Set(["REVISION_MISMATCH", "KEY_EXISTS"]);

function parseJsonValue(key: string, { value }: Entry): unknown {
  try {
    return JSON.parse(utf8.decode(value));
  } catch {
    throw invalidArgument(`cannot update key ${JSON.stringify(key)}: its current value is not valid JSON`);
  }
}
