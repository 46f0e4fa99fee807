import { type Configuration, joinEpochOf, levelOf, membersOf, supports } from "@quorate/membership";
import { textOf } from "../text.ts";
import { type StoreView, type ClusterObserver, includesStore } from "./cluster-observer.ts";
import type { Invariant } from "./invariant.ts";

/**
 * T1, T5: in every adopted configuration, the epoch of the last membership change (`since`) and the epoch in which each
 * member joined (`joined`) match the complete history.
 */
export function lineageMatchesHistory(): Invariant {
  return {
    name: "since and joined agree with the complete history",
    rule: "T1, T5",
    onDurable: ({ links }, observer) => {
      for (const { configuration } of links) {
        if (!supports(configuration, "truncation")) continue;
        const { epoch } = configuration;
        const history = historyUntil(epoch, observer);
        const afterJoint = epochAfterLast(history, ({ kind }) => kind === "joint");
        const since = Math.min(epoch, afterJoint);
        if (configuration.since !== since) return `epoch ${epoch} has since ${configuration.since}, expected ${since}`;
        // Members from before the upgrade count as having joined in the last epoch whose format level did not support
        // truncation.
        const noted = history.findLast((each) => !supports(each, "truncation"))?.epoch ?? 1;
        for (const { node, store } of membersOf(configuration)) {
          const afterAbsence = epochAfterLast(history, (each) => !includesStore(each, store));
          const expected = Math.max(noted, afterAbsence);
          const joined = joinEpochOf(configuration, store);
          if (joined !== expected) return `epoch ${epoch} says that ${node} joined at ${joined}, expected ${expected}`;
        }
      }
      return undefined;
    },
  };
}

/**
 * T2, T3: a store is durably marked as retired if a configuration since its first adoption excluded it, whether or not
 * the store ever saw that configuration; and only if some configuration excluded it, or if it cannot prove that none did.
 */
export function retirementMatchesHistory(): Invariant {
  const firstEpochs = new WeakMap<StoreView, number>();
  return {
    name: "a store is durably retired exactly if the complete history left it out",
    rule: "T2, T3",
    onDurable: ({ store, links, before }, observer) => {
      const epoch = links.at(-1)?.configuration.epoch;
      if (epoch === undefined) return undefined;
      const firstEpoch = firstEpochs.getOrInsertComputed(store, () => epoch);
      const history = historyUntil(epoch, observer);
      const leftOut = history.findLast((each) => !includesStore(each, store.id))?.epoch ?? 0;
      if (!isStoredAsRetired(store)) {
        return leftOut < firstEpoch
          ? undefined
          : `${store.node} is not retired at epoch ${epoch}, although epoch ${leftOut} excluded it`;
      }
      if (isRetiredByRaise(store, before.epoch, observer)) return undefined;
      const hasCause =
        leftOut === epoch || history.some((each) => each.epoch < leftOut && includesStore(each, store.id));
      return hasCause ? undefined : `${store.node} is retired at epoch ${epoch}, although no configuration excluded it`;
    },
  };
}

/**
 * Whether a store at this epoch has missed a configuration without join epochs. If it skips to a later one, it cannot
 * tell that it was a member throughout (T3).
 */
export function mayRetireAfterRaise(epoch: number, { links }: ClusterObserver): boolean {
  const next = links.get(epoch + 1)?.configuration;
  return epoch > 0 && next !== undefined && !supports(next, "truncation");
}

/** Whether a member has just retired for that reason, and must be replaced. */
export function isRetiredByRaise(store: StoreView, epochBefore: number, observer: ClusterObserver): boolean {
  const { configuration, id } = store;
  if (configuration === undefined || !mayRetireAfterRaise(epochBefore, observer)) return false;
  return supports(configuration, "truncation") && includesStore(configuration, id) && isStoredAsRetired(store);
}

/**
 * T4: after every batch, the stored configuration entries are contiguous, end with the adopted one, and do not exceed
 * the retention limit.
 */
export function historiesAreBounded(retainedLinks: number): Invariant {
  return {
    name: "the stored chain is contiguous and bounded",
    rule: "T4",
    onDurable: ({ store, changesHistory }) => {
      const { configuration, node } = store;
      if (configuration === undefined || !changesHistory) return undefined;
      const epochs = storedEpochs(store);
      const first = configuration.epoch - epochs.length + 1;
      if (epochs.length === 0 || epochs.some((epoch, index) => epoch !== first + index)) {
        return `${node} stores the links [${epochs.join(", ")}] at epoch ${configuration.epoch}`;
      }
      const isBounded = !supports(configuration, "truncation") || epochs.length <= retainedLinks;
      return isBounded ? undefined : `${node} stores ${epochs.length} links, more than ${retainedLinks}`;
    },
  };
}

/**
 * T5: below the format level that allows truncation, a store deletes no configuration entry, because a lagging member
 * cannot skip it.
 */
export function noTruncationBeforeUpgrade(): Invariant {
  return {
    name: "no link is deleted below the level of truncation",
    rule: "T5",
    onDurable: ({ store, links }) => {
      const { configuration, chain, node } = store;
      if (links.length === 0 || configuration === undefined || supports(configuration, "truncation")) return undefined;
      const deleted = chain.size - storedEpochs(store).length;
      return deleted === 0 ? undefined : `${node} deleted ${deleted} links at level ${levelOf(configuration)}`;
    },
  };
}

/** Every chosen configuration up to an epoch, oldest first. */
function historyUntil(epoch: number, { links }: ClusterObserver): readonly Configuration[] {
  // A restored cluster does not start at epoch 1.
  const first = Math.min(...links.keys());
  return Array.from({ length: epoch - first + 1 }, (_, index) => links.get(first + index)?.configuration ?? []).flat();
}

function epochAfterLast(history: readonly Configuration[], matches: (each: Configuration) => boolean): number {
  const last = history.findLast(matches);
  return last === undefined ? (history[0]?.epoch ?? 1) : last.epoch + 1;
}

function storedEpochs({ image }: StoreView): readonly number[] {
  const prefix = "link/";
  return [...image.meta.keys()]
    .filter((name) => name.startsWith(prefix))
    .map((name) => Number(name.slice(prefix.length)))
    .toSorted((a, b) => a - b);
}

function isStoredAsRetired({ image }: StoreView): boolean {
  const identity = image.meta.get("identity");
  return identity !== undefined && "retired" in (JSON.parse(textOf(identity)) as object);
}
