import type { Preset } from "../texts/presets.ts";
import {
  type Action,
  type CompiledScenario,
  type Message,
  type World,
  type WorldEvent,
  apply,
  compileScenario,
  initialWorld,
} from "../world/index.ts";

/** A point in a run, with the history that led to it. */
export interface RunState {
  readonly compiled: CompiledScenario;
  readonly world: World;
  readonly actions: readonly Action[];
  readonly events: readonly WorldEvent[];
}

/** A message that crosses the network, or fails to. */
export interface Flight {
  readonly message: Message;
  /** A delayed message stays in the network. */
  readonly fate: "delivered" | "dropped" | "delayed";
}

/** A group of messages that travel together, with the state before and after they arrive. */
export interface Transition {
  readonly before: RunState;
  readonly flights: readonly Flight[];
  readonly after: RunState;
}

/** One instruction of the course's script. It schedules messages and faults; the engine computes their effects. */
export type Move = (state: RunState) => Transition;

/** The initial state of an example. Throws if its source does not compile. */
export function startRun({ id, engine, machine, generals, acceptors }: Preset): RunState {
  const result = compileScenario({ texts: { engine, machine }, generals, acceptors });
  if (result.kind === "problems") throw new Error(`the example ${id} does not compile`);
  return { compiled: result.compiled, world: initialWorld(result.compiled), actions: [], events: [] };
}

/** Runs a client until it has sent its next requests. */
export function begin(client: string): Move {
  return (before) => ({ before, flights: [], after: runClient(before, client) });
}

/** Delivers a client's next requests to these servers, and drops those to the others. */
export function send(client: string, ...servers: readonly string[]): Move {
  return sendRequests(client, servers, "dropped");
}

/** Delivers a client's latest delayed request to a server. */
export function deliverDelayed(client: string, server: string): Move {
  return (before) => {
    const message = before.world.network.findLast(({ from, to }) => from === client && to === server);
    return transmit(before, message === undefined ? [] : [{ message, fate: "delivered" }]);
  };
}

/** Delivers all responses to a client. If they answer a write, its operation returns. */
export function reply(client: string): Move {
  return (before) => {
    const responses = before.world.network.filter(({ to }) => to === client);
    const transition = transmit(
      before,
      responses.map((message) => ({ message, fate: "delivered" })),
    );
    if (!responses.some(isWrite)) return transition;
    return { ...transition, after: runClient(transition.after, client, "returned") };
  };
}

/** One request and its responses. */
export function roundTrip(client: string, ...servers: readonly string[]): readonly Move[] {
  return [send(client, ...servers), reply(client)];
}

/** Like `roundTrip`, but the requests to the other servers are delayed instead of dropped. */
export function slowRoundTrip(client: string, ...servers: readonly string[]): readonly Move[] {
  return [sendRequests(client, servers, "delayed"), reply(client)];
}

/** Both round trips of an operation. */
export function update(client: string, ...servers: readonly string[]): readonly Move[] {
  return [...roundTrip(client, ...servers), ...roundTrip(client, ...servers)];
}

/** Erases a server's disk and leaves the server down. */
export function failDisk(server: string): Move {
  return (before) => {
    const acceptor = before.compiled.acceptors.indexOf(server);
    const crash: Action = { kind: "crash-acceptor", acceptor };
    // The simulation erases a disk only at a restart.
    const actions: readonly Action[] = [crash, { kind: "restart-acceptor", acceptor, disk: "wiped" }, crash];
    return { before, flights: [], after: actions.reduce(perform, before) };
  };
}

/** Whether a message belongs to the second round trip of an operation. */
export function isWrite({ handler }: Message): boolean {
  return handler === "write" || handler === "accept";
}

function sendRequests(client: string, servers: readonly string[], fateOfOthers: Flight["fate"]): Move {
  return (state) => {
    const before = runClient(state, client);
    const requests = before.world.network.filter(({ from }) => from === client);
    return transmit(
      before,
      requests
        .filter(({ attempt }) => attempt === requests.at(-1)?.attempt)
        .map((message) => ({ message, fate: servers.includes(message.to) ? "delivered" : fateOfOthers })),
    );
  };
}

function transmit(before: RunState, flights: readonly Flight[]): Transition {
  if (flights.length === 0) throw new Error("the script expects a message, but none is in flight");
  const actions = flights
    .filter(({ fate }) => fate !== "delayed")
    .map(({ message, fate }): Action => ({ kind: fate === "dropped" ? "lose" : "deliver", message: message.id }));
  return { before, flights, after: actions.reduce(perform, before) };
}

function runClient(start: RunState, client: string, until?: WorldEvent["kind"]): RunState {
  const general = start.world.generals.findIndex(({ name }) => name === client);
  let state = start.world.generals[general]?.phase === "idle" ? perform(start, { kind: "start", general }) : start;
  while (state.world.generals[general]?.phase === "ready") {
    state = perform(state, { kind: "step", general });
    if (state.events.slice(start.events.length).some(({ kind }) => kind === until)) break;
  }
  return state;
}

function perform({ compiled, world, actions, events }: RunState, action: Action): RunState {
  const result = apply(compiled, world, action);
  if (result.kind === "impossible") throw new Error(result.why);
  return { compiled, world: result.world, actions: [...actions, action], events: [...events, ...result.events] };
}
