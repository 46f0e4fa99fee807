import { type ConfigurationEntry, isValidSuccessor } from "@quorate/membership";
import { storesIn } from "@quorate/membership/internal";
import { type StoreId, compareBallots, isQuorum, quorumOf, zeroBallot } from "@quorate/synod";
import { firstProblem } from "../collections.ts";
import { type ClusterObserver, configurationKey, hasReachedEpoch } from "./cluster-observer.ts";
import type { Invariant } from "./invariant.ts";
import { expectedDataQuorum, expectedRegisterQuorum, voterStores } from "./layout.ts";

/**
 * R3, R10, R11, W2: a configuration is adopted only after a majority of the deciding members accepted it or a later one.
 * One that ends a joint phase must also be stored on a majority of its own members, and is reported as active only
 * after a majority of them adopted it, including enough voters to serve.
 */
export function configurationsAreChosen(): Invariant {
  return {
    name: "only chosen configurations are adopted",
    rule: "R3, R10, R11",
    onDurable: ({ store, links }, observer) =>
      firstProblem(links, (link) => {
        const { id, epoch } = link.configuration;
        const problem = findAdoptionProblem(link, observer);
        return problem && `${store.node} adopts configuration ${id} of epoch ${epoch}, ${problem}`;
      }),
    onReconfigured: (configuration, observer) => {
      if (configuration.kind !== "stable")
        return `epoch ${configuration.epoch} was reported as the result of a change, but it is joint`;
      const members = storesIn(configuration.members);
      const adopted = members.filter((id) => hasReachedEpoch(observer, id, configuration.epoch));
      // With a witness, one of two voters can fail over.
      const canFailOver = members.length === 3 && voterStores(configuration.members).length === 2;
      const canServe = canFailOver || isQuorum(expectedDataQuorum(configuration), adopted);
      if (isQuorum(quorumOf(members), adopted) && canServe) return undefined;
      return `epoch ${configuration.epoch} was reported as active, but only ${adopted.length} of ${members.length} members adopted it`;
    },
  };
}

function findAdoptionProblem(
  { configuration, ballot }: ConfigurationEntry,
  observer: ClusterObserver,
): string | undefined {
  const before = observer.links.get(configuration.epoch - 1)?.configuration;
  // The first configuration is created at bootstrap, without a vote.
  if (before === undefined) return undefined;
  const hasAccepted = (id: StoreId) => {
    const accepted = observer.stores.get(id)?.image.registers.get(configurationKey)?.accepted ?? zeroBallot;
    return compareBallots(accepted, ballot) >= 0;
  };
  const deciding = storesIn(before.kind === "stable" ? before.members : before.old);
  if (!isQuorum(expectedRegisterQuorum(before), deciding.filter(hasAccepted))) return "which is not chosen yet";
  if (configuration.kind === "joint") return undefined;
  // If the configuration was chosen again at a higher ballot, stores that have already adopted it need not accept it
  // again.
  const hasAcceptedOrAdopted = (id: StoreId) => hasAccepted(id) || hasReachedEpoch(observer, id, configuration.epoch);
  const members = storesIn(configuration.members);
  return isQuorum(quorumOf(members), members.filter(hasAcceptedOrAdopted))
    ? undefined
    : "which too few of its members hold";
}

/** R3: an epoch has one configuration, and each one follows the one before it. */
export function oneConfigurationPerEpoch(): Invariant {
  const links = new Map<number, ConfigurationEntry>();
  const checkEntry = (link: ConfigurationEntry, who: string): string | undefined => {
    const { epoch, id } = link.configuration;
    const known = links.get(epoch);
    if (known !== undefined) {
      return known.configuration.id === id
        ? undefined
        : `${who}: epoch ${epoch} has two configurations, ${known.configuration.id} and ${id}`;
    }
    links.set(epoch, link);
    const before = links.get(epoch - 1);
    if (before === undefined || isValidSuccessor(before.configuration, link.configuration)) return undefined;
    return `${who}: configuration ${id} of epoch ${epoch} does not follow ${before.configuration.id}`;
  };
  return {
    name: "one configuration per epoch",
    rule: "R3, R9",
    onDurable: ({ store, links }) => firstProblem(links, (link) => checkEntry(link, store.node)),
    onSent: ({ messages, from }) =>
      firstProblem(messages, ({ body }) => {
        const sent = body.kind === "adopt" ? body.links : body.kind === "install" ? [body.link] : [];
        return firstProblem(sent, (link) => checkEntry(link, from.node));
      }),
  };
}

/**
 * R12 and the bootstrap rules: all stores that belong to a cluster have the same cluster id, and no frame carries a
 * different one.
 */
export function oneClusterInvariant(): Invariant {
  let cluster: string | undefined;
  const checkClusterId = (name: string | undefined, who: string): string | undefined => {
    if (name === undefined || name === "") return undefined;
    cluster ??= name;
    return name === cluster ? undefined : `${who} belongs to cluster ${name}, but the other nodes belong to ${cluster}`;
  };
  return {
    name: "one cluster",
    rule: "R12, Birth",
    onDurable: ({ store }) => checkClusterId(store.cluster, store.node),
    onSent: (frame) => checkClusterId(frame.cluster, frame.from.node),
  };
}
