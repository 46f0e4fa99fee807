import { majority, unreachable } from "@quorate/synod";
import type { Emit, Label, System } from "../system.ts";
import { type MultiKeyCore, productionCore } from "./core.ts";
import { idsOf, logOf } from "./history.ts";
import { type Operation, type Proposer, needOf, normalize } from "./proposer.ts";
import type { Part } from "./shapes.ts";
import {
  type Message,
  type MultiKeyState,
  ballotAt,
  compareMessages,
  initialCounter,
  keyOf,
  newCounters,
} from "./state.ts";
import { type Checked, type InternedStep, type Steps, createSteps, hasQuorum, isAccept } from "./steps.ts";
import { type Request, type Store, createStore, stepStore, storeIds, withoutConditions } from "./store.ts";

/** The proposers and faults to explore, on three stores. */
export interface MultiKeyScope {
  /** The programs of the proposers P, Q and R. Each may stop at any step. */
  readonly proposers: readonly {
    readonly operations: readonly Operation[];
    /** The number of prepare phases that it may run, including those of recoveries. */
    readonly prepares: number;
    /** Whether it continues after a timeout. */
    readonly retries?: boolean;
    /** The store beside which it runs. Only then may it send conditional accepts, and skip the wait for a commit. */
    readonly beside?: "a" | "b" | "c";
  }[];
  /** The keys for which P starts with promises from the stores a and b, each at a different ballot. */
  readonly owned: string;
  /** Whether a prepare phase may wait for the third promise. */
  readonly waitsForAll?: boolean;
  /** Whether stores copy registers from each other (M9). */
  readonly repairs?: boolean;
  /** Whether stores keep the promises for absent keys in memory, and restart (M13). */
  readonly restarts?: boolean;
}

const proposerNames = "PQR";

const quorums = [
  [0, 1],
  [0, 2],
  [1, 2],
] as const;

/**
 * Builds the model of transactions that commit with one accept for all their keys (M1 to M9, M11, M13, M16, R50).
 * Requests are lost, duplicated and reordered. It checks that chosen values are strictly serializable, that outcomes are true, and
 * that a read or a backup from any quorum returns whole transactions, including all committed ones.
 */
export function multiKeySystem(scope: MultiKeyScope, core: MultiKeyCore = productionCore): System<MultiKeyState> {
  const steps = createSteps(core);
  return {
    initial: [initialState(scope, steps)],
    expand: (state, emit) => new Transitions(scope, steps, state, emit).emitAll(),
    key: keyOf,
    invariant: ({ stores, history }) => {
      for (const [a, b] of quorums) {
        const checked = steps.observe(history, steps.backUp(stores[a] as Part<Store>, stores[b] as Part<Store>));
        if (typeof checked === "string") return `in a backup from ${storeIds[a]} and ${storeIds[b]}, ${checked}`;
      }
      return undefined;
    },
  };
}

function initialState({ proposers, owned, restarts = false }: MultiKeyScope, { shapes }: Steps): MultiKeyState {
  const used = proposers.flatMap(({ operations }) => operations.flatMap(({ keys }) => keys.split("")));
  const keys = [...new Set(used)].toSorted();
  const bases = Array.from(
    owned,
    (key, at) => [key, { ballot: ballotAt(initialCounter(at)), value: undefined }] as const,
  );
  const blank = createStore(keys, restarts);
  const promised = bases.reduce(
    (store, [key, { ballot }]) => stepStore(store, { kind: "prepare", key, ballot }).store,
    blank,
  );
  return {
    stores: [promised, promised, blank].map((store, at) => {
      const residents = proposers.map(({ beside }, index) => (beside === storeIds[at] ? proposerNames[index] : ""));
      return shapes.intern({ ...store, residents: residents.join("") });
    }),
    proposers: proposers.map(({ operations: tasks, prepares: preparesLeft }, at) => {
      const [name, promises] = [proposerNames.charAt(at), at === 0 ? Object.fromEntries(bases) : {}];
      return shapes.intern(
        normalize({ name, tasks, number: 0, preparesLeft, promises, awaited: 0, outcome: undefined }),
      );
    }),
    messages: [],
    history: shapes.intern({ logs: Object.fromEntries(keys.map((key) => [key, ""])), rejected: [] }),
  };
}

/** A successor state before its history is checked. */
type Successor = Omit<MultiKeyState, "history"> & { readonly history: Checked };

class Transitions {
  readonly #scope: MultiKeyScope;
  readonly #steps: Steps;
  readonly #state: MultiKeyState;
  readonly #emit: Emit<MultiKeyState>;

  constructor(scope: MultiKeyScope, steps: Steps, state: MultiKeyState, emit: Emit<MultiKeyState>) {
    this.#scope = scope;
    this.#steps = steps;
    this.#state = state;
    this.#emit = emit;
  }

