import { type Configuration, type Joint, type Member, isAbort, isFailover, membersOf } from "@quorate/membership";
import { storesIn, suspendedIn } from "@quorate/membership/internal";
import { MultiMap } from "@quorate/primitives";
import type { Frame, PeerResponse, RequestBody, ResponseBody } from "@quorate/replica";
import { isReserved, decodeEnvelope, hasTransactionState, isTombstone } from "@quorate/replica/internal";
import {
  type Ballot,
  type Register,
  type StoreId,
  compareBallots,
  formatBallot,
  isZeroBallot,
  sameBallot,
} from "@quorate/synod";
import {
  type ClusterObserver,
  type DurableStep,
  type StoreView,
  configurationKey,
  includesStore,
} from "../invariants/cluster-observer.ts";
import { withoutConditions } from "../invariants/proposed-values.ts";
import { isBelowServedLevel } from "../invariants/writes-wait-for-level.ts";
import type { Situation } from "./situations.ts";

/** Detects coverage points (situations) in frames and durable batches. */
export class CoverageTracker {
  readonly reached: Set<Situation> = new Set();
  readonly #observer: ClusterObserver;
  /** The stores that acknowledged an accept, by requesting process and attempt. */
  readonly #accepts = new MultiMap<string, StoreId>();
  /** The ballot that each quorum read last observed. */
  readonly #observed = new Map<string, string>();
  readonly #addressed = new WeakMap<Frame, string>();
  /** The ballots for which a prepare was sent. */
  readonly #prepared = new Set<string>();
  #lastRequest: RequestBody | undefined;
  /** The keys whose register was garbage-collected. */
  readonly #collected = new Set<string>();

  constructor(observer: ClusterObserver) {
    this.#observer = observer;
  }

  markReached(situation: Situation): void {
    this.reached.add(situation);
  }

  onDurable(step: DurableStep): void {
    const { store, writes, links, before } = step;
    this.#onDurableRecords(step);
    for (const [key, previous, current] of writes) {
      if (current === undefined && previous?.value === undefined)
        this.markReached("a promise without a value was dropped");
      if (current?.value === undefined && previous?.value !== undefined) {
        this.markReached("a tombstone was collected");
        this.#collected.add(key);
      }
      if (previous === undefined && current?.value !== undefined && this.#collected.has(key)) {
        this.markReached("a register was re-created after collection");
      }
      if (store.configuration?.kind !== "joint" || key === configurationKey || current?.value === undefined) continue;
      const { value, accepted } = current;
      if (accepted.epoch < before.epoch) this.#onCopiedValue(store, previous, current);
      if (isOldTombstone(value, accepted.epoch)) this.markReached("a tombstone was copied into a new configuration");
    }
    if (links.length > 1 && before.epoch > 0) this.markReached("a node was brought forward over several epochs");
    const first = links[0]?.configuration;
    if (first !== undefined && before.epoch > 0 && first.epoch > before.epoch + 1) {
      this.markReached(
        includesStore(first, store.id) ? "a member jumped across a gap in the chain" : "a store was retired by a jump",
      );
    }
    for (const { configuration } of links) {
      const parent = this.#observer.links.get(configuration.epoch - 1)?.configuration;
      this.markReached(`a ${configuration.kind} configuration was adopted`);
      if (isBelowServedLevel(parent) && !isBelowServedLevel(configuration)) this.#onRaise(configuration, store);
      if (parent !== undefined && isFailover(parent, configuration))
        this.markReached("a voter was suspended by a failover");
      if (parent === undefined || configuration.kind !== "stable" || parent.kind !== "joint") continue;
      if (isAbort(parent, configuration)) {
        this.markReached("a joint phase was aborted");
        if (suspendedIn(parent) !== undefined) this.markReached("a return was aborted");
        continue;
      }
      this.#recordRoleChanges(parent);
      const old = new Set(parent.old.map((member) => member.store));
      this.#recordSizeChange(parent.new.filter(({ store }) => !old.has(store)).length, parent);
      if (parent.new.every((member) => !old.has(member.store)))
        this.markReached("a set was replaced by a disjoint one");
      if (parent.old.length === 1 && parent.new.length > 1) this.markReached("a cluster grew from one");
      if (parent.new.length === 1 && parent.old.length > 1) this.markReached("a cluster shrank to one");
    }
  }

  #onRaise(configuration: Configuration, store: StoreView): void {
    this.markReached("a cluster raised its level by itself");
    if (membersOf(configuration).some(({ role }) => role === "witness"))
      this.markReached("a cluster with a witness raised its level");
    if (includesStore(configuration, store.id) && this.#observer.links.has(configuration.epoch + 1))
      this.markReached("a member missed the raise");
  }

