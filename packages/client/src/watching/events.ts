import type { Json } from "@quorate/machine";
import { decodeJson } from "../input/json.ts";
import type { ListedEntry, ListedState } from "../lists.ts";
import type { News } from "./deduplication.ts";

/** An event of a key watch. `synced` is delivered once, after all initial values. */
export type KeyEvent =
  | ({ readonly type: "put" } & ListedEntry)
  | { readonly type: "delete"; readonly key: string }
  | { readonly type: "synced" };

/**
 * An event of a state machine watch. `delete` means that the instance was reset to its initial state. `synced` is
 * delivered once, after all initial states.
 */
export type StateEvent<State> =
  | ({ readonly type: "put" } & ListedState<State>)
  | { readonly type: "delete"; readonly id: string }
  | { readonly type: "synced" };

export function keyEventOf({ kind, key, value, revision, version }: News): KeyEvent {
  if (kind === "SYNCED") return { type: "synced" };
  return kind === "DELETE" ? { type: "delete", key } : { type: "put", key, value, revision, version };
}

export function stateEventOf({ kind, key: id, value, revision, version }: News): StateEvent<Json> {
  if (kind === "SYNCED") return { type: "synced" };
  if (kind === "DELETE") return { type: "delete", id };
  const state = decodeJson(new TextDecoder().decode(value), "not-applied") as Json;
  return { type: "put", id, state, revision, version };
}
