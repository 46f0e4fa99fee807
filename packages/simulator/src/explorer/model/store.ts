import type { ConfigurationHistory, Member } from "@quorate/membership";
import { findMember } from "@quorate/membership/internal";
import type { Observer } from "@quorate/replica";
import {
  type ResponseBody,
  Ballots,
  type DurableState,
  Fence,
  RegisterCache,
  PendingBatch,
  adopt,
  configurationKey,
  vote,
} from "@quorate/replica/internal";
import { type ProposerId, type Register, dropPromise, zeroBallot } from "@quorate/synod";
import { type ModelResponse, type ModelRequest, dataKey } from "./request.ts";
import { ballotLabel, keyOfHistory, keyOfRegister } from "./text.ts";

/** The cluster id that all models use. */
export const cluster = "cluster";

/** A store's memory or disk: its durable state, the one data register and the configuration register. */
export interface Store {
  readonly state: DurableState;
  readonly data: Register | undefined;
  readonly configuration: Register | undefined;
}

/** A store's new state and response after a request. A rejection is equivalent to no response. */
export interface StoreStep {
  readonly store: Store;
  readonly answer: ModelResponse | undefined;
}

/** Creates a store that is a member if the last configuration of `history` includes it, and blank otherwise. */
export function createStore({ store }: Member, history: ConfigurationHistory, data: Register | undefined): Store {
  const last = history.at(-1);
  const isMember = last !== undefined && findMember(last.configuration, store) !== undefined;
  const identity = { store, cluster: isMember ? cluster : undefined, forming: undefined, reservation: undefined };
  const blank: Store = {
    state: { identity, history: [], seen: new Map(), floor: zeroBallot, level: 1 },
    data: undefined,
    configuration: undefined,
  };
  if (!isMember) return blank;
  const batch = createBatch(blank);
  const { state } = adopt(batch, strictObservers(), blank.state, { cluster, entries: history });
  return { ...applyBatch(batch, { ...blank, state }), data };
}

/** Runs a request through the production code for the epoch check, the acceptor and configuration adoption. */
export function stepStore(store: Store, request: ModelRequest): StoreStep {
  return passesEpochCheck(store, request) ? processRequest(store, request) : { store, answer: undefined };
}

/** Whether the store may process the request (R2, R12). Throws if one epoch has two configurations (R3). */
export function passesEpochCheck({ state }: Store, { configuration, body }: ModelRequest): boolean {
  const header = { cluster, to: state.identity.store, epoch: configuration.epoch, configuration: configuration.id };
  const rejection = new Fence(
    () => state,
    () => true,
  ).check(header, body);
  if (rejection instanceof Error) throw rejection;
  return rejection === undefined;
}

/** Processes a request that has passed the epoch check. */
export function processRequest(
  store: Store,
  { configuration, body }: Pick<ModelRequest, "configuration" | "body">,
): StoreStep {
  const batch = createBatch(store);
  switch (body.kind) {
    case "prepare":
    case "accept":
    case "read":
    case "confirm":
    case "collect":
    case "fill":
    case "install": {
      const answer = vote(batch, strictObservers(), configuration, body);
      return { store: applyBatch(batch, store), answer: successfulResponse(answer) };
    }
    case "adopt": {
      const { state, answer } = adopt(batch, strictObservers(), store.state, { cluster, entries: body.links });
      const after = applyBatch(batch, { ...store, state });
      return { store: after, answer: successfulResponse(answer) };
    }
    case "list":
      return { store, answer: pageOf(store) };
    default:
      throw new Error(`the model's stores are not asked to ${body.kind}`);
  }
}

/** Lists the whole store: at most one key. */
export function pageOf({ data }: Store): ModelResponse {
  const keys = data === undefined ? [] : [dataKey];
  return { kind: "page", page: { keys, last: true, total: keys.length }, record: data };
}

/**
 * Removes a record that holds only a promise, and raises the promise floor (R14). Returns the same store if there is no
 * such record.
 */
export function dropPromiseOf(store: Store): Store {
  const step = dropPromise({ register: store.data, floor: store.state.floor });
  return step.removed ? { ...store, data: step.register, state: { ...store.state, floor: step.floor } } : store;
}

/** Returns a key that identifies a store's state. Its identity is given by its position instead. */
export function keyOfStore({ state, data, configuration }: Store): string {
  const registers = `${keyOfRegister(data)}|${keyOfRegister(configuration)}`;
  return `${keyOfHistory(state.history)}|${registers}|${ballotLabel(state.floor)}`;
}

/** Drops rejections, which are equivalent to no response, and pages, which `pageOf` builds instead. */
function successfulResponse(answer: ResponseBody): ModelResponse | undefined {
  if (answer.kind === "filled" && answer.refused.length > 0) return undefined;
  return answer.kind === "refused" || answer.kind === "page" ? undefined : answer;
}

function createBatch({ state, data, configuration }: Store): PendingBatch {
  const registers = new Map([
    [dataKey, data],
    [configurationKey, configuration],
  ]);
  return new PendingBatch(new RegisterCache(0), registers, state.floor);
}

function applyBatch(batch: PendingBatch, store: Store): Store {
  const { floor } = batch;
  const state = floor === store.state.floor ? store.state : { ...store.state, floor };
  return { state, data: batch.get(dataKey), configuration: batch.get(configurationKey) };
}

/** A store's own ballot counter does not affect its responses. No event is expected, because nothing is forged. */
export function strictObservers(): Parameters<typeof adopt>[1] {
  const observe: Observer = (event) => {
    throw new Error(`a store reported ${JSON.stringify(event)}`);
  };
  return { ballots: new Ballots("" as ProposerId, 0, observe), observe };
}
