import type { ConfigurationId } from "@quorate/membership";
import type { ProposerId, StoreId } from "@quorate/synod";
import type { AcceptorHost } from "../acceptor/acceptor-host.ts";
import type { Ballots } from "../acceptor/ballots.ts";
import type { Delays } from "../api/delays.ts";
import type { PeerConnection } from "../api/ports.ts";
import type { ReplicaLimits, ReplicaOptions } from "../api/replica.ts";
import type { ConditionalAccepts } from "../peers/conditional-accepts.ts";
import type { Exchange } from "../peers/exchange.ts";
import type { Peers } from "../peers/peers.ts";
import type { Phases } from "../peers/phases.ts";
import type { Tickets } from "../peers/tickets.ts";
import type { CurrentConfiguration } from "../configuration/current-configuration.ts";

/** What the components of a replica share. The options of each component pick the fields that it uses. */
export interface Dependencies
  extends Pick<ReplicaOptions, "store" | "clock" | "random" | "observe" | "failpoint" | "limits">,
    Pick<ReplicaLimits, "roundMs" | "frameBytesMax" | "pageBytesMax"> {
  readonly self: StoreId;
  /** The id of this process, which is also the proposer id in its ballots (R1). */
  readonly process: ProposerId;
  /** Whether this process formatted the store, so that the store has no history. */
  readonly isNew: boolean;
  readonly host: AcceptorHost;
  readonly ballots: Ballots;
  readonly exchange: Exchange;
  /** Returns the transport's connection to an address. */
  readonly connectionAt?: (address: string) => PeerConnection;
  readonly peers: Peers;
  readonly phases: Phases;
  readonly conditionalAccepts: ConditionalAccepts;
  readonly tickets: Tickets;
  readonly currentConfiguration: CurrentConfiguration;
  readonly changeAssessor?: ReplicaOptions["changeAssessor"];
  readonly delays?: Delays | undefined;
  /** Returns the typical latency of a Paxos phase. */
  readonly phaseMs: () => number;
  /** Returns the typical latency of the Paxos phases that did not time out. */
  readonly latencyMs: () => number;
  /** Whether a store, which may be this one, has a full disk. With `sinceMs`, only a report since then counts. */
  readonly isFull: (store: StoreId, sinceMs?: number) => boolean;
  readonly newId: () => ConfigurationId;
  /** Logs a step of a membership change or a backup. */
  readonly narrate: (detail: string) => void;
  /** Handles the rejection of work that may fail: it ignores an operation error, and reports any other. */
  readonly ignoreOperationError: (error: unknown) => undefined;
  /** Stops the replica, so that nothing is served afterwards (R18). */
  readonly onFatal: (error: unknown) => void;
}
