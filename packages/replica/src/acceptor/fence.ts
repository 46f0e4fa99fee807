import {
  type Configuration,
  type ConfigurationEntry,
  type Member,
  entriesFrom,
  newestLevel,
  type NodeId,
} from "@quorate/membership";
import { findMember } from "@quorate/membership/internal";
import { type DurableState, adoptedConfiguration, stageOf } from "../encoding/durable-state.ts";
import type { ResponseBody, ControlBody, FencedBody, FrameHeader, Rejection } from "../api/frame.ts";
import { configurationKey } from "../encoding/keys.ts";

/** The base version of the wire and storage formats. Nodes with different versions cannot be in one cluster. */
export const formatVersion = 2;

/** The reason why a bootstrap that involves a witness is rejected. */
export const noWitnessAtBootstrap =
  "a witness cannot be an initial member; create the cluster with its voters, then add the witness";

/** The maximum number of configuration entries in one response. A node that needs more sends another request. */
const entriesMax = 64;

/**
 * Decides whether an acceptor may process a request (R2, R12). The request must address this cluster and this store
 * and, unless it is a control request, the current configuration. A rejection does not prove that a duplicate will not
 * be processed later (R16).
 */
export class Fence {
  readonly #state: () => DurableState;
  readonly #mayVote: (configuration: Configuration) => boolean;
  readonly #declaredRole: "witness" | undefined;
  /** This store's role in the last configuration that was checked. Cached, because every request needs it. */
  #role: { readonly configuration: Configuration; readonly role: Member["role"] } | undefined;

  /**
   * Creates the check for incoming requests. `state` returns the current durable state, and `mayVote` returns whether
   * the store may vote yet. `declaredRole` is the role with which the node was started.
   */
  constructor(state: () => DurableState, mayVote: (configuration: Configuration) => boolean, declaredRole?: "witness") {
    this.#declaredRole = declaredRole;
    this.#state = state;
    this.#mayVote = mayVote;
  }

  /**
   * Returns undefined if the request may be processed, a rejection if not, or a fatal error if two configurations have
   * the same epoch (R3).
   */
  check(header: FrameHeader, body: FencedBody | ControlBody): Rejection | Error | undefined {
    const state = this.#state();
    const { identity } = state;
    const allowsUnknownTarget = body.kind === "probe" || body.kind === "reserve";
    // A bootstrapping node probes and reserves stores before it has a cluster id. All other requests must have one.
    const hasClusterId = header.cluster !== "" || allowsUnknownTarget;
    const isOwnCluster = identity.cluster === undefined || header.cluster === "" || header.cluster === identity.cluster;
    if (!hasClusterId || !isOwnCluster) {
      return rejectionOf("wrong-cluster", `this store belongs to cluster ${identity.cluster}, not ${header.cluster}`);
    }
    if (header.to !== identity.store && !(allowsUnknownTarget && header.to === "")) {
      return rejectionOf(
        "wrong-store",
        `the message is addressed to store ${header.to}, but this is store ${identity.store}`,
      );
    }
    if (body.kind === "probe" || body.kind === "adopt") return undefined;
    // Backup requests skip the epoch check, because a backup snapshot outlives its epoch (R25).
    if (body.kind === "cut" || body.kind === "records" || body.kind === "release") return undefined;
    if (body.kind === "reserve") return this.#checkReservable(state);
    return this.#checkEpoch(state, header) ?? this.#checkRole(state, body);
  }

  /**
   * Returns this store's reply to a probe (R10). A blank store that must not join reports that it is retired, because
   * coordinators reject that stage (G4).
   */
  probeResponse(node: string, neverJoins = false): ResponseBody {
    const state = this.#state();
    const actual = stageOf(state).kind;
    const stage = actual === "blank" && neverJoins ? "retired" : actual;
    return {
      kind: "probed",
      answer: {
        node: node as NodeId,
        store: state.identity.store,
        stage: stage === "blank" || stage === "retired" ? stage : "member",
        cluster: state.identity.cluster,
        version: formatVersion,
        level: newestLevel,
        ...(this.#declaredRole && { role: this.#declaredRole }),
      },
    };
  }

  /**
   * A witness has no data and a suspended voter's data is stale, so both reject every data request (W1). A returning
   * voter belongs to the new voter set, and serves data requests.
   */
  #checkRole(state: DurableState, body: FencedBody): Rejection | undefined {
    const configuration = adoptedConfiguration(state);
    if (configuration === undefined) return undefined;
    if (this.#role?.configuration !== configuration) {
      this.#role = { configuration, role: findMember(configuration, state.identity.store)?.role };
    }
    const { role } = this.#role;
    if (role === undefined || !isDataRequest(body)) return undefined;
    return rejectionOf("not-voting", `this store does not vote on data: its role is ${role}`);
  }

  #checkReservable(state: DurableState): Rejection | undefined {
    if (this.#declaredRole === "witness") return rejectionOf("reserved", noWitnessAtBootstrap);
    if (stageOf(state).kind === "blank") return undefined;
    const detail = `store ${state.identity.store} is already in use and cannot be reserved for a new cluster`;
    return rejectionOf("reserved", detail);
  }

  #checkEpoch(state: DurableState, header: FrameHeader): Rejection | Error | undefined {
    const adopted = adoptedConfiguration(state);
    if (adopted === undefined) return { kind: "refused", why: "behind", epoch: 0 };
    if (header.epoch > adopted.epoch) return { kind: "refused", why: "behind", epoch: adopted.epoch };
    if (header.epoch < adopted.epoch) {
      return { kind: "refused", why: "stale", links: missingEntries(state, header.epoch) };
    }
    if (header.configuration !== adopted.id) {
      return new Error(
        `two different configurations exist for epoch ${adopted.epoch}: ${adopted.id} and ${header.configuration} (rule R3)`,
      );
    }
    const stage = stageOf(state).kind;
    if (stage === "retired")
      return rejectionOf("not-voting", `this store is not a member of configuration ${adopted.id}`);
    if (!this.#mayVote(adopted))
      return rejectionOf(
        "not-voting",
        "this store has just restarted and does not vote until it has checked its state with the other members",
      );
    return undefined;
  }
}

/**
 * Whether a request accesses data registers. Any kind that is not listed here counts as one, so that a witness or
 * suspended voter rejects new kinds by default.
 */
function isDataRequest(body: FencedBody): boolean {
  if ("key" in body) return body.key !== configurationKey;
  return body.kind !== "install" && body.kind !== "announce" && body.kind !== "note" && body.kind !== "meet";
}

/**
 * Returns the configuration entries for a sender that is still at `epoch`, starting with the entry of that epoch (R2).
 */
export function missingEntries({ history }: DurableState, epoch: number): readonly ConfigurationEntry[] {
  return entriesFrom(history, epoch, entriesMax);
}

function rejectionOf(why: "wrong-cluster" | "wrong-store" | "not-voting" | "reserved", detail: string): Rejection {
  return { kind: "refused", why, detail };
}
