import { type Value, fieldsOf } from "../language/index.ts";
import {
  type Message,
  type World,
  findChosenValues,
  holdsChosenValue,
  isRejectionBody,
  slotsOf,
} from "../world/index.ts";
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
  /** The items whose write was acknowledged. An item is lost if no member has it. */
  readonly saved: readonly { readonly item: string; readonly isLost: boolean }[];
}

/** A server and its disk. */
export interface ServerView extends Copy {
  readonly isUp: boolean;
  readonly role: "member" | "spare" | "removed";
  readonly promised: number | undefined;
  readonly isChosen: boolean;
}

/** A message between a client and a server, which are given by index. */
interface MessageView {
  readonly id: number;
  readonly client: number;
  readonly server: number;
  readonly kind: "request" | "answer" | "refusal" | "dropped" | "delayed";
  readonly label: string;
}

/** A labelled range of servers: a client's majority, or a set of members. */
interface Group {
  readonly label: string;
  readonly client?: number;
  readonly servers: readonly string[];
}

/** An answer to the step's question. */
export interface Choice {
  readonly list: readonly string[];
  readonly isRight: boolean;
}

/** The content of the diagram at one moment. */
export interface Scene {
  readonly clients: readonly ClientView[];
  readonly servers: readonly ServerView[];
  readonly messages: readonly MessageView[];
  readonly groups: readonly Group[];
  readonly choices: readonly Choice[];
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
  const clients = state.world.generals.map(({ name, open }, index) => {
    const view = clientView(state, name, index, terms);
    const isWaiting = open !== undefined || view.status === labels.waitingForBoth;
    const isIdle = !isWaiting && messages.every(({ client }) => client !== index);
    return isIdle
      ? { ...view, status: view.status ?? labels.idle, ballot: undefined, replies: [], proposal: undefined }
      : view;
  });
  const { question } = slide.step;
  // A client cannot see which list is chosen, so neither does the learner who decides for it.
  const marksChosen = slide.terms.includes("chosen") && question === undefined;
  const deciding = playing === undefined ? clients.find(({ name }) => name === question?.client) : undefined;
  return {
    clients,
    servers: serverViews(state, terms, marksChosen).slice(0, slide.chapter.servers),
    messages,
    groups: showsMajorities ? majorityGroups(state) : members,
    choices: choicesOf(deciding?.replies ?? []),
    isMoving: playing !== undefined,
  };
}

