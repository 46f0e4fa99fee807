import { type ConfigurationEntry, isValidSuccessor } from "@quorate/membership";
import type { Invariant } from "./invariant.ts";
import { firstProblem } from "../collections.ts";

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
