import { type Value, fieldsOf } from "../language/index.ts";
import { type Message, type World, findChosenValues, isRejectionBody, slotsOf } from "../world/index.ts";
import { labels } from "./labels.ts";
import { type Flight, type RunState, isWrite } from "./moves.ts";
import type { Term } from "./script.ts";
import type { Slide } from "./slides.ts";

/** A list on a disk or in a response. The ballot is undefined where it is not shown, and 0 if there is none yet. */
interface Copy {
  readonly server: string;
  readonly list: readonly string[];
  readonly accepted: number | undefined;
}

/** A client and its current operation. */
export interface ClientView {
  readonly name: string;
  /** Shown if the client has no operation. */
  readonly status: string | undefined;
  readonly ballot: number | undefined;
  readonly replies: readonly (Copy & { readonly isHighest: boolean })[];
  readonly proposal: readonly string[] | undefined;
  /** The items whose write was acknowledged. An item is lost if no disk has it. */
  readonly saved: readonly { readonly item: string; readonly isLost: boolean }[];
}

/** A server and its disk. */
export interface ServerView extends Copy {
  readonly isUp: boolean;
  readonly promised: number | undefined;
  readonly isChosen: boolean;
}

/** A message between a client and a server, which are given by index. */
interface MessageView {
  readonly id: number;
  readonly client: number;
  readonly server: number;
  readonly kind: "request" | "answer" | "refusal" | "dropped";
  readonly label: string;
}

/** A labelled range of servers: a client's majority, or a set of members. */
interface Group {
  readonly label: string;
  readonly client?: number;
  readonly servers: readonly string[];
}

/** The content of the diagram at one moment. */
export interface Scene {
  readonly clients: readonly ClientView[];
  readonly servers: readonly ServerView[];
  readonly messages: readonly MessageView[];
  readonly groups: readonly Group[];
  readonly isMoving: boolean;
}

/** The diagram while the transition with index `frame` plays. Any later frame shows the result of the step. */
export function sceneOf(slide: Slide, frame = Infinity): Scene {
  const playing = slide.transitions[frame];
  const state = playing?.before ?? slide.result;
  const members = memberGroups(state.world);
  // With changing members a ballot includes the epoch, which is left to the advanced lessons.
  const terms = members.length > 0 ? [] : slide.terms;
  const messages = (playing?.flights ?? lastFlights(slide)).map((flight) => messageView(state, flight, terms));
  const showsMajorities = slide.step.showsMajorities === true && playing === undefined;
  return {
    clients: state.world.generals.map(({ name, open }, index) => {
      const view = clientView(state, name, index, terms);
      const isIdle = open === undefined && messages.every(({ client }) => client !== index);
      return isIdle
        ? { ...view, status: view.status ?? labels.idle, ballot: undefined, replies: [], proposal: undefined }
        : view;
    }),
    servers: serverViews(state, terms, slide.terms.includes("chosen")).slice(0, slide.chapter.servers),
    messages,
    groups: showsMajorities ? majorityGroups(state) : members,
    isMoving: playing !== undefined,
  };
}

/** The step's last message to or from each server. It stays visible, so the result is clear without the animation. */
function lastFlights({ flights }: Slide): readonly Flight[] {
  return [...new Map(flights.map((flight) => [endsOf(flight.message).server, flight])).values()];
}

function endsOf({ kind, from, to }: Message): { readonly client: string; readonly server: string } {
  return kind === "request" ? { client: from, server: to } : { client: to, server: from };
}

function listIn(holder: Value): readonly string[] {
  return (fieldsOf(holder)["value"] ?? []) as readonly string[];
}

function copyOf(server: string, slot: Value, terms: readonly Term[]): Copy {
  const accepted = terms.includes("accept") ? Number(fieldsOf(slot)["accepted"] ?? 0) : undefined;
  return { server, list: listIn(slot), accepted };
}

