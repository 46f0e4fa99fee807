import type { Json } from "@quorate/machine";
import { decodeJson } from "../input/json.ts";
import type { ListedEntry, ListedState } from "../lists.ts";
import type { DeliverableEvent } from "./deduplication.ts";

/** The part of a `put` or `delete` event that marks the boundaries of transactions. */
export interface Grouped {
  /**
   * Set if this change must be applied together with the events after it, up to and including the first one without
   * `more`, or up to `synced`. The state at that point has all or none of each transaction's writes to the watched keys. A group may contain
   * several transactions and other writes.
   */
  readonly more?: true;
}

/** An event of a key watch. `synced` is delivered once, after all initial values. */
export type KeyEvent =
  | ({ readonly type: "put" } & ListedEntry & Grouped)
  | ({ readonly type: "delete"; readonly key: string } & Grouped)
  | { readonly type: "synced" };

/**
 * An event of a state machine watch. `delete` means that the instance was reset to its initial state. `synced` is
 * delivered once, after all initial states.
 */
export type StateEvent<State> =
  | ({ readonly type: "put" } & ListedState<State> & Grouped)
  | ({ readonly type: "delete"; readonly id: string } & Grouped)
  | { readonly type: "synced" };

export function toKeyEvent({ kind, key, value, revision, version, more }: DeliverableEvent): KeyEvent {
  if (kind === "SYNCED") return { type: "synced" };
  const event: KeyEvent = kind === "DELETE" ? { type: "delete", key } : { type: "put", key, value, revision, version };
  return more === true ? { ...event, more } : event;
}

export function toStateEvent({ kind, key: id, value, revision, version, more }: DeliverableEvent): StateEvent<Json> {
  if (kind === "SYNCED") return { type: "synced" };
  const grouped: Grouped = more === true ? { more } : {};
  if (kind === "DELETE") return { type: "delete", id, ...grouped };
  const state = decodeJson(new TextDecoder().decode(value), "not-applied") as Json;
  return { type: "put", id, state, revision, version, ...grouped };
}
