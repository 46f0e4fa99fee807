import { type ConfigurationEntry, membersOf } from "@quorate/membership";
import type { Dependencies } from "../dependencies/dependencies.ts";
import type { Exchange } from "../peers/exchange.ts";

interface AdoptionOptions extends Pick<Dependencies, "self" | "currentConfiguration"> {
  readonly exchange: Pick<Exchange, "notify">;
}

/** Makes all members, including this node, adopt a configuration that has the same members. */
export async function adoptOnAllMembers(
  { self, currentConfiguration, exchange }: AdoptionOptions,
  entry: ConfigurationEntry,
): Promise<void> {
  // Include the previous history entry, which a member may be missing.
  const links = currentConfiguration.adopted === undefined ? [entry] : [currentConfiguration.adopted, entry];
  for (const member of membersOf(entry.configuration)) {
    if (member.store !== self) exchange.notify(member, currentConfiguration.context(), { kind: "adopt", links });
  }
  await currentConfiguration.adopt([entry]);
}