  emitAll(): void {
    const { proposers, messages, stores } = this.#state;
    // Sending commutes with all other steps, because requests can be delayed. No other order needs to be explored.
    const idle = proposers.findIndex(({ value }) => value.awaited === 0 && value.tasks.length > 0);
    if (idle >= 0) {
      this.#emitStarts(idle, false);
      return this.#scope.proposers[idle]?.beside === undefined ? undefined : this.#emitStarts(idle, true);
    }
    for (let index = 0; index < messages.length; index++)
      for (let at = 0; at < stores.length; at++) this.#emitDelivery(index, at);
    this.#scope.proposers.forEach(({ retries = false, beside }, sender) => {
      if (retries) this.#emitTimeouts(sender);
      if (beside !== undefined) this.#emitRelease(sender);
    });
    if (this.#scope.repairs === true || this.#scope.restarts === true)
      stores.forEach((_, at) => this.#emitMaintenance(at));
  }

  #emitStarts(sender: number, isLocal: boolean): void {
    const state = this.#state;
    const proposer = state.proposers[sender] as Part<Proposer>;
    const need = needOf(proposer.value);
    if (isLocal && (need.kind !== "prepare" || !need.mayBeLocal)) return;
    const needed = isLocal ? 1 : majority(storeIds.length);
    const lowest = need.kind === "next" ? need.above.counter : 0;
    // A `next` that is never used only makes stores reject requests, and message loss covers that.
    const counters = need.kind === "next" && !need.isUsedLater ? [lowest + 1] : newCounters(state, lowest);
    for (const [rank, counter] of counters.entries()) {
      const step = this.#steps.start(proposer, counter, isLocal);
      const canSucceed = (request: Message["request"]) =>
        state.stores.filter((store) => this.#steps.deliver(store, request).reply).length >= needed;
      if (need.kind === "prepare" && !step.sent.every(canSucceed)) return;
      this.#emitChecked(this.#applyStep(state, sender, step), () => {
        const requests = step.sent.map(({ value }) => describeRequest(value)).join(" and ");
        if (requests === "") return `${proposer.value.name} skips the accept phase`;
        const position = rank === 0 ? "" : `, with its new ballot in place ${rank + 1} from the top`;
        return `${proposer.value.name} sends ${requests}${position}`;
      });
    }
  }

  #emitDelivery(index: number, at: number): void {
    const state = this.#state;
    const before = state.messages[index] as Message;
    const { sender } = before;
    const { store, reply } = this.#steps.deliver(state.stores[at] as Part<Store>, before.request);
    const isNewReply = reply !== undefined && before.replies !== undefined && before.replies[at] === undefined;
    if (store === state.stores[at] && !isNewReply) return;
    const label = () =>
      `${storeIds[at]} handles ${describeRequest(before.request.value)} from ${proposerNames[sender]}`;
    const stores = state.stores.with(at, store);
    if (!isNewReply) return this.#emitChecked({ ...state, stores }, label);

    // The first acceptance makes a conditional accept an ordinary one, which any store may then receive (R50).
    const request = this.#steps.withoutConditions(before.request);
    const message = { ...before, request, replies: before.replies.with(at, reply) };
    const waiting = { ...state, stores, messages: state.messages.with(index, message).toSorted(compareMessages) };
    const step = message.isAwaited
      ? this.#steps.conclude(state.proposers[sender] as Part<Proposer>, message)
      : undefined;
    if (message.isAwaited ? step === undefined : !hasQuorum(message)) return this.#emitChecked(waiting, label);
    const isPrepare = request.value.kind === "prepare" || request.value.kind === "prepareAll";
    const isLocal = request.value.localTo !== undefined;
    if (isPrepare && !isLocal && this.#scope.waitsForAll === true && message.replies.includes(undefined))
      this.#emitChecked(waiting, () => `${label()}, who waits for the third promise`);

    // A late prepare only makes a store reject requests, and message loss covers that.
    const settled = { ...message, isAwaited: false, replies: undefined };
    const messages = isPrepare ? state.messages.toSpliced(index, 1) : state.messages.with(index, settled);
    const history = isAccept(request.value) ? this.#steps.choose(state.history, request) : state.history;
    const next = { ...state, stores, messages, history };
    const effect = step ?? this.#forgetStep(sender, request.value);
    const suffix = isLocal ? "" : " (quorum)";
    this.#emitChecked(effect === undefined ? next : this.#applyStep(next, sender, effect), () => label() + suffix);
  }

  /** A proposer that has not waited for a commit still sends the forget notice when it succeeds. */
  #forgetStep(sender: number, request: Request): InternedStep | undefined {
    if (request.kind !== "commit") return undefined;
    const notice = this.#steps.shapes.intern<Request>({ kind: "forget", ids: [request.id] });
    return { proposer: this.#state.proposers[sender] as Part<Proposer>, sent: [notice], outcome: undefined };
  }

  /** A proposer goes on without the promises of a transaction whose commit is in flight (M16). */
  #emitRelease(sender: number): void {
    const state = this.#state;
    const index = state.messages.findIndex((each) => each.isAwaited && each.sender === sender);
    const message = state.messages[index];
    if (message?.request.value.kind !== "commit") return;
    const messages = state.messages.with(index, { ...message, isAwaited: false });
    for (const proposer of this.#steps.timeOut(state.proposers[sender] as Part<Proposer>, message.request)) {
      const next = { ...state, proposers: state.proposers.with(sender, proposer), messages };
      this.#emitChecked(next, `${proposer.value.name} does not wait for the commit`);
    }
  }

  #emitTimeouts(sender: number): void {
    const state = this.#state;
    const isOwn = (message: Message) => message.isAwaited && message.sender === sender;
    const awaited = state.messages.find(isOwn);
    if (awaited === undefined) return;
    for (const proposer of this.#steps.timeOut(state.proposers[sender] as Part<Proposer>, awaited.request)) {
      const replies = (message: Message) => (isAccept(message.request.value) ? message.replies : undefined);
      const messages = state.messages.map((each) =>
        isOwn(each) ? { ...each, isAwaited: false, replies: replies(each) } : each,
      );
      this.#emitChecked({ ...state, proposers: state.proposers.with(sender, proposer), messages }, () => {
        const check = proposer.value.tasks.find(({ kind }) => kind === "check");
        return `${proposer.value.name} times out${check === undefined ? "" : `, and will check ${check.keys}`}`;
      });
    }
  }

  #emitMaintenance(at: number): void {
    const { stores } = this.#state;
    const before = stores[at] as Part<Store>;
    const emitStore = (store: Part<Store>, action: string): void => {
      if (store !== before)
        this.#emitChecked({ ...this.#state, stores: stores.with(at, store) }, `${storeIds[at]} ${action}`);
    };
    emitStore(this.#steps.sync(before), "deletes its forgotten records");
    if (this.#scope.restarts === true) emitStore(this.#steps.restart(before), "restarts");
    if (this.#scope.repairs !== true) return;
    for (const [from, source] of stores.entries())
      for (const [key, store] of this.#steps.repair(source, before))
        emitStore(store, `copies ${key} from ${storeIds[from]}`);
  }

  #applyStep(state: Successor, sender: number, { proposer, sent, outcome }: InternedStep): Successor {
    const messages = [...state.messages];
    for (const request of sent) {
      const isAwaited = request.value.kind !== "forget";
      if (!isAwaited && messages.some((each) => each.request === request)) continue;
      messages.push({ request, sender, isAwaited, replies: isAwaited ? storeIds.map(() => undefined) : undefined });
    }
    const { stores, proposers, history } = state;
    return {
      stores,
      proposers: proposers.with(sender, proposer),
      messages: messages.toSorted(compareMessages),
      history: outcome === undefined || typeof history === "string" ? history : this.#steps.report(history, outcome),
    };
  }

  /** Emits a successor. Whatever a quorum read could return from it is committed from then on (M8). */
  #emitChecked(next: Successor, label: Label): void {
    const { stores, proposers } = next;
    let { history } = next;
    for (const [a, b] of quorums) {
      if (typeof history === "string") break;
      history = this.#steps.observe(history, this.#steps.read(stores[a] as Part<Store>, stores[b] as Part<Store>));
    }
    if (typeof history === "string") return this.#emit(this.#state, label, history);
    const messages = next.messages.filter((message) => this.#mayHaveEffect(message, next));
    this.#emit({ stores, proposers, messages, history }, label);
  }

  /** Promises only rise, so a request that changes no store now never will, unless it waits for its record. */
  #mayHaveEffect({ request: sent, isAwaited, replies }: Message, state: Successor): boolean {
    // A store that does not meet a condition may do so later.
    const request = this.#steps.withoutConditions(sent);
    const { value } = request;
    if (isAwaited || value.kind === "forget" || (value.kind === "commit" && replies !== undefined)) return true;
    if (state.stores.some((store) => this.#steps.deliver(store, request).store !== store)) return true;
    if (value.kind !== "commit") return false;
    return state.messages.some((other) => {
      const proposal = other.request.value;
      return proposal.kind === "acceptAll" && proposal.id === value.id && this.#mayHaveEffect(other, state);
    });
  }
}

/** Describes a request in a counterexample. A value is shown as the operations that wrote it. */
function describeRequest(request: Request): string {
  if (request.conditional !== undefined) return `${describeRequest(withoutConditions(request))} conditionally`;
  switch (request.kind) {
    case "prepare":
      return `prepare ${request.key}`;
    case "prepareAll": {
      const purpose = request.transaction === undefined ? "" : ` to recover ${request.transaction}`;
      return `prepare ${request.keys.join("")}${request.localTo === undefined ? purpose : " locally"}`;
    }
    case "accept":
      return `accept ${describeValue(request.key, request.value)}`;
    case "acceptAll": {
      const values = request.keys.map((key, at) => describeValue(key, request.values[at]));
      return `accept ${values.join(" ")} as ${request.id}${request.previous === undefined ? " (committed)" : ""}`;
    }
    case "commit":
      return `commit ${request.id}`;
    case "forget":
      return `forget ${request.ids.join(", ")}`;
    default:
      return unreachable(request);
  }
}

function describeValue(key: string, value: Uint8Array | undefined): string {
  return `${key}=[${idsOf(logOf(value)).join()}]`;
}
