import type { Configuration, Copies, Link } from "@quorate/membership";
import { type Ballot, type Register, type StoreId, assert, compareBallots, isAbsent } from "@quorate/synod";
import { adopt, note, reserve } from "./adoption.ts";
import type { Ballots } from "./ballots.ts";
import { type DurableState, type Identity, adoptedIn, identityMeta } from "../content/durable-state.ts";
import { OperationError } from "../api/error.ts";
import { Fence } from "./fence.ts";
import { type Mended, mendIn } from "./copies.ts";
import type { AnswerBody, ControlBody, FencedBody, FrameHeader, Sighting } from "../api/frame.ts";
import { isReserved } from "../content/keys.ts";
import { Deletions } from "../ranges/deletions.ts";
import { RangeCache } from "../ranges/range-cache.ts";
import type { StartHistory } from "./start-history.ts";
import type { AcceptorStore, Clock, Observer, StoreHead } from "../api/ports.ts";
import { answerFromStore } from "./store-requests.ts";
import { KeptCuts, type KeptCutsOptions } from "./kept-cuts.ts";
import { lackOfRoom } from "./disk-space.ts";
import { SeenBatches } from "./seen-batches.ts";
import type { Standing } from "../api/standing.ts";
import { RegisterCache } from "../cache/register-cache.ts";
import { Transaction } from "./transaction.ts";
import { type Vote, bytesOf, dropIn, isLook, look, vote } from "./vote.ts";
import { type Asked, type Entry, answerAll, load, Waiting } from "./request-queue.ts";

export interface AcceptorHostOptions extends Pick<KeptCutsOptions, "mayBegin"> {
  readonly node: string;
  readonly store: AcceptorStore;
  readonly head: StoreHead;
  readonly state: DurableState;
  readonly ballots: Ballots;
  readonly startHistory: StartHistory;
  readonly clock: Clock;
  readonly observe: Observer;
  readonly cachedRegistersBytesMax: number;
  readonly packedRegistersBytesMax?: number;
  readonly waitingBytesMax?: number;
  readonly retainedLinks?: number;
  readonly pageEntriesMax: number;
  readonly pageBytesMax: number;
  /** Whether questions under the fence of a configuration are stepped yet (R19). */
  readonly mayVote: (configuration: Configuration) => boolean;
  /** Adoption became durable: the configuration in force changed. */
  readonly onAdopted: (link: Link) => void;
  /** Stops the process: storage failed, or safety cannot be kept (R18, R3). */
  readonly onFatal: (error: Error) => void;
  /** A register was written or removed, durably. Not called for reserved keys. */
  readonly onWritten: (key: string, register: Register | undefined) => void;
  /** How far this store is behind the others (R29). */
  readonly standing: () => Standing;
  readonly onAnnounce: (body: Extract<FencedBody, { readonly kind: "announce" }>, from: string) => void;
  /** A node asks to be told what is written; `answer` may be called again and again (R22). */
  readonly onFollow: (
    body: Extract<FencedBody, { readonly kind: "follow" }>,
    from: string,
    answer: (body: AnswerBody) => void,
  ) => void;
}

/** Lists may use this part of the memory for registers. */
const rangesShare = 4;

/**
 * Hosts the acceptor of one store: an ordered pipeline that steps all waiting entries against memory, writes one
 * durable batch, and only then answers all of them (R18). While a batch is being synced the next one gathers; a read is
 * answered at once if nothing is being synced and nothing waits. Adoption is a step like any other, which makes it a
 * barrier: entries stepped before it are in an earlier batch or in its own, and nothing of an older epoch is stepped
 * after it (R4).
 */
export class AcceptorHost {
  /** What was deleted lately in this store. */
  readonly deletions: Deletions = new Deletions();
  readonly #options: AcceptorHostOptions;
  readonly #cache: RegisterCache;
  readonly #ranges: RangeCache;
  readonly #fence: Fence;
  readonly #waiting: Waiting;
  /** The batch being synced. */
  #batch: readonly Entry[] = [];
  #running = false;
  #stopped = false;
  #state: DurableState;
  readonly #seen: SeenBatches;
  readonly #cuts: KeptCuts;
  #durable: number;
  #registers: number;

