import type { ListedKey, Txn, TxnStep } from "@quorate/protos/codecs";
import type { ListedEntry } from "@quorate/replica";
import type { StoreId } from "@quorate/synod";
import { keyBytesMax } from "../base/context.ts";
import { ServiceError, invalidArgument } from "../base/error.ts";
import { checkText } from "../kv/kv.ts";
import { type Page, type PageQuery, keyPrefix, pageBytesMax, toListedKey, withPageMemory } from "../kv/list.ts";
import type { TxnContext } from "./context.ts";

/** The maximum number of keys in one atomic read. */
const keysMax = 128;

/** Reads the given keys atomically (R21), at their owner if they are contended. Keys that do not exist are omitted. */
export async function readKeys(
  node: TxnContext,
  { keys, keysOnly, ...others }: PageQuery & { readonly keys: readonly string[]; readonly keysOnly: boolean },
  deadline: number,
): Promise<Page<ListedKey>> {
  const { prefix, after, limit, reverse, mark } = others;
  if (prefix !== "" || after !== "" || limit !== 0 || reverse || mark !== "") {
    throw invalidArgument("keys", "`keys` cannot be combined with `prefix`, `after`, `limit`, `reverse` or `mark`");
  }
  for (const key of keys) checkText("key", key, keyBytesMax);
  const uniqueKeys = [...new Set(keys)];
  if (uniqueKeys.length > keysMax)
    throw invalidArgument("keys", `at most ${keysMax} keys can be read at once, got ${uniqueKeys.length}`);
  const registers = uniqueKeys.map((key) => keyPrefix + key);
  const runHere = (shouldYield?: () => boolean) =>
    node.replica().readTogether(registers, pageBytesMax, deadline, shouldYield);
  const forward = (coordinator: StoreId) => forwardRead(node, coordinator, registers, deadline);
  const operation = { registers, mayWrite: false, followsOwner: false, runHere, forward };
  const entries = await withPageMemory(node, deadline, () => node.router.route(node, operation, deadline));
  return { entries: entries.map((entry) => toListedKey(entry, keysOnly)), next: undefined };
}

/** Resolves with undefined if this node must read the keys. The coordinator returns far less than a full page. */
async function forwardRead(
  node: TxnContext,
  coordinator: StoreId,
  registers: readonly string[],
  deadline: number,
): Promise<readonly ListedEntry[] | undefined> {
  const success = registers.map((register): TxnStep => ({ kind: "get", key: register.slice(keyPrefix.length) }));
  const txn: Txn<TxnStep> = { kind: "txn", compare: [], success, failure: [], preview: false };
  const request = { txn, header: { machines: [] }, registers, mayWrite: false };
  const result = await node.router.send(node, coordinator, request, deadline).catch((error: unknown) => {
    // The error states the limit of a transaction, not that of this read.
    if (error instanceof ServiceError && error.reason === "VALUE_TOO_LARGE") return undefined;
    throw error;
  });
  return result?.results.flatMap((found, at) => {
    if (found?.kind !== "get" || found.value === undefined) return [];
    const { value: payload, revision, version } = found;
    return [{ key: registers[at] as string, current: { payload, revision, version } }];
  });
}
