import {
  type ConfigurationId,
  type ConfigurationEntry,
  abortJoint,
  enterJoint,
  initialConfiguration,
  leaveJoint,
} from "@quorate/membership";
import { type ProposerId, type Register, type StoreId, absurdJump, zeroBallot } from "@quorate/synod";
import { describe, expect, it } from "vitest";
import {
  ballotOf,
  buildChangeEntries,
  cluster,
  buildGrowthHistory,
  memberOf,
} from "../test-support/acceptor.test-support.ts";
import { adopt } from "./adoption.ts";
import { Ballots } from "./ballots.ts";
import { encodeConfiguration } from "../encoding/configuration-codec.ts";
import { type DurableState, type Reservation, readDurableState, stageOf } from "../encoding/durable-state.ts";
import { configurationKey } from "../encoding/keys.ts";
import type { ReplicaEvent } from "../api/ports.ts";
import { RegisterCache } from "../cache/register-cache.ts";
import { PendingBatch } from "./pending-batch.ts";

const [self, b, c] = [memberOf("self"), memberOf("b"), memberOf("c")];
const { first, joint, last } = buildGrowthHistory([b, c, self]);
const next = buildChangeEntries(last, [b, self]);

/** The same three epochs at format level 3, where a store cannot skip missing epochs. */
const firstAtLevel3 = { ...first, configuration: initialConfiguration(b, first.configuration.id, 3) };
const jointAtLevel3 = enterJoint(firstAtLevel3.configuration, [b, c, self], joint.configuration.id);
const lastAtLevel3 = { ...last, configuration: leaveJoint(jointAtLevel3, last.configuration.id) };

const createState = (history: readonly ConfigurationEntry[], reservation?: Reservation): DurableState => ({
  identity: { store: self.store, cluster: history.length === 0 ? undefined : cluster, forming: undefined, reservation },
  history,
  seen: new Map(),
  floor: zeroBallot,
  level: 1,
});

/** Runs an adoption and returns its result together with the writes of its batch. */
function runAdoption(state: DurableState, entries: readonly ConfigurationEntry[], register?: Register) {
  const pending = new PendingBatch(new RegisterCache(10), new Map([[configurationKey, register]]), zeroBallot);
  const events: ReplicaEvent[] = [];
  const observe = (event: ReplicaEvent) => void events.push(event);
  const ballots = new Ballots("self" as ProposerId, 0, observe);
  const step = adopt(pending, { ballots, observe }, state, { cluster, entries });
  const { registers, meta } = pending.toStoreBatch();
  return { ...step, registers, meta: new Map(meta), counter: ballots.counter, events };
}

const epochOf = ({ state }: { readonly state: DurableState }) => state.history.at(-1)?.configuration.epoch;

describe("R3: adopting chosen configurations", () => {
  it("validates each offered configuration and advances to the last one", () => {
    expect(runAdoption(createState([first, joint]), [last]).answer).toEqual({ kind: "adopted", epoch: 3 });
    const step = runAdoption(createState([first, joint]), [last, next.joint]);
    expect(step.answer).toEqual({ kind: "adopted", epoch: 4 });
    expect(step.link).toBe(next.joint);
    expect(step.state.history).toEqual([first, joint, last, next.joint]);
  });

  it("skips the configurations it already has and adopts the rest", () => {
    expect(epochOf(runAdoption(createState([first, joint]), [first, joint, last]))).toBe(3);
  });

  it.each([
    ["nothing", []],
    ["its current history", [first, joint]],
    ["an older part of its history", [first]],
  ])("keeps its epoch and writes nothing when offered %s", (_, links) => {
    const step = runAdoption(createState([first, joint]), links);
    expect(step).toMatchObject({ answer: { kind: "adopted", epoch: 2 }, link: undefined, registers: [] });
    expect(step.meta.size).toBe(0);
  });

  it("requests the missing configurations if there is a gap below format level 4", () => {
    const step = runAdoption(createState([firstAtLevel3]), [lastAtLevel3]);
    expect(step).toMatchObject({ answer: { kind: "refused", why: "behind", epoch: 1 }, link: undefined });
    expect(step.state.history).toEqual([firstAtLevel3]);
  });

  it("throws if a known epoch is offered with a different configuration id", () => {
    const forged = { ...joint, configuration: { ...joint.configuration, id: toConfigurationId("forged") } };
    expect(() => runAdoption(createState([first, joint]), [forged])).toThrow(/two different configurations/);
  });

  it.each<readonly [string, readonly ConfigurationEntry[]]>([
    [
      "a successor with the wrong parent",
      [joint, { ...last, configuration: { ...last.configuration, parent: toConfigurationId("x") } }],
    ],
    ["a successor chosen at a lower ballot", [joint, { ...last, ballot: zeroBallot }]],
  ])("rejects and reports %s, and adopts none of the offered configurations", (_, links) => {
    for (const history of [[], [first]]) {
      const step = runAdoption(createState(history), history.length === 0 ? [first, ...links, next.joint] : links);
      expect(step).toMatchObject({ answer: { kind: "refused", why: "wrong-epoch" }, link: undefined, registers: [] });
      expect(step.state.history).toEqual(history);
      expect(step.meta.size).toBe(0);
      expect(step.events).toMatchObject([{ kind: "unfit-link", epoch: 3 }]);
    }
  });

  it("rejects and reports a configuration chosen at an implausibly high ballot (R20)", () => {
    const counter = 2 * absurdJump;
    const step = runAdoption(createState([first]), [joint, { ...last, ballot: ballotOf(counter, 2) }]);
    expect(step).toMatchObject({ answer: { kind: "refused", why: "absurd-counter" }, link: undefined, registers: [] });
    expect(step.meta.size).toBe(0);
    expect(epochOf(step)).toBe(1);
    expect(step.events).toMatchObject([{ kind: "absurd-counter", counter }]);
  });
});

