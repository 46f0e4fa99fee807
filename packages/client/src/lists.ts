import type { AnyMachine, Json, StateOf } from "@quorate/machine";
import type { ListPart, SessionOperation } from "@quorate/protos/contract";
import { QuorateError } from "./error.ts";
import { significant } from "./input/options.ts";
import {
  describeValue,
  invalidArgument,
  requireBooleans,
  requireOptions,
  requireOptionsWith,
  requireText,
  typeName,
  requireLimit,
} from "./input/validate.ts";
import { decodeJson } from "./input/json.ts";
import type { Entry } from "./kv.ts";
import { pageMax } from "./limits.ts";
import type { ResponseTo, CallOptions, Operator } from "./operations/runner.ts";

/** Options for a listing. `timeoutMs` applies to each page, not to the whole listing. */
export interface ListOptions extends CallOptions {
  /** Lists only keys or instance IDs with this prefix. */
  readonly prefix?: string | undefined;
  /** Lists only keys or instance IDs after this one. */
  readonly after?: string | undefined;
  /** The maximum number of entries. Default: no limit. */
  readonly limit?: number | undefined;
  /** Lists in descending order. `after` then refers to that order. */
  readonly reverse?: boolean | undefined;
  /**
   * Lists a consistent snapshot. The client buffers all entries in memory, and restarts the listing if any of them
   * changes meanwhile. After five attempts it rejects with `RANGE_CHANGED`. Cannot be combined with `after` or `limit`.
   */
  readonly snapshot?: boolean | undefined;
  /** Returns the remaining TTL of each key in {@link ListedEntry.ttlMs}. Only `list` of keys accepts it. */
  readonly withTtl?: boolean | undefined;
}

/** A listed key, with a value that it had at some time during the listing. */
export interface ListedEntry extends Entry {
  readonly key: string;
  /** With `withTtl`: the milliseconds until the key's TTL or lease expires. Absent if the key has neither. */
  readonly ttlMs?: number;
}

/** A state machine instance with its stored state. */
export interface ListedState<State> {
  readonly id: string;
  readonly state: State;
  readonly revision: string;
  readonly version: number;
}

const pageOptions = ["prefix", "after", "limit", "reverse", "snapshot"];

/** The maximum number of attempts to read a multi-page snapshot. */
const snapshotAttemptsMax = 5;

/** Lists keys, fetching each page on demand. */
export async function* listEntries(operator: Operator, options: ListOptions = {}): AsyncGenerator<ListedEntry, void> {
  requireOptionsWith(significant.selection, options, ...pageOptions, "withTtl");
  const { withTtl = false, ...paging } = options;
  requireBooleans({ withTtl });
  const pages = iteratePages(paging, (page) => fetchKeysPage(operator, { ...page, withTtl }, false, options));
  for await (const entries of pages) {
    for (const { key, value, revision, version, ttlMs } of entries) {
      // Copy the value: a view would keep the whole received frame in memory. Each copy has its own ArrayBuffer, so
      // callers can wrap it in a typed array or transfer it to a worker.
      const entry = { key, value: new Uint8Array(value), revision, version };
      yield ttlMs === undefined || ttlMs === 0 ? entry : { ...entry, ttlMs };
    }
  }
}

/** Lists keys without their values. */
export async function* listKeys(operator: Operator, options: ListOptions = {}): AsyncGenerator<string, void> {
  for await (const entries of iteratePages(options, (page) => fetchKeysPage(operator, page, true, options))) {
    for (const { key } of entries) yield key;
  }
}

function fetchKeysPage(
  operator: Operator,
  page: ListPart & Pick<ListOptions, "withTtl">,
  keysOnly: boolean,
  options: CallOptions,
): Promise<KeysPage> {
  return operator.operate("list", "read", { kind: "list", ...page, keysOnly, keys: [] }, options);
}

