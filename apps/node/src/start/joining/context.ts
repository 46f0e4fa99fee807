import type { Replica } from "@quorate/replica";
import type { Logger } from "../../base/log.ts";
import type { StartOptions } from "../settings/options.ts";
import type { NodeIdentity } from "./identity.ts";
import type { Caller } from "./peer-client.ts";

/** The parts of the running node that bootstrap uses. */
export interface Bootstrap extends Caller {
  readonly replica: Replica;
  /** The options, with the ports that were actually bound. */
  readonly options: StartOptions;
  /** The advertised URL of this node. */
  readonly address: string;
  /** Aborted when the node stops. */
  readonly signal: AbortSignal;
  readonly log: Logger;
}

/** The current identity of this node. Call it for each attempt: an aborted change gives the node a new store. */
export function nodeIdentityOf({ replica, options, address }: Bootstrap): NodeIdentity {
  return { name: options.name, store: replica.status().store, address };
}