  constructor(options: AcceptorHostOptions) {
    const { retainedLinks = 1 } = options;
    assert(
      Number.isSafeInteger(retainedLinks) && retainedLinks >= 1,
      `retainedLinks must be a positive integer, got ${retainedLinks}`,
    );
    this.#options = options;
    this.#state = options.state;
    this.#seen = new SeenBatches(options.state.seen, options.clock);
    this.#durable = options.head.sequence;
    this.#registers = options.head.registers;
    const bytesMax = options.cachedRegistersBytesMax;
    this.#cache = new RegisterCache(bytesMax, options.packedRegistersBytesMax);
    // What lists take is not there for single registers meanwhile.
    this.#ranges = new RangeCache(bytesMax / rangesShare, (bytes) => this.#cache.limit(bytesMax - bytes));
    this.#waiting = new Waiting(options.waitingBytesMax);
    const epoch = () => adoptedIn(this.#state)?.epoch ?? 0;
    const onFailure = (error: unknown) => this.#fail(error);
    this.#cuts = new KeptCuts({ ...options, isFull: () => this.isFull, epoch, onFailure });
    this.#fence = new Fence(() => this.#state, options.mayVote);
  }

  /** The state after all steps so far. The part of it that is not durable yet has not been told to anyone. */
  get state(): DurableState {
    return this.#state;
  }

  /** The number of the last durable batch (R19). */
  get durable(): number {
    return this.#durable;
  }

  /** Whether the disk is short of room, so that the store refuses new data. */
  get isFull(): boolean {
    return (this.#options.store.room?.() ?? "ample") !== "ample";
  }

  /** How many snapshots the store holds for backups (R25). */
  get snapshots(): number {
    return this.#cuts.size;
  }

  /** How many registers the store holds. */
  get registers(): number {
    return this.#registers;
  }

  /**
   * A promise of this store for a key that is above the ballot it accepted there, if the register is in memory. It is
   * only a hint, so the disk is not read for it. A promise without an accepted value is left out: it may be swept at
   * any time (R14).
   */
  promisedOf(key: string): Ballot | undefined {
    const register = this.#cache.get(key);
    if (register === undefined || isAbsent(register)) return undefined;
    const { promised, accepted } = register;
    return compareBallots(promised, accepted) > 0 ? promised : undefined;
  }

  /** The durable register of a key, if it is in memory: its value, and the ballot that carried it (R15). */
  heldOf(key: string): Register | undefined {
    return this.#cache.get(key);
  }

  /** Bytes of what this store holds for a key, if that is in memory; 0 for nothing. */
  sizeAtHand(key: string): number | undefined {
    return this.#cache.has(key) ? (this.#cache.get(key)?.value?.length ?? 0) : undefined;
  }

  /**
   * The register of a key, read from disk in its turn if it is not in memory. Undefined if there is none, and when the
   * host stops.
   */
  registerOf(key: string): Promise<Register | undefined> {
    if (this.#cache.has(key)) return Promise.resolve(this.#cache.get(key));
    return new Promise((resolve) => {
      // Resolved before other steps of the batch are durable. They can only be a rival's, and make a recalled promise
      // invalid.
      const step = (transaction: Transaction) => resolve(transaction.get(key));
      const abandon = () => resolve(undefined);
      this.#enqueue({ kind: "local", keys: [key], step, bytes: 0, abandon, isPassing: false });
    });
  }

  /** The highest durable batches seen of a store. */
  seenOf(store: StoreId): readonly Sighting[] {
    return this.#seen.of(store);
  }

  /** Remembers a store's durable batch from its frames (R19). */
  sees(store: StoreId, sighting: Sighting): void {
    this.#seen.note(store, sighting, adoptedIn(this.#state));
  }

  /**
   * Steps a question in its turn; `answer` is called after everything stepped before it is durable, which may be at
   * once. It may never be called: the question is lost when too many wait, and when the host stops.
   */
  ask(header: FrameHeader, body: FencedBody | ControlBody, from: string, answer: (body: AnswerBody) => void): void {
    const seen = this.#running || this.#stopped ? undefined : this.#look(header, body);
    if (seen !== undefined) return answer(seen);
    const bytes = bytesOf(body);
    if (this.#waiting.hasRoom(bytes)) this.#enqueue({ kind: "asked", header, body, from, answer, bytes });
  }

  /** Changes the store's identity durably, in the pipeline's order. */
  identify(change: (identity: Identity) => Identity): Promise<void> {
    return this.#local([], (transaction) => {
      this.#state = { ...this.#state, identity: change(this.#state.identity) };
      transaction.putMeta(identityMeta(this.#state.identity));
    });
  }

  /** Adopts chosen configurations (R3). Resolves with the answer a peer would get. */
  adopt(cluster: string, links: readonly Link[]): Promise<AnswerBody> {
    return this.#local([], (transaction) => this.#adopt(transaction, cluster, links));
  }

  /** The birth of a cluster: its id, first configuration, register record and adoption in one batch (Birth). */
  form(cluster: string, link: Link, forming: Identity["forming"]): Promise<AnswerBody> {
    return this.#local([], (transaction) => {
      const { identity, chain } = this.#state;
      if (chain.length > 0 || identity.reservation !== undefined) {
        const detail =
          identity.reservation === undefined
            ? "the store already belongs to a cluster"
            : "the store is reserved for a cluster that is being bootstrapped";
        return { kind: "refused", why: "reserved", detail };
      }
      this.#state = { ...this.#state, identity: { ...identity, forming } };
      return this.#adopt(transaction, cluster, [link]);
    });
  }

  /** Drops registers that hold nothing but still the promise they are named with, all in one batch (R14). */
  dropPromises(promises: ReadonlyMap<string, Ballot>): Promise<void> {
    return this.#local([...promises.keys()], (transaction) => dropIn(transaction, promises));
  }

  /**
   * Takes over what another member accepted, in the configuration that `header` names (R29). Undefined if that is not in
   * force any more, and while this store does not vote.
   */
  mend(header: FrameHeader, copies: Copies): Promise<Mended | undefined> {
    const run = (transaction: Transaction) => {
      const adopted = adoptedIn(this.#state);
      const isBarred = this.#fence.check(header, { kind: "fetch", keys: copies.keys }) !== undefined;
      return isBarred || adopted === undefined ? undefined : mendIn(transaction, this.#options, adopted, copies);
    };
    return this.#local(copies.keys, run, true);
  }

  /** Takes no more steps and answers nothing more; a batch that was not handed to the store yet never is. */
  stop(): void {
    this.#stopped = true;
    this.#cuts.stop();
    for (const entry of [...this.#batch, ...this.#waiting.takeAll()]) if (entry.kind === "local") entry.abandon();
  }

  /**
   * Answers a read of a register that is in memory, without waiting for a turn (R18). Call it only while nothing waits
   * and no batch is being synced: then everything stepped is durable.
   */
  #look(header: FrameHeader, body: FencedBody | ControlBody): AnswerBody | undefined {
    if (!isLook(body)) return undefined;
    const register = this.#cache.get(body.key);
    if (register === undefined) return undefined;
    const refusal = this.#fence.check(header, body);
    return refusal instanceof Error ? undefined : (refusal ?? look(register, body));
  }

  #local<Result>(
    keys: readonly string[],
    run: (transaction: Transaction) => Result,
    isPassing = false,
  ): Promise<Result> {
    return new Promise((resolve, reject) => {
      const step = (transaction: Transaction) => {
        const result = run(transaction);
        transaction.whenDurable(() => resolve(result));
      };
      const abandon = () => reject(new OperationError("NOT_READY", "unknown", "this node stopped"));
      this.#enqueue({ kind: "local", keys, step, bytes: 0, abandon, isPassing });
    });
  }

  #enqueue(entry: Entry): void {
    if (this.#stopped) return entry.kind === "local" ? entry.abandon() : undefined;
    this.#waiting.add(entry);
    if (this.#running) return;
    this.#running = true;
    // The rest of the tick's messages join this batch.
    this.#options.clock.defer(() => {
      this.#run().catch((error: unknown) => this.#fail(error));
    });
  }

  async #run(): Promise<void> {
    while (!this.#waiting.isEmpty) {
      this.#batch = this.#waiting.takeBatch();
      const { loaded, passing } = await load(this.#options.store, this.#cache, this.#batch);
      const transaction = new Transaction(this.#cache, loaded, this.#state.floor, passing);
      if (this.#stopped) return;
      const batch = this.#batch;
      const votes = batch.map((entry) =>
        entry.kind === "asked" ? this.#step(transaction, entry) : entry.step(transaction),
      );
      await this.#commit(transaction, batch.length);
      if (this.#stopped) return;
      this.#batch = [];
      answerAll(batch, votes);
    }
    this.#running = false;
  }

  async #commit(transaction: Transaction, operations: number): Promise<void> {
    const { clock, store, ballots, startHistory, observe, onWritten } = this.#options;
    if (transaction.isEmpty) {
      transaction.settle();
      return transaction.tell();
    }
    const startedAt = clock.now();
    // These two records are only written along with other changes, never in a batch of their own (R19).
    for (const due of [this.#seen.takeDue(), startHistory.takeDue()]) if (due !== undefined) transaction.putMeta(due);
    this.#registers += transaction.growth;
    if (transaction.floor !== this.#state.floor) this.#state = { ...this.#state, floor: transaction.floor };
    const batch = { ...transaction.batch(), counter: ballots.counter, registersTotal: this.#registers };
    this.#durable = await store.write(batch);
    if (this.#stopped) return;
    transaction.settle();
    for (const [key, register] of transaction.written) {
      if (isReserved(key)) continue;
      this.#ranges.written(key, register);
      this.deletions.written(key, register);
      onWritten(key, register);
    }
    // Behind what was written: whoever asks to be told hears that the whole batch was (R22).
    transaction.tell();
    observe({ kind: "batch-synced", operations, durationMs: clock.now() - startedAt });
  }

  #step(transaction: Transaction, { header, body, from, answer }: Asked): Vote {
    const refusal = this.#fence.check(header, body);
    // The fatal alarm of R3.
    if (refusal instanceof Error) throw refusal;
    if (refusal !== undefined) return refusal;
    const lack = lackOfRoom(this.#options.store.room?.() ?? "ample", body, transaction);
    if (lack !== undefined) return lack;
    switch (body.kind) {
      case "adopt":
        return this.#adopt(transaction, header.cluster, body.links);
      case "probe":
        return this.#fence.probed(this.#options.node);
      case "announce":
        this.#options.onAnnounce(body, from);
        return { kind: "announced" };
      case "follow":
        // In the order of the steps: an adoption that comes later ends it (R4).
        transaction.whenDurable(() => this.#options.onFollow(body, from, answer));
        return () => {};
      case "reserve":
      case "note": {
        const before = this.#state;
        const { state, answer } =
          body.kind === "note" ? note(transaction, before, body.level) : reserve(transaction, before, body);
        this.#state = state;
        return answer;
      }
      case "meet":
      case "cut":
      case "release":
        return this.#cuts.vote(body);
      case "prepare":
      case "accept":
      case "read":
      case "confirm":
      case "collect":
      case "install":
      case "fill": {
        const adopted = adoptedIn(this.#state);
        assert(adopted !== undefined, "a store must adopt a configuration before it votes");
        return vote(transaction, this.#options, adopted, body);
      }
      default: {
        const { store, pageEntriesMax, pageBytesMax, standing } = this.#options;
        const [ranges, total] = [this.#ranges, () => this.#keys];
        const context = { store, ranges, pageEntriesMax, pageBytesMax, total, standing: standing() };
        return (answer) => this.#answerBy(answerFromStore(body, context), answer);
      }
    }
  }

  #adopt(transaction: Transaction, cluster: string, links: readonly Link[]): AnswerBody {
    const { retainedLinks } = this.#options;
    const { state, answer, link } = adopt(transaction, this.#options, this.#state, { cluster, links }, retainedLinks);
    this.#state = state;
    if (link === undefined) return answer;
    this.#seen.keepMembers(link.configuration);
    // Told only once the batch is durable: this runs inside a step, whose effects follow the commit.
    transaction.whenDurable(() => {
      this.#cuts.keep(state.identity.store, link.configuration, this.#keys);
      this.#options.onAdopted(link);
    });
    return answer;
  }

  /** How many registers there are beside the configuration's. */
  get #keys(): number {
    return Math.max(0, this.#registers - 1);
  }

  /** Answers with what is read from the store; a record that cannot be read ends everything (R19). */
  #answerBy(body: Promise<AnswerBody>, answer: (body: AnswerBody) => void): void {
    body.then(
      (read) => {
        if (!this.#stopped) answer(read);
      },
      (error: unknown) => this.#fail(error),
    );
  }

  /** Fail-stop: nothing is served from memory after a storage error, nothing after a fork (R18, R3). */
  #fail(error: unknown): void {
    if (this.#stopped) return;
    this.stop();
    this.#options.onFatal(error instanceof Error ? error : new Error(String(error)));
  }
}
