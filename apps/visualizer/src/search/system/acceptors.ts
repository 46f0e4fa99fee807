import { type Value, valueKey } from "../../language/index.ts";
import { type Acceptor, type CompiledScenario, type World, apply, initialWorld } from "../../world/index.ts";
import { InternTable, PairCache } from "./intern.ts";
import type { Requests } from "./requests.ts";

/** The result of serving a request. */
export interface ServeResult {
  /** The id of the acceptor's resulting state. */
  readonly acceptor: number;
  /** The id of the response; undefined if the handler failed. */
  readonly response: number | undefined;
  readonly failure: string | undefined;
}

interface AcceptorState {
  readonly index: number;
  readonly acceptor: Acceptor;
}

/** Interns the acceptor states of a search. Each transition is simulated once and memoized. */
export class Acceptors {
  readonly #compiled: CompiledScenario;
  readonly #start: World;
  readonly #requests: Requests;
  readonly #states = new InternTable<AcceptorState>();
  readonly #responses = new InternTable<Value>();
  readonly #transitions = new PairCache<ServeResult>();

  constructor(compiled: CompiledScenario, requests: Requests) {
    this.#compiled = compiled;
    this.#start = initialWorld(compiled);
    this.#requests = requests;
  }

  /** The id of the state of an acceptor with an empty disk. */
  initialState(index: number): number {
    return this.#intern(index, this.#start.acceptors[index] as Acceptor);
  }

  /** The interned response with this id. */
  responseAt(number: number): Value {
    return this.#responses.at(number);
  }

  /** The result of an acceptor serving a request. */
  serve(state: number, request: number): ServeResult {
    return this.#transitions.get(state, request, () => this.#computeTransition(state, request));
  }

  #computeTransition(state: number, request: number): ServeResult {
    const { index, acceptor } = this.#states.at(state);
    const { message } = this.#requests.at(request);
    const acceptors = this.#start.acceptors.with(index, acceptor);
    const world: World = { ...this.#start, acceptors, network: [message], nextMessage: message.id + 1 };
    const applied = apply(this.#compiled, world, { kind: "deliver", message: message.id });
    if (applied.kind === "impossible") throw new Error(applied.why);
    const after = applied.world.acceptors[index] as Acceptor;
    const reply = applied.world.network[0]?.body;
    return {
      acceptor: this.#intern(index, after),
      response: after.failure === undefined ? this.#responses.intern(valueKey(reply), () => reply) : undefined,
      failure: after.failure && `${after.name}: ${after.failure.message}`,
    };
  }

  #intern(index: number, acceptor: Acceptor): number {
    return this.#states.intern(`${index} ${valueKey(acceptor.disk)}`, () => ({ index, acceptor }));
  }
}
