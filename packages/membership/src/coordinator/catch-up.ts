import type { EventOf, Effect, Page } from "../change.ts";
import { type ChangeState, type InJoint, type JointTask, beginCommitting, addProgress } from "./change-state.ts";
import { type Joint, type Member, findMember } from "../configuration.ts";
import { compareByCodePoint, isAscending, isAtOrBelowBound } from "../keys.ts";
import { isScanComplete, scanSources } from "../trusted-ballots.ts";

/** The maximum number of keys in one `copy` effect. */
export const copyKeysMax = 256;

type Listing = JointTask & { readonly kind: "list" };
type Copying = JointTask & { readonly kind: "identity-rounds" };

/** Starts bringing the new members up to date by rewriting every key in a Paxos round, from the first key (R9). */
export function beginCatchUp(stage: InJoint): InJoint {
  return { ...stage, keysDone: 0, task: startListing(undefined) };
}

/** Handles a page or a copied key. Events for other ranges and stores are ignored (R5). */
export function stepCatchUp(stage: InJoint, event: EventOf<"paged" | "copied">): InJoint {
  const { task } = stage;
  if (event.kind === "paged") {
    if (task.kind !== "list" || event.after !== task.cursor || task.pages.has(event.store)) return stage;
    if (!scanSources(stage.link.configuration).includes(event.store)) return stage;
    if (!isValidPage(event.page, task.cursor)) return stage;
    const keysTotal = Math.max(stage.keysTotal, event.page.total);
    return { ...stage, keysTotal, task: { ...task, pages: new Map(task.pages).set(event.store, event.page) } };
  }
  if (task.kind !== "identity-rounds" || !task.copying.has(event.key)) return stage;
  const copying = new Set(task.copying);
  copying.delete(event.key);
  return { ...stage, task: { ...task, copying } };
}

/** Advances once enough stores have returned their pages (R5, R43), or every key of a batch has been copied. */
export function advanceCatchUp(state: ChangeState, stage: InJoint): InJoint {
  const { task } = stage;
  if (task.kind === "list") {
    const listed = isScanComplete(stage.link.configuration, [...task.pages.keys()]);
    return listed ? { ...stage, task: mergeKeyPages(task) } : stage;
  }
  if (task.kind !== "identity-rounds" || task.copying.size > 0) return stage;
  return { ...addProgress(stage, task.batch, 0), task: taskAfterBatch(state, task) };
}

/** Returns the page requests to the old voters, or the Paxos rounds that rewrite the listed keys. */
export function catchUpEffects(
  configuration: Joint,
  task: Listing | Copying,
  holders: readonly Member[],
): readonly Effect[] {
  const { epoch } = configuration;
  if (task.kind === "identity-rounds") return [{ kind: "copy", epoch, keys: [...task.copying], holders }];
  return scanSources(configuration).flatMap((store): Effect[] => {
    // A member whose address is changing is already at its new address.
    const member = findMember(configuration, store);
    return member === undefined || task.pages.has(store) ? [] : [{ kind: "list", epoch, member, after: task.cursor }];
  });
}

/**
 * Merges the pages of a majority of the old set, up to the lowest end of any page. The keys beyond it are not covered
 * by a majority (R5).
 */
function mergeKeyPages({ cursor, pages }: Listing): JointTask {
  const ends = [...pages.values()].flatMap(({ keys, last }) => (last ? [] : keys.slice(-1)));
  const bound = ends.toSorted(compareByCodePoint)[0];
  const listedKeys = new Set([...pages.values()].flatMap(({ keys }) => keys));
  const keys = [...listedKeys].filter((key) => isAtOrBelowBound(key, bound));
  return startNextBatch({
    kind: "identity-rounds",
    cursor,
    bound,
    waiting: keys.toSorted(compareByCodePoint),
    copying: new Set(),
    batch: 0,
  });
}

function taskAfterBatch(state: ChangeState, task: Copying): JointTask {
  if (task.waiting.length > 0) return startNextBatch(task);
  return task.bound === undefined ? beginCommitting(state) : startListing(task.bound);
}

function startNextBatch(task: Copying): Copying {
  const copying = new Set(task.waiting.slice(0, copyKeysMax));
  return { ...task, waiting: task.waiting.slice(copyKeysMax), copying, batch: copying.size };
}

function startListing(cursor: string | undefined): Listing {
  return { kind: "list", cursor, pages: new Map() };
}

/** Validates a page: its keys must be sorted and above the cursor, and only the last page may be empty. */
function isValidPage({ keys, last, total }: Page, cursor: string | undefined): boolean {
  if (!Number.isSafeInteger(total) || total < 0) return false;
  return (last || keys.length > 0) && isAscending(keys, cursor);
}