function choicesOf(replies: readonly Copy[]): readonly Choice[] {
  const highest = Math.max(...replies.map(({ accepted = 0 }) => accepted));
  return replies.map(({ list, accepted }) => ({ list, isRight: accepted === highest }));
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

function clientView(state: RunState, name: string, index: number, terms: readonly Term[]): ClientView {
  const { world, events } = state;
  const requests = events.flatMap((event) =>
    event.kind === "sent" && event.message.from === name ? [event.message] : [],
  );
  const last = requests.at(-1);
  // The first request of a membership change also reads the list.
  const read = requests.findLast(({ handler }) => handler === "read" || handler === "promise") ?? requests[0];
  const copies = events
    .flatMap((event) => (event.kind === "delivered" && event.counted ? [event.message] : []))
    .filter(({ to, attempt, body }) => to === name && attempt === read?.attempt && !isRejectionBody(body))
    .map(({ from, body }) => copyOf(from, body, terms))
    .toSorted((a, b) => (a.server < b.server ? -1 : 1));
  const ballots = new Set(copies.map(({ accepted = 0 }) => accepted));
  const marksHighest = terms.includes("highest accepted ballot") && ballots.size > 1;
  const members = world.acceptors.filter((acceptor) => roleOf(world, acceptor.name) === "member");
  const stored = new Set(members.flatMap(({ disk }) => listIn(slotsOf(disk)["list"])));
  return {
    name,
    status: last?.handler === "adopt" || last?.handler === "install" ? changeStatus(state, index) : undefined,
    ballot: terms.includes("ballot") ? last?.ballot : undefined,
    replies: copies.map((copy) => ({ ...copy, isHighest: marksHighest && copy.accepted === Math.max(...ballots) })),
    proposal: last !== undefined && isWrite(last) ? listIn(last.body) : undefined,
    saved: world.operations
      .filter(({ general, result }) => general === index && Array.isArray(result))
      .map(({ message }) => ({ item: message as string, isLost: !stored.has(message as string) })),
  };
}

/** The progress of a membership change, which sends `adopt` once to start and once to complete. */
function changeStatus({ world, events }: RunState, client: number): string {
  const { length: adoptions } = events.filter(
    (event) => event.kind === "decided" && event.general === client && event.handler === "adopt",
  );
  if (adoptions === 0 && newestMembers(world).sets.length > 1) return labels.waitingForBoth;
  return adoptions < 2 ? labels.changingMembers : labels.changedMembers;
}

function serverViews(state: RunState, terms: readonly Term[], marksChosen: boolean): readonly ServerView[] {
  const chosen = marksChosen ? findChosenValues(state.compiled, state.events) : [];
  return state.world.acceptors.map(({ name, isUp, disk }) => {
    const slot = slotsOf(disk)["list"];
    const { promised = 0 } = fieldsOf(slot);
    return {
      ...copyOf(name, slot, terms),
      isUp,
      role: roleOf(state.world, name),
      promised: terms.includes("promise") ? Number(promised) : undefined,
      isChosen: holdsChosenValue(chosen, "list", slot),
    };
  });
}

function messageView({ world, compiled }: RunState, { message, fate }: Flight, terms: readonly Term[]): MessageView {
  const { client, server } = endsOf(message);
  const isRefusal = isRejectionBody(message.body);
  const name = isRefusal ? labels.refused : (labels.messages[message.handler]?.[message.kind] ?? message.handler);
  return {
    id: message.id,
    client: world.generals.findIndex((general) => general.name === client),
    server: compiled.acceptors.indexOf(server),
    kind: fate !== "delivered" ? fate : isRefusal ? "refusal" : message.kind,
    label: terms.includes("ballot") ? `${name} ${message.ballot}` : name,
  };
}

function majorityGroups({ world, events }: RunState): readonly Group[] {
  const quorums = events.filter((event) => event.kind === "decided").filter(({ as }) => as === "quorum");
  return world.generals.flatMap((general, client) => {
    const quorum = quorums.findLast((event) => event.general === client);
    if (quorum === undefined) return [];
    const { isFirst, sets } = newestMembers({ generals: [general] });
    const [members] = sets;
    if (members === undefined) return [{ label: labels.majorityOf(general.name), client, servers: quorum.names }];
    // Of a joint quorum, only the old majority is marked: it is the part that overlaps earlier writes.
    const label = isFirst || sets.length > 1 ? labels.oldMajorityOf : labels.newMajorityOf;
    return [{ label: label(general.name), client, servers: quorum.names.filter((name) => members.includes(name)) }];
  });
}

/** The newest epoch that one of the clients knows. It has no sets if the engine has fixed members. */
function newestMembers({ generals }: Pick<World, "generals">): {
  readonly isFirst: boolean;
  readonly sets: readonly (readonly string[])[];
} {
  const [{ epoch, sets = [] } = {}] = generals
    .map(({ memory }) => fieldsOf(fieldsOf(memory)["members"]))
    .toSorted((a, b) => Number(b["epoch"] ?? 0) - Number(a["epoch"] ?? 0));
  return { isFirst: epoch === 1, sets: sets as readonly (readonly string[])[] };
}

function roleOf(world: World, server: string): ServerView["role"] {
  const { isFirst, sets } = newestMembers(world);
  if (sets.length === 0 || sets.flat().includes(server)) return "member";
  return isFirst ? "spare" : "removed";
}

function memberGroups(world: World): readonly Group[] {
  const { isFirst, sets } = newestMembers(world);
  return sets.map((servers, index) => ({
    label: isFirst ? labels.members : index < sets.length - 1 ? labels.oldMembers : labels.newMembers,
    servers,
  }));
}
