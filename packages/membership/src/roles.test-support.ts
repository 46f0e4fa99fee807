import type { StoreId } from "@quorate/synod";
import {
  type ConfigurationId,
  type Member,
  type NodeId,
  type Stable,
  assertValidConfiguration,
} from "./configuration.ts";
import { type Role, roleFields } from "./roles.ts";

export const toConfigurationId = (name: string): ConfigurationId => name as ConfigurationId;
export const storeOf = (name: string): StoreId => name as StoreId;

/** Parses a member list such as "a b:suspended w:witness". A store has the name of its node. */
export function parseMembers(text: string): readonly Member[] {
  return text.split(" ").map((entry) => {
    const [name = "", role] = entry.split(":");
    return { node: name as NodeId, store: storeOf(name), address: `http://${name}`, ...roleFields(role as Role) };
  });
}

/** Returns a stable configuration at epoch 7 and format level 4, whose members last changed at epoch 5. */
export function createStableConfig(text: string): Stable {
  const members = parseMembers(text);
  const lineage = { since: 5, joined: members.map(() => 1) };
  return assertValidConfiguration({
    kind: "stable",
    epoch: 7,
    id: toConfigurationId("c7"),
    parent: toConfigurationId("c6"),
    level: 4,
    ...lineage,
    members,
  });
}
