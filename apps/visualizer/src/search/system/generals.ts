import { type Value, threadKey, valueKey } from "../../language/index.ts";
import {
  type Action,
  type General,
  type WorldEvent,
  type Message,
  type Operation,
  type CompiledScenario,
  type World,
  apply,
  initialWorld,
} from "../../world/index.ts";
import type { SearchOptions } from "../bounds.ts";
import { labels } from "../labels.ts";
import { InternTable, PairCache } from "./intern.ts";
import type { Request, Requests } from "./requests.ts";

/**
 * The state of one general (a client with its own proposer) in isolation, with no other activity and no messages in
 * flight.
 */
export interface GeneralState {
  readonly index: number;
  readonly world: World;
  readonly phase: General["phase"];
  readonly runs: number;
  readonly giveUps: number;
  /** Whether the proposer's ballot counter exceeds the search bound. */
  readonly isPruned: boolean;
}

/** The call or return of an operation. */
export type OperationEvent =
  { readonly kind: "called"; readonly operation: Operation } | { readonly kind: "returned"; readonly result: Value };

/** An atomic step of a client, which lasts until it waits, ends, fails or is about to call its next operation. */
export interface Move {
  /** The id of this move, counted from 0. */
  readonly number: number;
  /** The id of the client's resulting state. */
  readonly to: number;
  /** Whether responses to the client's earlier requests are now obsolete. */
  readonly isDecided: boolean;
  /** The ids of the requests that the move sends. */
  readonly sent: readonly number[];
  readonly events: readonly OperationEvent[];
  readonly failure: string | undefined;
}

/** More consecutive statements than this are treated as an infinite loop. */
export const statementsMax = 5_000;

/** Interns the client states of a search. Each transition is simulated once and memoized. */
export class Generals {
  readonly #compiled: CompiledScenario;
  readonly #requests: Requests;
  readonly #counterMax: number;
  readonly #states = new InternTable<GeneralState>();
  readonly #responseSteps = new PairCache<Move>();
  readonly #other = new Map<string, Move>();
  #moves = 0;

  constructor(compiled: CompiledScenario, requests: Requests, { counterMax }: Pick<SearchOptions, "counterMax">) {
    this.#compiled = compiled;
    this.#requests = requests;
    this.#counterMax = counterMax;
  }

  at(number: number): GeneralState {
    return this.#states.at(number);
  }

  /** The id of a client's initial state. */
  initialState(index: number): number {
    return this.#intern(index, initialWorld(this.#compiled), { runs: 0, giveUps: 0 });
  }

