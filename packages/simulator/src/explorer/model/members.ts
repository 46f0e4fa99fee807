import { type Member, type NodeId, roleFields } from "@quorate/membership";
import type { StoreId } from "@quorate/synod";

/** One member for each letter, which is the name of its node, its store and its address. `w` is a witness. */
export function membersNamed(names: string): readonly Member[] {
  return Array.from(names, (name) => ({
    node: name as NodeId,
    store: name as StoreId,
    address: name,
    ...roleFields(name === "w" ? "witness" : "voter"),
  }));
}
