import { decodeEnvelope } from "@quorate/replica/internal";
import { type Ballot, formatBallot, sameBallot, zeroBallot } from "@quorate/synod";
import { firstProblem } from "../collections.ts";
import { type ClusterObserver, configurationKey } from "./cluster-observer.ts";
import type { Invariant } from "./invariant.ts";
import { compareRevisions } from "./revisions-increase.ts";

/** What the observer knows of one key at a single point in time. */
interface Known {
  /** The highest ballot that is certainly chosen, and the highest that may be. */
  readonly least: Ballot;
  readonly most: Ballot;
}

type Instant = ReadonlyMap<string, Known>;

/** The revision of a value, and whether it is a tombstone. */
interface Written {
  readonly revision: string;
  readonly isDeleted: boolean;
}

const nothingChosen: Known = { least: zeroBallot, most: zeroBallot };

/**
 * L1 to L8: a snapshot shows what was chosen at a single point in time between its call and its first entry. Clients' histories
 * show a violation only if other clients happen to observe the order of the writes.
 */
export function listsAreInstants(): Invariant {
  const written = new Map<string, Written>();
  const waiting = new Set<Instant[]>();
  const explain = (key: string, revision: string | undefined, { least, most }: Known): string | undefined => {
    const chosen = written.get(`${formatBallot(least)} ${key}`);
    if (revision === undefined)
      return chosen?.isDeleted === false && sameBallot(least, most) ? `${key} existed` : undefined;
    if (compareRevisions(revision, `${formatBallot(most)}.Infinity`) > 0) return `${revision} of ${key} was not chosen`;
    const isOverwritten = chosen !== undefined && compareRevisions(chosen.revision, revision) > 0;
    return isOverwritten ? `${revision} of ${key} was overwritten` : undefined;
  };
  return {
    name: "a snapshot shows the chosen state at a single point in time",
    rule: "L1 to L8",
    onDurable({ writes }, observer) {
      for (const [key, , register] of writes) {
        if (key === configurationKey || register?.value === undefined) continue;
        written.getOrInsertComputed(`${formatBallot(register.accepted)} ${key}`, () =>
          describe(register.value as Uint8Array),
        );
      }
      if (waiting.size === 0) return undefined;
      const instant = instantOf(observer);
      for (const instants of waiting) instants.push(instant);
      return undefined;
    },
    onSnapshotCalled(observer) {
      const instants = [instantOf(observer)];
      waiting.add(instants);
      return {
        onTaken: () => void (waiting.delete(instants) && instants.push(instantOf(observer))),
        check(revisions, covers) {
          const findProblem = (instant: Instant) =>
            firstProblem([...instant.keys(), ...revisions.keys()].filter(covers), (key) =>
              explain(key, revisions.get(key), instant.get(key) ?? nothingChosen),
            );
          const problems = new Set(instants.map(findProblem));
          return problems.has(undefined)
            ? undefined
            : `at each point in time, one of these held: ${[...problems].join("; ")}`;
        },
      };
    },
  };
}

function describe(value: Uint8Array): Written {
  const { ballot, index, payload } = decodeEnvelope(value);
  return { revision: `${formatBallot(ballot)}.${index}`, isDeleted: payload === undefined };
}

function instantOf(observer: ClusterObserver): Instant {
  const keys = new Set([...observer.chosen.keys(), ...observer.ambiguousKeys]);
  keys.delete(configurationKey);
  return new Map(
    keys.values().map((key) => {
      const least = observer.chosen.get(key) ?? zeroBallot;
      return [key, { least, most: observer.possiblyChosen(key) ?? least }];
    }),
  );
}
