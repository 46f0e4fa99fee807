import { type Configuration, type Link, type Member, linksFrom, memberWith, newestLevel } from "@quorate/membership";
import { type DurableState, adoptedIn, stageOf } from "../content/durable-state.ts";
import type { AnswerBody, ControlBody, FencedBody, FrameHeader, Refusal } from "../api/frame.ts";
import { configurationKey } from "../content/keys.ts";

/** The base version of frames and records. Nodes with different versions cannot be in one cluster. */
export const formatVersion = 2;

/** The reason why a bootstrap that involves a witness is rejected. */
export const noWitnessAtBootstrap =
  "a witness cannot be an initial member; create the cluster with its voters, then add the witness";

/** The maximum number of configuration entries in one response. A node that needs more sends another request. */
const linksMax = 64;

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
   * Creates a fence. `state` returns the current durable state, and `mayVote` returns whether the store may vote yet.
   * `declaredRole` is the role with which the node was started.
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
  check(header: FrameHeader, body: FencedBody | ControlBody): Refusal | Error | undefined {
    const state = this.#state();
    const { identity } = state;
    const toAnyone = body.kind === "probe" || body.kind === "reserve";
    // A bootstrapping node probes and reserves stores before it has a cluster id. All other requests must have one.
    const named = header.cluster !== "" || toAnyone;
    const ours = identity.cluster === undefined || header.cluster === "" || header.cluster === identity.cluster;
    if (!named || !ours) {
      return refused("wrong-cluster", `this store belongs to cluster ${identity.cluster}, not ${header.cluster}`);
    }
    if (header.to !== identity.store && !(toAnyone && header.to === "")) {
      return refused(
        "wrong-store",
        `the message is addressed to store ${header.to}, but this is store ${identity.store}`,
      );
    }
    if (body.kind === "probe" || body.kind === "adopt") return undefined;
    // A backup snapshot outlives its epoch (R25).
    if (body.kind === "cut" || body.kind === "release") return undefined;
    if (body.kind === "reserve") return this.#reservable(state);
    return this.#fenced(state, header) ?? this.#barredByRole(state, body);
  }

  /**
   * Returns this store's reply to a probe (R10). A blank store that must not join reports that it is retired, because the
   * coordinators of every release reject that stage (G4).
   */
  probed(node: string, neverJoins = false): AnswerBody {
    const state = this.#state();
    const actual = stageOf(state).kind;
    const stage = actual === "blank" && neverJoins ? "retired" : actual;
    return {
      kind: "probed",
      answer: {
        node: node as Extract<AnswerBody, { readonly kind: "probed" }>["answer"]["node"],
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
  #barredByRole(state: DurableState, body: FencedBody): Refusal | undefined {
    const configuration = adoptedIn(state);
    if (configuration === undefined) return undefined;
    if (this.#role?.configuration !== configuration) {
      this.#role = { configuration, role: memberWith(configuration, state.identity.store)?.role };
    }
    const { role } = this.#role;
    if (role === undefined || !isAboutData(body)) return undefined;
    return refused("not-voting", `this store does not vote on data: its role is ${role}`);
  }

  #reservable(state: DurableState): Refusal | undefined {
    if (this.#declaredRole === "witness") return refused("reserved", noWitnessAtBootstrap);
    return stageOf(state).kind === "blank"
      ? undefined
      : refused("reserved", `store ${state.identity.store} is already in use and cannot be reserved for a new cluster`);
  }

  #fenced(state: DurableState, header: FrameHeader): Refusal | Error | undefined {
    const adopted = adoptedIn(state);
    if (adopted === undefined) return { kind: "refused", why: "behind", epoch: 0 };
    if (header.epoch > adopted.epoch) return { kind: "refused", why: "behind", epoch: adopted.epoch };
    if (header.epoch < adopted.epoch) {
      return { kind: "refused", why: "stale", links: missingLinks(state, header.epoch) };
    }
    if (header.configuration !== adopted.id) {
      return new Error(
        `two different configurations exist for epoch ${adopted.epoch}: ${adopted.id} and ${header.configuration} (rule R3)`,
      );
    }
    const stage = stageOf(state).kind;
    if (stage === "retired") return refused("not-voting", `this store is not a member of configuration ${adopted.id}`);
    if (!this.#mayVote(adopted))
      return refused(
        "not-voting",
        "this store has just restarted and does not vote until it has checked its state with the other members",
      );
    return undefined;
  }
}

/** A request kind that is not listed here counts as a data request, so that a new kind is rejected by default. */
function isAboutData(body: FencedBody): boolean {
  if ("key" in body) return body.key !== configurationKey;
  return body.kind !== "install" && body.kind !== "announce" && body.kind !== "note" && body.kind !== "meet";
}

/**
 * Returns the configuration entries for a sender that is still at `epoch`, starting with the entry of that epoch (R2).
 */
export function missingLinks({ chain }: DurableState, epoch: number): readonly Link[] {
  return linksFrom(chain, epoch, linksMax);
}

function refused(why: "wrong-cluster" | "wrong-store" | "not-voting" | "reserved", detail: string): Refusal {
  return { kind: "refused", why, detail };
}
