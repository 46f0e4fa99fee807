import { type Configuration, type ConfigurationEntry, type Member, supports } from "@quorate/membership";
import { type Quorum, type StoreId, isQuorum, quorumOf } from "@quorate/synod";

// The invariants derive roles here and not from @quorate/membership, so that a bug there cannot also disable its check.

/** Returns the store ids of the voters in a member list. */
export function voterStores(members: readonly Member[]): readonly StoreId[] {
  return members.flatMap(({ store, role }) => (role === undefined ? [store] : []));
}

/** Returns the member list of a stable configuration, or both lists of a joint one. */
export function memberListsOf(configuration: Configuration): readonly (readonly Member[])[] {
  return configuration.kind === "stable" ? [configuration.members] : [configuration.old, configuration.new];
}

/** Returns the quorum that chooses a value of a data register (W1). */
export function expectedDataQuorum(configuration: Configuration): Quorum {
  return quorumOf(...memberListsOf(configuration).map(voterStores));
}

/**
 * Whether the votes of these stores choose a data value of an epoch. Once a joint configuration has ended, a quorum of
 * its successor is enough, because every round of the joint epoch needed the promises of such a quorum (R43).
 */
export function choosesData(
  links: ReadonlyMap<number, ConfigurationEntry>,
  epoch: number,
  stores: readonly StoreId[],
): boolean {
  const own = links.get(epoch)?.configuration;
  const successor = own?.kind === "joint" && supports(own, "trustedBallots") ? links.get(epoch + 1) : undefined;
  return own !== undefined && isQuorum(expectedDataQuorum(successor?.configuration ?? own), stores);
}

/** Returns the quorum that chooses the next configuration (W2, R10). */
export function expectedRegisterQuorum(configuration: Configuration): Quorum {
  const deciders = configuration.kind === "stable" ? configuration.members : configuration.old;
  return quorumOf(deciders.map(({ store }) => store));
}

/** Returns the remaining voter of a stable configuration in which the other voter is suspended. */
export function survivorOf(configuration: Configuration): StoreId | undefined {
  if (configuration.kind !== "stable" || !configuration.members.some(({ role }) => role === "suspended")) {
    return undefined;
  }
  return voterStores(configuration.members)[0];
}