function clientView({ world, events }: RunState, name: string, index: number, terms: readonly Term[]): ClientView {
  const requests = events.flatMap((event) =>
    event.kind === "sent" && event.message.from === name ? [event.message] : [],
  );
  const [read, last] = [requests.findLast((message) => !isWrite(message)), requests.at(-1)];
  const copies = events
    .flatMap((event) => (event.kind === "delivered" && event.counted ? [event.message] : []))
    .filter(({ to, attempt, body }) => to === name && attempt === read?.attempt && !isRejectionBody(body))
    .filter(({ handler }) => handler === "read" || handler === "promise")
    .map(({ from, body }) => copyOf(from, body, terms));
  const ballots = new Set(copies.map(({ accepted = 0 }) => accepted));
  const marksHighest = terms.includes("highest accepted ballot") && ballots.size > 1;
  const isChanging =
    memberGroups(world).length > 1 || world.network.some(({ from, to }) => from === name || to === name);
  const changeStatus = isChanging ? labels.changingMembers : labels.changedMembers;
  const stored = new Set(world.acceptors.flatMap(({ disk }) => listIn(slotsOf(disk)["list"])));
  return {
    name,
    status: last?.handler === "adopt" || last?.handler === "install" ? changeStatus : undefined,
    ballot: terms.includes("ballot") ? last?.ballot : undefined,
    replies: copies.map((copy) => ({ ...copy, isHighest: marksHighest && copy.accepted === Math.max(...ballots) })),
    proposal: last !== undefined && isWrite(last) ? listIn(last.body) : undefined,
    saved: world.operations
      .filter(({ general, result }) => general === index && Array.isArray(result))
      .map(({ message }) => ({ item: message as string, isLost: !stored.has(message as string) })),
  };
}

function serverViews(state: RunState, terms: readonly Term[], marksChosen: boolean): readonly ServerView[] {
  const [chosen] = marksChosen ? findChosenValues(state.compiled, state.events) : [];
  return state.world.acceptors.map(({ name, isUp, disk }) => {
    const slot = slotsOf(disk)["list"];
    const { promised = 0, accepted = 0 } = fieldsOf(slot);
    return {
      ...copyOf(name, slot, terms),
      isUp,
      promised: terms.includes("promise") ? Number(promised) : undefined,
      isChosen: accepted === chosen?.ballot,
    };
  });
}

function messageView({ world, compiled }: RunState, { message, isLost }: Flight, terms: readonly Term[]): MessageView {
  const { client, server } = endsOf(message);
  const isRefusal = isRejectionBody(message.body);
  const name = isRefusal ? labels.refused : (labels.messages[message.handler]?.[message.kind] ?? message.handler);
  return {
    id: message.id,
    client: world.generals.findIndex((general) => general.name === client),
    server: compiled.acceptors.indexOf(server),
    kind: isLost ? "dropped" : isRefusal ? "refusal" : message.kind,
    label: terms.includes("ballot") ? `${name} ${message.ballot}` : name,
  };
}

function majorityGroups({ world, events }: RunState): readonly Group[] {
  const quorums = events.filter((event) => event.kind === "decided").filter(({ as }) => as === "quorum");
  return world.generals.flatMap(({ name }, client) => {
    const quorum = quorums.findLast(({ general }) => general === client);
    return quorum === undefined ? [] : [{ label: labels.majorityOf(name), client, servers: quorum.names }];
  });
}

/** The member sets of the newest epoch that a client knows. Empty if the engine has fixed members. */
function memberGroups({ generals }: World): readonly Group[] {
  const [newest] = generals
    .map(({ memory }) => fieldsOf(fieldsOf(memory)["members"]))
    .toSorted((a, b) => Number(b["epoch"] ?? 0) - Number(a["epoch"] ?? 0));
  const sets = (newest?.["sets"] ?? []) as readonly (readonly string[])[];
  return sets.map((servers, index) => ({
    label: sets.length === 1 ? labels.members : index === 0 ? labels.oldMembers : labels.newMembers,
    servers,
  }));
}
