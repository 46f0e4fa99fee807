import type { HistoryOptions, TransitionWork } from "@quorate/machine";
import type { Current } from "@quorate/replica";
import { clusterSupports } from "../../base/features.ts";
import { computeDelta } from "../history/delta.ts";
import { type NewEntry, appendEntry, withoutStates } from "../history/format.ts";
import { erasesSecret, redactJson } from "../history/redact.ts";
import { summarizeWork } from "../history/work.ts";
import { finalResultOf } from "./final-result.ts";
import type { TransitionHost } from "./hosted-machine.ts";
import type { MachineFacts, Step } from "./job.ts";
import { historyOf, withHistory } from "./tag-text.ts";
import { isStateless, parseMachineVersion } from "./tag.ts";

// Adds a history entry to the write of an instance (R40). It runs after all checks, and cannot reject the write.

type Stored = Pick<Current, "payload" | "tag">;

/** A change of an instance. A repair is described as a step without input. */
interface RecordedChange {
  readonly machine: Pick<MachineFacts, "fingerprint" | "history">;
  readonly host: TransitionHost | undefined;
  readonly step: Step;
}

const workItemsMax = 16;
const defaults: HistoryOptions = {};

/** The options with which a machine's history is recorded; undefined if it is not. */
export function historyOptionsOf(
  machine: Pick<MachineFacts, "history">,
  host: TransitionHost | undefined,
): HistoryOptions | undefined {
  const history = machine.history ?? host?.recordsHistory;
  if (!history || host === undefined || !clusterSupports(host, "instanceHistory")) return undefined;
  return history === true ? defaults : history;
}

/**
 * Returns the tag of `next` with the history of `current` and an entry for the change. If the change is not recorded,
 * the history is dropped, because it would no longer lead to the state.
 */
export function tagWithHistory(
  current: Stored | undefined,
  next: Stored,
  { machine, host, step }: RecordedChange,
  started: TransitionWork = {},
): string | undefined {
  const options = historyOptionsOf(machine, host);
  const after = options && storedStateOf(next);
  if (options === undefined || after === undefined) return withHistory(next.tag, undefined);
  const before = storedStateOf(current);
  const [transition, given, now, seed, by, effect, , alarm, , caller] = step;
  const [input, meta] = [redactJson(given ?? undefined, options), redactJson(effect?.meta, options)];
  const work = summarizeWork(started);
  const forgets = before !== undefined && erasesSecret(before.state, after.state, options);
  const entry: NewEntry = {
    atMs: now ?? 0,
    seed: seed ?? 0,
    transition,
    version: after.version,
    fingerprint: machine.fingerprint,
    input: input ?? null,
    undo: before === undefined || forgets ? null : computeDelta(after.state, before.state),
    details: {
      cause: caller?.cause,
      source: caller?.source,
      by: by ?? undefined,
      omitted: input === (given ?? undefined) && meta === effect?.meta ? undefined : "redacted",
      previousVersion: before?.version === after.version ? undefined : before?.version,
      effect: effect ? { ...effect, meta } : undefined,
      alarm: alarm ?? undefined,
      work:
        work.length === 0 ? undefined : work.slice(0, workItemsMax).map((each) => [each.kind, each.name, each.target]),
      moreWork: work.length > workItemsMax ? work.length - workItemsMax : undefined,
      isCreated: before === undefined || undefined,
      isDeleted: started.isDeleted,
    },
  };
  const history = historyOf(current?.tag);
  return withHistory(next.tag, appendEntry(forgets ? withoutStates(history) : history, entry, options));
}

/** The state or the final state in a register, as JSON, and the version of the machine that wrote it. */
export function storedStateOf(
  stored: Stored | undefined,
): { readonly state: string; readonly version: number } | undefined {
  if (stored === undefined || isStateless(stored)) return finalResultOf(stored);
  const { buffer, byteOffset, length } = stored.payload;
  return { state: Buffer.from(buffer, byteOffset, length).toString(), version: parseMachineVersion(stored.tag) };
}
