import type { Configuration } from "@quorate/membership";
import { isReserved, decodeEnvelope } from "@quorate/replica/internal";
import { type Ballot, type ProposerId, formatBallot, isZeroBallot } from "@quorate/synod";
import { firstProblem } from "../collections.ts";
import { textOf } from "../text.ts";
import type { ClusterObserver } from "./cluster-observer.ts";
import type { Invariant } from "./invariant.ts";

/** The lowest format level at which a node writes. It is repeated here so that a wrong level is detected. */
const servedLevel = 7;

/** The process that wrote the registers of a disk image, and the transaction that it left unfinished. */
export const imageProposer = "image" as ProposerId;
export const imageTransaction = "image-transaction";

/** The write that the commit record of that transaction has yet to apply. */
export const imageUpdate = { key: "account-b", content: "5" } as const;

/** Whether a configuration has a format level that its cluster must raise (R26). */
export function isBelowServedLevel(configuration: Configuration | undefined): boolean {
  return configuration !== undefined && (configuration.level ?? 1) < servedLevel;
}

/**
 * R26: below level 7, no store gets new content, a transaction record, a ceiling or a backup snapshot. Reads, repair and
 * membership changes continue, so a stored value may be accepted again, and a stored lock may be resolved.
 */
export function writesWaitForLevel(): Invariant {
  return {
    name: "nothing new is written below format level 7",
    rule: "R26",
    onDurable: ({ store: { node, configuration, records, ceiling }, writes }, observer) => {
      const written = firstProblem(writes, ([key, , after]) =>
        after?.value === undefined ? undefined : findNewContent(key, after.accepted, after.value, observer),
      );
      if (written !== undefined) return `${node} accepted ${written}`;
      if (!isBelowServedLevel(configuration)) return undefined;
      if (records.size > 0) return `${node} stores a transaction record`;
      if (!isZeroBallot(ceiling)) return `${node} stores a ceiling`;
      const hasSnapshot = configuration?.kind === "stable" && configuration.cut !== undefined;
      return hasSnapshot ? `${node} adopted a backup snapshot` : undefined;
    },
  };
}

function findNewContent(
  key: string,
  accepted: Ballot,
  value: Uint8Array,
  { links }: ClusterObserver,
): string | undefined {
  if (isReserved(key) || !isBelowServedLevel(links.get(accepted.epoch)?.configuration)) return undefined;
  const { ballot, version, payload, transactionState } = decodeEnvelope(value);
  const transaction = (transactionState?.lock ?? transactionState?.commitRecord)?.transaction ?? imageTransaction;
  if (transaction !== imageTransaction) return `a lock or commit record of ${transaction} on ${key}`;
  const isUpdate = key === imageUpdate.key && version === 1 && payload && textOf(payload) === imageUpdate.content;
  const isOld = isZeroBallot(ballot) || ballot.proposer === imageProposer || isUpdate === true;
  return isOld ? undefined : `the write ${formatBallot(ballot)} of ${key}`;
}