describe("R3: the batch that an adoption writes", () => {
  it("contains the new history entries, the store's identity, and the last configuration as an accepted value", () => {
    const { meta, registers, state } = runAdoption(createState([first]), [joint, last]);
    const value = encodeConfiguration(last.configuration);
    expect(registers).toEqual([[configurationKey, { promised: last.ballot, accepted: last.ballot, value }]]);
    const names = ["link/0000000000000002", "link/0000000000000003", "identity"];
    expect([...meta.keys()]).toEqual(names);
    expect(state.identity.cluster).toBe(cluster);
  });

  it("is read back as the same state after a restart", () => {
    const { meta, state } = runAdoption(createState([]), [first, joint, last]);
    const written = [...meta].flatMap(([name, value]) => (value === undefined ? [] : [[name, value] as const]));
    expect(readDurableState({ meta: new Map(written), level: state.level })).toEqual(state);
  });

  it("preserves a higher promise, which does not block the adoption", () => {
    const promised = ballotOf(90, 2);
    const { registers } = runAdoption(createState([first, joint]), [last], {
      promised,
      accepted: zeroBallot,
      value: undefined,
    });
    expect(registers).toMatchObject([[configurationKey, { promised, accepted: last.ballot }]]);
  });

  it("does not overwrite a value accepted at a higher ballot", () => {
    const higher: Register = { promised: ballotOf(90, 2), accepted: ballotOf(90, 2), value: new Uint8Array([1]) };
    const step = runAdoption(createState([first, joint]), [last], higher);
    expect(step.registers).toEqual([]);
    expect(epochOf(step)).toBe(3);
  });

  it("raises the ballot counter to that of the adopted ballots (R20)", () => {
    expect(runAdoption(createState([first]), [joint, last]).counter).toBe(last.ballot.counter);
  });
});

describe("R3, R12: a store without a configuration", () => {
  it("adopts a configuration that includes it", () => {
    expect(epochOf(runAdoption(createState([]), [joint]))).toBe(2);
  });

  it("keeps the preceding configurations, so that it can update lagging stores", () => {
    const { state } = runAdoption(createState([]), [first, joint, last]);
    expect(state.history).toEqual([first, joint, last]);
  });

  it("rejects a configuration that does not include it", () => {
    const step = runAdoption(createState([]), [first]);
    expect(step).toMatchObject({ answer: { kind: "refused", why: "not-voting" }, link: undefined, registers: [] });
    expect(step.state.identity.cluster).toBeUndefined();
  });

  it("rejects a history with a gap below format level 4", () => {
    expect(runAdoption(createState([]), [firstAtLevel3, lastAtLevel3]).answer).toEqual({
      kind: "refused",
      why: "behind",
      epoch: 0,
    });
  });

  const createReservedState = (former: StoreId) => createState([], { token: "t", list: [], former });

  it("adopts a configuration that includes the node that reserved it for bootstrap, and clears the reservation", () => {
    const { state } = runAdoption(createReservedState(b.store), [joint]);
    expect(state.identity).toMatchObject({ cluster, reservation: undefined });
  });

  it("rejects a configuration that lacks the node that reserved it for bootstrap", () => {
    expect(runAdoption(createReservedState("store-other" as StoreId), [joint]).answer).toMatchObject({
      why: "not-voting",
    });
  });
});

describe("R12: a store whose earlier addition was aborted", () => {
  // The change to b, c and self was aborted and is now retried.
  const aborted: ConfigurationEntry = {
    configuration: abortJoint(joint.configuration, toConfigurationId("a3")),
    ballot: ballotOf(3, 2),
  };
  const again = buildChangeEntries(aborted, [b, c, self]);
  const history = [first, joint, aborted, again.joint];

  it("is not retired if it never adopted the aborted change, and keeps only the later entries", () => {
    for (const links of [history, [...history, again.last]]) {
      const step = runAdoption(createState([]), links);
      expect(step.answer).toEqual({ kind: "adopted", epoch: links.length });
      expect(step.state.history).toEqual(links.slice(2));
      expect([...step.meta.keys()].filter((name) => name.startsWith("link/"))).toHaveLength(links.length - 2);
      expect(stageOf(step.state).kind).toBe(links.length === 4 ? "joining" : "member");
    }
  });

  it("keeps the entire history if it was added only once, or the last entry excludes it", () => {
    expect(runAdoption(createState([]), [first, joint, last]).state.history).toEqual([first, joint, last]);
    const { state, answer } = runAdoption(createState([]), [first, joint, aborted]);
    expect(state.history).toEqual([first, joint, aborted]);
    expect(answer).toEqual({ kind: "adopted", epoch: 3 });
    expect(stageOf(state)).toEqual({ kind: "retired", removed: false });
  });

  it("is retired if it adopted the aborted change, and rejects the retried change (R10)", () => {
    for (const links of [[again.joint], [aborted, again.joint], []]) {
      const before = createState(
        links.length === 1 ? [first, joint, aborted] : links.length === 2 ? [first, joint] : history,
      );
      const step = runAdoption(before, links);
      expect(step.state.history).toEqual(history);
      expect(step.answer).toMatchObject({ kind: "refused", why: "not-voting" });
    }
  });

  it("acknowledges the configuration that excludes it, so that it can be shut down (R11)", () => {
    expect(runAdoption(createState([first, joint]), [aborted]).answer).toEqual({ kind: "adopted", epoch: 3 });
  });
});

function toConfigurationId(name: string): ConfigurationId {
  return name as ConfigurationId;
}
