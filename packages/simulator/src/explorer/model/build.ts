import {
  type ConfigurationHistory,
  type ConfigurationId,
  type Member,
  type NodeId,
  type Stable,
  featureLevels,
  roleIn,
} from "@quorate/membership";
import { roleFields } from "@quorate/membership/internal";
import { type Change, applyOperations, encodeEnvelope } from "@quorate/replica/internal";
import { type Ballot, type ProposerId, type Register, type StoreId, zeroBallot } from "@quorate/synod";
import { bytesOf } from "../../text.ts";
import { currentConfiguration } from "./agent.ts";
import type { OperationPlan } from "./proposer.ts";
import { type ModelRequest, dataKey } from "./request.ts";
import type { StoreState } from "./store-state.ts";
import { createStore } from "./store.ts";

/** The epoch that models start in. */
const firstEpoch = 1;
/** The ballot of the initial state, which is lower than any ballot that an agent uses. */
const initialBallot: Ballot = { epoch: firstEpoch, counter: 1, proposer: "0" as ProposerId };

/** Returns the first configuration of a cluster, at format level 1 or at the level that allows roles. */
export function initialHistory(names: string, allowsRoles: boolean = false): ConfigurationHistory {
  const list = membersNamed(names);
  const configuration: Stable = {
    kind: "stable",
    epoch: firstEpoch,
    id: "c1" as ConfigurationId,
    parent: undefined,
    ...(allowsRoles ? { level: featureLevels.roles, since: firstEpoch, joined: list.map(() => firstEpoch) } : {}),
    members: list,
  };
  return [{ configuration, ballot: initialBallot }];
}

/** The initial state of a cluster's members. */
export interface InitialCluster {
  /** The initial state of each store. Stores of the same kind are interchangeable and adjacent. */
  readonly storeStates: readonly StoreState[];
  readonly stores: readonly StoreId[];
  /** The accept that wrote the stores' initial value, if they have one. */
  readonly initialAccept: ModelRequest | undefined;
}

/**
 * Builds the initial stores. Each string in `kinds` names a set of interchangeable stores. If `operation` is given,
 * every voter has accepted its result.
 */
export function buildInitialCluster(
  history: ConfigurationHistory,
  kinds: readonly string[],
  operation: OperationPlan | undefined,
): InitialCluster {
  const configuration = currentConfiguration(history);
  const ballot = initialBallot;
  const input = { envelope: undefined, floor: zeroBallot, ballot, origin: ballot.proposer, lastNumber: 0 };
  const { envelope } = applyOperations(operation ? [{ change: operation.change, doubt: undefined }] : [], input);
  const value = encodeEnvelope(envelope);
  const data: Register | undefined = operation && { promised: ballot, accepted: ballot, value };
  const storeStates = kinds.flatMap((names, kind) =>
    membersNamed(names).map((each): StoreState => {
      const isVoter = roleIn(configuration, each.store) === "voter";
      const store = createStore(each, history, isVoter ? data : undefined);
      return { kind, durable: store, memory: store, held: [], responses: [], votes: [] };
    }),
  );
  const initialAccept: ModelRequest | undefined = operation && {
    attempt: "0",
    configuration,
    places: [],
    body: { kind: "accept", key: dataKey, ballot, value, next: undefined },
    round: { ground: zeroBallot, stale: false, applied: [operation.name], deletes: envelope.payload === undefined },
  };
  const stores = kinds.flatMap((names) => membersNamed(names).map(({ store }) => store));
  return { storeStates, stores, initialAccept };
}

/** Returns an operation that appends its name to the value. */
export function appendOperation(name: string): OperationPlan {
  const change: Change<unknown> = (current) => {
    const before = current === undefined ? [] : [...current.payload];
    return { kind: "write", payload: Uint8Array.from([...before, ...bytesOf(name)]), output: undefined };
  };
  return { name, change };
}

/** Returns an operation that writes its name if the key does not exist. */
export function createOperation(name: string): OperationPlan {
  const change: Change<unknown> = (current) =>
    current === undefined ? { kind: "write", payload: bytesOf(name), output: true } : { kind: "keep", output: false };
  return { name, change };
}

/** Returns an operation that deletes the key. */
export function deleteOperation(name: string): OperationPlan {
  const change: Change<unknown> = (current) =>
    current === undefined ? { kind: "keep", output: false } : { kind: "delete", output: true };
  return { name, change };
}

/** One member for each letter, which is the name of its node, its store and its address. `w` is a witness. */
export function membersNamed(names: string): readonly Member[] {
  return Array.from(names, (name) => ({
    node: name as NodeId,
    store: name as StoreId,
    address: name,
    ...roleFields(name === "w" ? "witness" : "voter"),
  }));
}