  /** Records the coverage points of a value that was copied from an older epoch. */
  #onCopiedValue(
    { id, configuration }: StoreView,
    previous: Register | undefined,
    { accepted, value }: Register,
  ): void {
    if (value !== undefined && isTombstone(value)) this.markReached("a tombstone was taken over as it was");
    if (previous !== undefined && compareBallots(previous.promised, accepted) > 0) {
      this.markReached("a copy was taken over past a promise");
    }
    if (configuration?.kind === "joint" && storesIn(configuration.old).includes(id)) {
      this.markReached("a copy was for a member of both sets");
    }
  }

  /** Recognizes the changes of roles in a committed membership change. */
  #recordRoleChanges(joint: Joint): void {
    const suspended = suspendedIn(joint);
    if (suspended !== undefined) {
      const stays = storesIn(joint.new).includes(suspended.store);
      this.markReached(stays ? "a suspended voter returned" : "a suspended voter was removed");
    }
    const witnessIn = (members: readonly Member[]) => members.find(({ role }) => role === "witness")?.store;
    const [before, after] = [witnessIn(joint.old), witnessIn(joint.new)];
    if (before === after) return;
    if (before === undefined) {
      if (joint.old.length === 3) this.markReached("a witness was added to three voters");
    } else if (after !== undefined) this.markReached("a witness was replaced by a witness");
    else if (joint.new.length === 3) this.markReached("a witness was replaced by a voter");
  }

  #recordSizeChange(added: number, { old, new: members }: Joint): void {
    const removed = old.length - (members.length - added);
    const counts = ["none", "one", "two"] as const;
    const [plus, minus] = [counts[added], counts[removed]];
    if (plus === undefined || minus === undefined) return;
    if (minus === "none") {
      if (plus !== "none") this.markReached(`a change added ${plus}`);
    } else if (plus === "none") this.markReached(`a change removed ${minus}`);
    else if (plus === minus) this.markReached(`a change replaced ${plus}`);
  }

  onSent(frame: Frame): void {
    for (const message of frame.messages) {
      if (message.kind === "question") {
        this.#onRequest(message.body, frame.epoch);
        this.#onTransactionRequest(withoutConditions(message.body), frame);
        continue;
      }
      const request = this.#observer.questionOf(message.process, message.attempt);
      if (request === undefined) continue;
      this.#onResponse(frame, message, request);
      this.#onTransactionResponse(message.body, request, frame);
    }
  }

  onArrived(frame: Frame, process: string): void {
    const first = this.#addressed.get(frame);
    if (first === undefined) this.#addressed.set(frame, process);
    else if (first !== process) this.markReached("a late copy arrived at a later process");
    if (first !== undefined && this.#observer.links.has(frame.epoch + 1)) {
      this.markReached("a late copy arrived after an epoch had ended");
    }
  }

  #onRequest(body: RequestBody, epochOfFrame: number): void {
    if (body.kind === "fill" && body.copies.ballots.some(({ epoch }) => epoch === epochOfFrame)) {
      this.markReached("a copy of the joint epoch was offered");
    }
    if (body.kind === "acceptIf") {
      this.markReached("an accept was conditional");
      if (body.conditions.some((each) => each?.needsMark)) this.markReached("a conditional accept needed a mark");
    }
    if (body.kind === "collect") this.markReached("a collection was asked for");
    if (body.kind !== "prepare" && body.kind !== "accept") return;
    // The same request object is sent to all members.
    if (body === this.#lastRequest) return;
    this.#lastRequest = body;
    const { counter, proposer } = body.ballot;
    const name = `${body.key} ${counter} ${proposer}`;
    if (body.kind === "prepare") this.#prepared.add(name);
    else if (!this.#prepared.has(name)) this.markReached("an operation took one round trip");
  }

  #onResponse(frame: Frame, { process, attempt, body }: PeerResponse, request: RequestBody): void {
    switch (body.kind) {
      case "accepted": {
        const id = `${process} ${attempt}`;
        if (this.#accepts.get(id).has(frame.from.store)) this.markReached("an accept was answered twice");
        this.#accepts.add(id, frame.from.store);
        if (request.kind === "accept" && request.next !== undefined && !body.nextPromised) {
          this.markReached("an accept was accepted without its next promise");
        }
        return;
      }
      case "promised":
        if (!isZeroBallot(body.accepted) && body.accepted.epoch < frame.epoch) {
          this.markReached("a promise found an older epoch's value");
        }
        return;
      case "observed":
        if (request.kind === "confirm") this.markReached("a read was told what its asker did not hold");
        return this.#recordReadBallot(`${process} ${attempt}`, body.accepted, frame.epoch);
      case "confirmed":
        this.markReached("a read was confirmed");
        if (request.kind === "confirm") this.#recordReadBallot(`${process} ${attempt}`, request.ballot, frame.epoch);
        return;
      case "conflict":
        return this.#onConflict(request, body.highest);
      case "kept":
        return this.markReached("a collection was refused");
      case "page":
        if (!body.page.last) this.markReached("a listing took several pages");
        return;
      case "scanned":
        if (body.page.end !== undefined) this.markReached("a scan took several pages");
        return;
      case "filled":
        if (body.refused.length > 0) this.markReached("a copy was refused");
        return;
      case "reserved":
        return this.markReached("a reservation was made");
      case "refused":
        if (body.why === "stale") this.markReached("a question was refused as stale");
        if (body.why === "behind") this.markReached("a question was refused as behind");
        if (body.why === "not-voting") this.markReached("a question was refused by a store that does not vote");
        if (body.why === "wrong-store") this.markReached("a question went to another store");
        return;
      default:
    }
  }

  #onConflict({ kind }: RequestBody, highest: Ballot): void {
    if (!this.#observer.tickets.has(formatBallot(highest))) return;
    if (kind === "prepare" || kind === "prepareAll") this.markReached("a prepare was refused for a ticket");
    if (kind === "accept" || kind === "acceptAll") this.markReached("an accept was refused for a ticket");
  }

  /** Records the last accepted ballot that a store returned to a reader. */
  #recordReadBallot(reading: string, accepted: Ballot, epoch: number): void {
    if (!isZeroBallot(accepted) && accepted.epoch < epoch)
      this.markReached("a quorum read fell back because of the epoch");
    const ballot = formatBallot(accepted);
    const known = this.#observed.get(reading);
    if (known !== undefined && known !== ballot) this.markReached("a quorum read found different ballots");
    this.#observed.set(reading, ballot);
  }

  /** Detects the coverage points of transactions in one accept, and of promises in memory (M1 to M14). */
  #onDurableRecords({ store, links, records }: DurableStep): void {
    // The survivor scans only its own store, so no frame shows this.
    const adopted = links.at(-1)?.configuration;
    const isReturn = adopted?.kind === "joint" && adopted.old.some(({ role }) => role === "suspended");
    if (isReturn && [...store.records.keys()].some((id) => !this.#observer.transactions.isFinishedById(id)))
      this.markReached("the return of a voter met a transaction record");
    for (const { id, before, after } of records) {
      const isChosen = this.#observer.transactions.get(id)?.chosen !== undefined;
      if (isChosen) this.markReached("a transaction was chosen in one accept");
      else if (before !== undefined && after === undefined) this.markReached("a transaction was rolled back");
    }
  }

  #onTransactionRequest(body: RequestBody, { epoch }: Frame): void {
    const { transactions } = this.#observer;
    if (
      body.kind === "accept" &&
      !isReserved(body.key) &&
      hasTransactionState(body.value) &&
      transactions.covers(body.key)
    )
      this.markReached("a key of an earlier proposal was locked");
    if (body.kind !== "acceptAll") return;
    if (body.values.some((value) => hasTransactionState(value) && decodeEnvelope(value).transactionState?.commitRecord))
      this.markReached("a proposal carried a commit record");
    const original = transactions.get(body.id)?.proposals[0]?.ballots[0];
    if (original === undefined || body.ballots.some((ballot) => sameBallot(ballot, original))) return;
    this.markReached(
      `a recovery proposed ${body.previous === undefined ? "a committed" : "an unmarked"} transaction again`,
    );
    if (original.epoch < epoch) this.markReached("a transaction was recovered in a later epoch");
  }

  #onTransactionResponse(body: ResponseBody, request: RequestBody, { from, epoch }: Frame): void {
    const { links, stores } = this.#observer;
    if (
      body.kind === "promised" &&
      "key" in request &&
      stores.get(from.store)?.image.registers.has(request.key) === false
    )
      this.markReached("a promise was kept in memory");
    if (body.kind === "promisedAll" && body.reports.length === 0)
      this.markReached("a promise for several keys was too large");
    if (body.kind === "conflict" && request.kind === "commit") this.markReached("a commit met a higher promise");
    if (body.kind === "fetched" && body.recorded !== undefined) this.markReached("a repair met a transaction record");
    if (body.kind === "scanned" && body.page.recorded !== undefined && links.get(epoch)?.configuration.kind === "joint")
      this.markReached("a catch-up met a transaction record");
  }
}

/** Whether a value is a tombstone that an earlier epoch wrote. */
function isOldTombstone(value: Uint8Array, epoch: number): boolean {
  return isTombstone(value) && decodeEnvelope(value).ballot.epoch < epoch;
}