/** Reads several keys atomically. */
export async function readKeysAtomically(
  operator: Operator,
  keys: readonly string[],
  options: CallOptions = {},
): Promise<readonly (Entry | undefined)[]> {
  requireOptions(options);
  if (!Array.isArray(keys)) throw invalidArgument(`\`keys\` must be an array of strings, got ${typeName(keys)}`);
  for (const key of keys) requireText("key", key);
  if (keys.length === 0) return [];
  const operation = { kind: "list", ...defaultListPart, keysOnly: false, keys } as const;
  const { entries } = await operator.operate("snapshot", "read", operation, options);
  const found = new Map(
    entries.map(({ key, value, revision, version }) => [key, { value: new Uint8Array(value), revision, version }]),
  );
  return keys.map((key) => found.get(key));
}

/** Lists the instances of a machine. */
export async function* listStates<Machine extends AnyMachine>(
  operator: Operator,
  machine: Machine | string,
  options: ListOptions = {},
): AsyncGenerator<ListedState<StateOf<Machine> | Json>, void> {
  const name = requireText("machine name", typeof machine === "string" ? machine : machine.name);
  const pages = iteratePages(options, async (page) => {
    const operation = { kind: "listStates", machine: name, ...page } as const;
    const { states, next, mark } = await operator.operate("list", "read", operation, options);
    return { entries: states, next, mark };
  });
  for await (const states of pages) {
    for (const { id, stateJson, revision, version } of states) {
      yield { id, state: decodeJson(stateJson, "not-applied") as Json, revision, version };
    }
  }
}

type KeysPage = ResponseTo<Extract<SessionOperation, { readonly kind: "list" }>>;

const defaultListPart: ListPart = { prefix: "", after: "", limit: 0, reverse: false, snapshot: false, mark: "" };

interface Page<Listed> {
  readonly entries: readonly Listed[];
  /** Empty on the last page. */
  readonly next: string;
  readonly mark: string;
}

/**
 * Fetches the pages of a listing on demand. Yields whole pages, because passing each entry through two generators would
 * cost more than the node spends on it.
 */
async function* iteratePages<Listed>(
  options: ListOptions,
  fetchPage: (page: ListPart) => Promise<Page<Listed>>,
): AsyncGenerator<readonly Listed[], void> {
  requireOptionsWith(significant.selection, options, ...pageOptions);
  const { prefix = "", after = "", limit = Number.POSITIVE_INFINITY, reverse = false, snapshot = false } = options;
  for (const [name, flag] of Object.entries({ reverse, snapshot })) {
    if (typeof flag !== "boolean") throw invalidArgument(`${name} must be true or false, got ${describeValue(flag)}`);
  }
  for (const [name, text] of Object.entries({ prefix, after })) if (text !== "") requireText(name, text);
  requireLimit(limit);
  if (snapshot) {
    if (after !== "" || options.limit !== undefined)
      throw invalidArgument("`snapshot` cannot be combined with `after` or `limit`");
    return yield await readSnapshotPages(fetchPage, { ...defaultListPart, prefix, reverse, snapshot });
  }
  let left = limit;
  let cursor = after;
  while (left > 0) {
    const part = { ...defaultListPart, prefix, reverse, after: cursor, limit: left < pageMax ? left : 0 };
    const { entries, next } = await fetchPage(part);
    yield entries;
    if (next === "") return;
    left -= entries.length;
    cursor = next;
  }
}

/** Reads all pages of a snapshot, which is valid only once its last page has arrived. */
async function readSnapshotPages<Listed>(
  fetchPage: (page: ListPart) => Promise<Page<Listed>>,
  first: ListPart,
): Promise<Listed[]> {
  for (let tries = 1; ; tries++) {
    const all: Listed[] = [];
    try {
      for (let page = first; ;) {
        const { entries, next, mark } = await fetchPage(page);
        for (const entry of entries) all.push(entry);
        if (next === "") return all;
        page = { ...first, after: next, mark };
      }
    } catch (error) {
      if (!(error instanceof QuorateError) || error.reason !== "RANGE_CHANGED" || tries === snapshotAttemptsMax)
        throw error;
    }
  }
}
