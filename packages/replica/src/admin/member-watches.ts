import { notAppliedError } from "../api/error.ts";
import { type AdminHost, type Header, type ResponseStream, describeMembers, requireMembership } from "./host.ts";
import { type ChangeReport, type WireProgress, reportChanges, runningProgress, toWireProgress } from "./results.ts";

/** How often the state is checked. One timer serves all streams. */
const checkMs = 100;

/** What a watch with changes adds to the members. */
interface Changes {
  readonly progress: WireProgress | undefined;
  readonly changes: readonly ChangeReport[];
  readonly unreachable: readonly string[];
}

type MemberWatchResponse = ReturnType<typeof describeMembers> & Partial<Changes> & { readonly header: Header };

interface Watch {
  readonly withChanges: boolean;
  readonly stream: ResponseStream<MemberWatchResponse>;
  readonly authorize: () => void;
  readonly ending: PromiseWithResolvers<void>;
  /** Identifies the state that was sent last. */
  sent: string | undefined;
}

/**
 * Serves `Cluster.MemberWatch`, through which an idle client learns of new members before the old ones stop, and a
 * controller follows the changes.
 */
export class MemberWatches {
  readonly #host: AdminHost;
  readonly #isInCluster: () => boolean;
  readonly #watches = new Set<Watch>();
  #cancelCheck: (() => void) | undefined;
  #isDraining = false;

  /** `isInCluster` tells whether this node will learn of further changes. */
  constructor(host: AdminHost, isInCluster: () => boolean) {
    this.#host = host;
    this.#isInCluster = isInCluster;
  }

  /** Sends the latest state, and ends all current and future streams. */
  drain(): void {
    this.#isDraining = true;
    if (this.#watches.size > 0) this.#check();
  }

  /** Serves one stream until it ends. `authorize` is called before each message, and throws to end it. */
  async serve(
    { withChanges }: Pick<Watch, "withChanges">,
    stream: Watch["stream"],
    authorize: () => void = () => {},
  ): Promise<void> {
    requireMembership(this.#host);
    const watch: Watch = { withChanges, stream, authorize, ending: Promise.withResolvers(), sent: undefined };
    this.#watches.add(watch);
    stream.onClose(watch.ending.resolve);
    this.#update([watch]);
    this.#cancelCheck ??= this.#host.clock.after(checkMs, () => this.#check());
    await watch.ending.promise.finally(() => this.#watches.delete(watch));
  }

  #check(): void {
    this.#cancelCheck?.();
    this.#cancelCheck = undefined;
    if (this.#watches.size === 0) return;
    this.#update(this.#watches);
    if (!this.#isDraining) this.#cancelCheck = this.#host.clock.after(checkMs, () => this.#check());
  }

  #update(watches: Iterable<Watch>): void {
    const host = this.#host;
    // Every client has a watch, so each state is computed once.
    const states = new Map<boolean, ReturnType<typeof readState>>();
    for (const watch of watches) {
      try {
        const { header, changes, version } = states.getOrInsertComputed(watch.withChanges, (all) =>
          readState(host, all),
        );
        if (header.epoch > 0 && version !== watch.sent && watch.stream.unsent === 0) {
          watch.authorize();
          watch.stream.write({ header, ...describeMembers(host), ...changes });
          watch.sent = version;
        }
        if (this.#isDraining) throw notAppliedError("DRAINING", `${header.member} is shutting down`);
        if (!this.#isInCluster()) throw notAppliedError("NOT_A_MEMBER", `${header.member} is not a member`);
      } catch (error) {
        watch.ending.reject(error);
      }
    }
  }
}

function readState(host: AdminHost, withChanges: boolean) {
  const header = host.header();
  const changes = withChanges ? describeChanges(host) : undefined;
  return { header, changes, version: JSON.stringify([header.epoch, changes]) };
}

function describeChanges(host: AdminHost): Changes {
  const status = host.replica().status();
  const progress = runningProgress(status);
  const { unreachable } = host.health();
  return { progress: progress && toWireProgress(progress), changes: reportChanges(status), unreachable };
}
