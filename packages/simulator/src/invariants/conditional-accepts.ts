import type { ConditionalAcceptBody, Frame } from "@quorate/replica";
import { type Ballot, type Condition, type StoreId, compareBallots, formatBallot, zeroBallot } from "@quorate/synod";
import { firstProblem } from "../collections.ts";
import type { ClusterObserver } from "./cluster-observer.ts";
import type { Invariant } from "./invariant.ts";
import { expectedDataQuorum } from "./layout.ts";
import { type ProposedValue, newValueOf, proposedValuesOf } from "./proposed-values.ts";

/** One key of a conditional accept. */
interface ConditionalValue {
  readonly proposer: StoreId;
  readonly condition: Condition;
  /** Whether another store has accepted it, which makes it an ordinary proposal. */
  isOrdinary: boolean;
}

const nameOf = ({ key, ballot }: Pick<ProposedValue, "key" | "ballot">) => `${formatBallot(ballot)} of ${key}`;

/**
 * R50: a conditional accept is sent only if its sender's promise and one more form a quorum. The first store to accept
 * it is another one, and has no value that the sender has missed.
 */
export function conditionalAcceptsCompleteTheirPrepare(): Invariant {
  const values = new Map<string, ConditionalValue>();
  const register = (body: ConditionalAcceptBody, proposer: StoreId): void => {
    proposedValuesOf(body).forEach((proposed, at) => {
      const condition = body.conditions[at];
      if (condition !== undefined && !values.has(nameOf(proposed)))
        values.set(nameOf(proposed), { proposer, condition, isOrdinary: false });
    });
  };
  return {
    name: "a conditional accept completes its prepare phase",
    rule: "R50",
    onSent: (frame, observer) =>
      firstProblem(frame.messages, (message) => {
        const { body } = message;
        if (body.kind === "acceptIf") {
          register(body, frame.from.store);
          return checkSender(body, frame, observer);
        }
        if (values.size === 0) return undefined;
        // A disk does not show a vote that was overwritten within its batch.
        const isVote = message.kind === "answer" && body.kind === "accepted";
        const request = isVote ? observer.questionOf(message.process, message.attempt) : body;
        return firstProblem(request === undefined ? [] : proposedValuesOf(request), (proposed) => {
          const value = values.get(nameOf(proposed));
          if (value === undefined || value.isOrdinary) return undefined;
          value.isOrdinary = isVote;
          return isVote ? undefined : `${frame.from.node} sends ${nameOf(proposed)} without its condition`;
        });
      }),
    onDurable: ({ store, writes }) =>
      firstProblem(values.size === 0 ? [] : writes, (write) => {
        const accepted = newValueOf(write);
        const value = accepted && values.get(nameOf(accepted));
        if (accepted === undefined || value === undefined || value.isOrdinary) return undefined;
        value.isOrdinary = true;
        if (store.id === value.proposer)
          return `${store.node} accepts its own ${nameOf(accepted)} before another store`;
        const replaced = write[1]?.accepted ?? zeroBallot;
        // The same batch may have collected the replaced value first.
        const isMissed = isAbove(replaced, value.condition.base) && isAbove(replaced, store.floor);
        return isMissed
          ? `${store.node} replaces ${formatBallot(replaced)} with ${nameOf(accepted)}, which is built on an older value`
          : undefined;
      }),
  };
}

function checkSender(
  body: ConditionalAcceptBody,
  { from, epoch }: Frame,
  { links, stores }: ClusterObserver,
): string | undefined {
  const configuration = links.get(epoch)?.configuration;
  const [voters = []] = configuration?.kind === "stable" ? expectedDataQuorum(configuration).groups : [];
  if (!voters.includes(from.store) || voters.length > 3)
    return `${from.node} sends a conditional accept in epoch ${epoch}, where it forms no quorum with one other store`;
  return firstProblem(proposedValuesOf(body).entries(), ([at, proposed]) => {
    // The promise for an absent key may be in memory (M13).
    const promised = stores.get(from.store)?.image.registers.get(proposed.key)?.promised ?? proposed.ballot;
    const isMissing = body.conditions[at] !== undefined && isAbove(proposed.ballot, promised);
    return isMissing ? `${from.node} sends ${nameOf(proposed)} before its own store has promised it` : undefined;
  });
}

function isAbove(a: Ballot, b: Ballot): boolean {
  return compareBallots(a, b) > 0;
}
