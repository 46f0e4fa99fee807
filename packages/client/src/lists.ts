import type { AnyMachine, Json, StateOf } from "@quorate/machine";
import type { ListPart, SessionOperation } from "@quorate/protos/contract";
import { QuorateError } from "./error.ts";
import {
  invalidArgument,
  requireBooleans,
  requireOptions,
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
   * By default, all entries show one point in time, and the list rejects with `RANGE_CHANGED` if its node is lost after
   * the first entry. With `false`, each entry was current at some moment, and the list continues on another node. An
   * explicit `true` cannot be combined with `after` or `limit`.
   */
  readonly snapshot?: boolean | undefined;
  /** Called about once per second until the snapshot is taken, with the number of keys that the node has compared. */
  readonly onProgress?: ((compared: number) => void) | undefined;
  /** Returns the remaining TTL of each key in {@link ListedEntry.ttlMs}. Only `list` of keys accepts it. */
  readonly withTtl?: boolean | undefined;
}

/** A listed key and its value. */
export interface ListedEntry extends Entry {
  readonly key: string;
  /** With `withTtl`: the milliseconds until the key's TTL or lease expires, or 1 if it has since the snapshot. Absent if the key has neither. */
  readonly ttlMs?: number;
}

/** A state machine instance with its stored state. */
export interface ListedState<State> {
  readonly id: string;
  readonly state: State;
  readonly revision: string;
  readonly version: number;
}

const pageOptionNames = { prefix: true, after: true, limit: true, reverse: true, snapshot: true, onProgress: true };

/** The maximum number of attempts to get the first entry of a snapshot. */
const snapshotAttemptsMax = 5;

/** The end of a cursor for whose list a node keeps a snapshot. */
const openCursorPattern = /~\d+\.[^~]+~[\da-f]{8}$/;

/** How long leaving a list may take. */
const releaseTimeoutMs = 1_000;

/** Lists keys, fetching each page on demand. */
export async function* listEntries(operator: Operator, options: ListOptions = {}): AsyncGenerator<ListedEntry, void> {
  requireOptions(options, { ...pageOptionNames, withTtl: true });
  const { withTtl = false, ...paging } = options;
  requireBooleans({ withTtl });
  const pages = iteratePages(paging, (page, call) => fetchKeysPage(operator, { ...page, withTtl }, false, call));
  for await (const entries of pages) {
    const receivedAtMs = operator.platform.now();
    for (const { key, value, revision, version, ttlMs } of entries) {
      // Copy the value: a view would keep the whole received frame in memory. Each copy has its own ArrayBuffer, so
      // callers can wrap it in a typed array or transfer it to a worker.
      const entry = { key, value: new Uint8Array(value), revision, version };
      // The caller may have spent a long time on the earlier entries of the page.
      yield ttlMs
        ? { ...entry, ttlMs: Math.max(1, ttlMs - Math.floor(operator.platform.now() - receivedAtMs)) }
        : entry;
    }
  }
}

/** Lists keys without their values. */
export async function* listKeys(operator: Operator, options: ListOptions = {}): AsyncGenerator<string, void> {
  for await (const entries of iteratePages(options, (page, call) => fetchKeysPage(operator, page, true, call))) {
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
  const pages = iteratePages(options, async (page, call) => {
    const operation = { kind: "listStates", machine: name, ...page } as const;
    const { states, ...rest } = await operator.operate("list", "read", operation, call);
    return { ...rest, entries: states };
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
  readonly compared?: number | undefined;
}

/**
 * Fetches the pages of a listing on demand. Yields whole pages, because passing each entry through two generators would
 * cost more than the node spends on it.
 */
async function* iteratePages<Listed>(
  options: ListOptions,
  fetchPage: (page: ListPart, call: CallOptions) => Promise<Page<Listed>>,
): AsyncGenerator<readonly Listed[], void> {
  const first = firstPageOf(options);
  const { limit = Number.POSITIVE_INFINITY, onProgress } = options;
  let [after, left, attempts] = [first.after, limit, 1];
  let hasYielded = false;
  /** The last cursor that names a snapshot on a node. */
  let open: string | undefined;
  let releasing: Promise<unknown> | undefined;
  const release = (): void => {
    if (open === undefined) return;
    // A node that ignores `release` returns a page, which the limit keeps small.
    const page = { ...first, after: open, limit: 1, release: true };
    open = undefined;
    // If this fails, the snapshot expires.
    releasing = fetchPage(page, { ...options, signal: undefined, timeoutMs: releaseTimeoutMs }).catch(() => undefined);
  };
  let hasLastFetchSucceeded = false;
  try {
    while (left > 0) {
      hasLastFetchSucceeded = false;
      const page = { ...first, after, limit: left < pageMax ? left : 0 };
      const fetched = await fetchPage(page, options).catch((error: unknown) => {
        // Entries that have been yielded cannot be taken back.
        const isLost = error instanceof QuorateError && error.reason === "RANGE_CHANGED";
        if (isLost) open = undefined;
        if (!isLost || hasYielded || attempts++ === snapshotAttemptsMax) throw error;
      });
      after = fetched?.next ?? first.after;
      if (fetched === undefined) continue;
      const { entries, next, compared } = fetched;
      if (openCursorPattern.test(next)) open = next;
      else release();
      if (compared) onProgress?.(compared);
      hasYielded ||= entries.length > 0;
      hasLastFetchSucceeded = true;
      yield entries;
      if (next === "") return;
      left -= entries.length;
    }
  } finally {
    release();
    // The caller may close the client next, which would leave the snapshot to slow writes. An error is not delayed.
    if (hasLastFetchSucceeded && options.signal?.aborted !== true) await releasing;
  }
}

function firstPageOf(options: ListOptions): ListPart {
  requireOptions<Omit<ListOptions, "withTtl">>(options, pageOptionNames);
  const { prefix = "", after = "", limit, reverse = false, snapshot = false, onProgress } = options;
  requireBooleans({ reverse, snapshot });
  for (const [name, text] of Object.entries({ prefix, after })) if (text !== "") requireText(name, text);
  if (limit !== undefined) requireLimit(limit);
  if (onProgress !== undefined && typeof onProgress !== "function")
    throw invalidArgument(`onProgress must be a function, got ${typeName(onProgress)}`);
  if (snapshot && (after !== "" || limit !== undefined))
    throw invalidArgument("`snapshot` cannot be combined with `after` or `limit`");
  const page = { ...defaultListPart, prefix, after, reverse, snapshot };
  return options.snapshot === false ? { ...page, noSnapshot: true } : page;
}
