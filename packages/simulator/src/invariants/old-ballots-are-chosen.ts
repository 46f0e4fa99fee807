import { type Configuration, supports } from "@quorate/membership";
import { type Ballot, compareBallots, formatBallot, isQuorum, sameBallot, zeroBallot } from "@quorate/synod";
import { firstProblem } from "../collections.ts";
import { type ClusterObserver, configurationKey } from "./cluster-observer.ts";
import type { Invariant } from "./invariant.ts";
import { expectedDataQuorum, survivorOf } from "./layout.ts";

/**
 * R43: neither a copy nor the removal of other members gives an unchosen ballot a quorum, if reads would trust it. A
 * failover chooses the survivor's values (W5).
 */
export function oldBallotsOnAQuorumAreChosen(): Invariant {
  return {
    name: "a ballot from before a membership change is on a quorum only if it is chosen",
    rule: "R43",
    onDurable: ({ store: { configuration, image }, writes, links }, observer) => {
      if (configuration?.kind !== "stable" || !supports(configuration, "trustedBallots")) return undefined;
      if (survivorOf(configuration) !== undefined) return undefined;
      const keys = links.length > 0 ? [...image.registers.keys()] : writes.map(([key]) => key);
      return firstProblem(keys, (key) => {
        const ballot = image.registers.get(key)?.accepted ?? zeroBallot;
        if (key === configurationKey || !passesForChosen(observer, configuration, key, ballot)) return undefined;
        if (compareBallots(ballot, observer.possiblyChosen(key) ?? zeroBallot) <= 0) return undefined;
        return `a quorum of epoch ${configuration.epoch} holds ${formatBallot(ballot)} of ${key}, which is not chosen`;
      });
    },
  };
}

function passesForChosen(
  { stores }: ClusterObserver,
  configuration: Configuration,
  key: string,
  ballot: Ballot,
): boolean {
  const { since = 0, trustedSince = 1 } = configuration;
  if (ballot.epoch < trustedSince || ballot.epoch >= since) return false;
  const holders = [...stores.values()].filter(({ image }) =>
    sameBallot(image.registers.get(key)?.accepted ?? zeroBallot, ballot),
  );
  return isQuorum(
    expectedDataQuorum(configuration),
    holders.map(({ id }) => id),
  );
}