  /** The atomic step that a client takes on receiving an acceptor's response. Responses are identified by number. */
  stepOnResponse(number: number, { acceptor, message: request }: Request, response: number, body: Value): Move {
    return this.#responseSteps.get(number, response * 8 + acceptor, () => {
      const { index, world } = this.at(number);
      const { name, pendingRequest } = world.generals[index] as General;
      const from = this.#compiled.acceptors[acceptor] ?? "";
      const { nextMessage: id } = world;
      const message: Message = {
        ...request,
        id,
        kind: "answer",
        from,
        to: name,
        body,
        attempt: pendingRequest?.attempt ?? 0,
      };
      const given: World = { ...world, network: [message], nextMessage: message.id + 1 };
      return this.#computeStep(number, given, [{ kind: "deliver", message: message.id }], {});
    });
  }

  /** The atomic step that a client takes when it starts, calls its next operation or times out. */
  stepOnAction(number: number, kind: "start" | "call" | "give-up"): Move {
    return this.#other.getOrInsertComputed(`${kind} ${number}`, () => {
      const { index: general, world, runs, giveUps } = this.at(number);
      if (kind === "start")
        return this.#computeStep(number, world, [{ kind, general }], { runs: runs + 1, mayCall: true });
      if (kind === "call") return this.#computeStep(number, world, [], { mayCall: true });
      return this.#computeStep(number, world, [{ kind, general }], { giveUps: giveUps + 1 });
    });
  }

  /** Restarts a client process with a fresh proposer id. It may then run its program once more. */
  stepOnRestart(number: number, proposer: number): Move {
    return this.#other.getOrInsertComputed(`restart ${number} ${proposer}`, () => {
      const { index: general, world, runs } = this.at(number);
      const actions: Action[] = [
        { kind: "crash-general", general },
        { kind: "restart-general", general },
      ];
      const move = this.#computeStep(number, { ...world, nextProposer: proposer }, actions, {
        runs: Math.max(0, runs - 1),
      });
      return { ...move, isDecided: true };
    });
  }

  #computeStep(
    number: number,
    world: World,
    actions: readonly Action[],
    change: { readonly runs?: number; readonly giveUps?: number; readonly mayCall?: boolean },
  ): Move {
    const { index, runs, giveUps } = this.at(number);
    const run = new LocalRun(this.#compiled, world, index);
    for (const action of actions) run.applyAction(action);
    run.runUntilBlocked(change.mayCall ?? false);
    const general = run.world.generals[index] as General;
    const sent = run.sent.map((message) => {
      const isCounted = message.attempt === general.pendingRequest?.attempt;
      return this.#requests.intern(message, isCounted ? index : -1, this.#compiled.acceptors.indexOf(message.to));
    });
    const counts = { runs: change.runs ?? runs, giveUps: change.giveUps ?? giveUps };
    return {
      number: this.#moves++,
      to: this.#intern(index, { ...run.world, network: [] }, counts),
      isDecided: run.isDecided,
      sent,
      events: run.events,
      failure: run.failure,
    };
  }

  #intern(index: number, world: World, { runs, giveUps }: Pick<GeneralState, "runs" | "giveUps">): number {
    const general = world.generals[index] as General;
    const { phase, proposer, memory, thread, pendingRequest, open } = general;
    const answers = pendingRequest?.answers.map(({ from, body }) => `${from} ${valueKey(body)}`).join(";") ?? "";
    const place = `${index} ${runs} ${giveUps} ${phase} ${proposer} ${open?.depth ?? 0}`;
    const key = `${place} ${thread === undefined ? valueKey(memory) : threadKey(thread)} ${answers}`;
    const isPruned = counterOf(memory) > this.#counterMax;
    return this.#states.intern(key, () => ({ index, world, phase, runs, giveUps, isPruned }));
  }
}

function counterOf(memory: Value): number {
  const counter = Object(memory)["counter"] as unknown;
  return typeof counter === "number" ? counter : 0;
}

/** A sequence of actions of one client, and their effects. */
class LocalRun {
  readonly #compiled: CompiledScenario;
  readonly #index: number;
  readonly sent: Message[] = [];
  readonly events: OperationEvent[] = [];
  world: World;
  isDecided = false;
  failure: string | undefined;

  constructor(compiled: CompiledScenario, world: World, index: number) {
    this.#compiled = compiled;
    this.world = world;
    this.#index = index;
  }

  applyAction(action: Action): void {
    const applied = apply(this.#compiled, this.world, action);
    if (applied.kind === "impossible") throw new Error(applied.why);
    this.#recordStep(applied.world, applied.events);
  }

  /** Steps until no step is possible or an operation is about to be called. `mayCall` allows one call first. */
  runUntilBlocked(mayCall: boolean): void {
    let isCallLeft = mayCall;
    for (let count = 0; this.#general().phase === "ready"; count++) {
      if (count === statementsMax) {
        this.failure = labels.search.endless(this.#general().name, count);
        return;
      }
      const applied = apply(this.#compiled, this.world, { kind: "step", general: this.#index });
      if (applied.kind === "impossible") throw new Error(applied.why);
      if (applied.events.some(({ kind }) => kind === "called")) {
        if (!isCallLeft) return;
        isCallLeft = false;
      }
      this.#recordStep(applied.world, applied.events);
    }
  }

  #general(): General {
    return this.world.generals[this.#index] as General;
  }

  #recordStep(world: World, worldEvents: readonly WorldEvent[]): void {
    this.world = world;
    for (const event of worldEvents) {
      if (event.kind === "sent") this.sent.push(event.message);
      if (event.kind === "decided") this.isDecided = true;
      if (event.kind === "failed") this.failure = `${event.process}: ${event.message}`;
      if (event.kind !== "called" && event.kind !== "returned") continue;
      const operation = world.operations[event.operation] as Operation;
      this.events.push(
        event.kind === "called" ? { kind: "called", operation } : { kind: "returned", result: operation.result },
      );
    }
  }
}
