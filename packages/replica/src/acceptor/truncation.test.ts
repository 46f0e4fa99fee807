import {
  type Configuration,
  type ConfigurationId,
  type ConfigurationEntry,
  type Member,
  type Stable,
  abortJoint,
  enterJoint,
  initialConfiguration,
  leaveJoint,
} from "@quorate/membership";
import { findMember, membersUnchangedSince, withSnapshot } from "@quorate/membership/internal";
import { type ProposerId, zeroBallot } from "@quorate/synod";
import { describe, expect, it } from "vitest";
import { surveyStores } from "../restore/survey.ts";
import { RegisterCache } from "../cache/register-cache.ts";
import {
  type DurableState,
  createBlankState,
  encodeIdentityMeta,
  readDurableState,
  stageOf,
} from "../encoding/durable-state.ts";
import { configurationKey } from "../encoding/keys.ts";
import { ballotOf, cluster, memberOf } from "../test-support/acceptor.test-support.ts";
import { adopt } from "./adoption.ts";
import { Ballots } from "./ballots.ts";
import { PendingBatch } from "./pending-batch.ts";

const [a, x, y] = [memberOf("a"), memberOf("x"), memberOf("y")];

const toHistoryEntry = (configuration: Configuration): ConfigurationEntry => ({
  configuration,
  ballot: ballotOf(1, configuration.epoch - 1),
});
const nextConfigurationId = ({ epoch }: Configuration) => `c${epoch + 1}` as ConfigurationId;

type Step = (from: Configuration) => Configuration;
const backup: Step = (from) => withSnapshot(from as Stable, [], nextConfigurationId(from));
const commit: Step = (from) => leaveJoint(from, nextConfigurationId(from));
const abort: Step = (from) => abortJoint(from, nextConfigurationId(from));
const toggleMember =
  (member: Member): Step =>
  (from) => {
    const { members } = from as Stable;
    const target = members.includes(member) ? members.filter((each) => each !== member) : [...members, member];
    return enterJoint(from, target, nextConfigurationId(from));
  };

function buildHistory(level: number, ...steps: readonly Step[]): readonly ConfigurationEntry[] {
  let last: Configuration = initialConfiguration(a, "c1" as ConfigurationId, level);
  return [toHistoryEntry(last), ...steps.map((step) => toHistoryEntry((last = step(last))))];
}

/** The records of a store, which is reopened for every adoption. */
class Disk {
  readonly meta: Map<string, Uint8Array>;
  readonly #retainedLinks: number;

  constructor({ store }: Member, retainedLinks: number) {
    this.meta = new Map([encodeIdentityMeta(createBlankState(store).identity)]);
    this.#retainedLinks = retainedLinks;
  }

  get state(): DurableState {
    return readDurableState(this) as DurableState;
  }

  get epochs(): readonly number[] {
    return this.state.history.map(({ configuration }) => configuration.epoch);
  }

  adopt(entries: readonly ConfigurationEntry[]) {
    const pending = new PendingBatch(new RegisterCache(10), new Map([[configurationKey, undefined]]), zeroBallot);
    const reporters = { ballots: new Ballots("self" as ProposerId, 0, () => {}), observe: () => {} };
    const { answer } = adopt(pending, reporters, this.state, { cluster, entries }, this.#retainedLinks);
    const { meta, registers, level } = pending.toStoreBatch();
    for (const [name, value] of meta) {
      if (value === undefined) this.meta.delete(name);
      else this.meta.set(name, value);
    }
    return { answer, registers, level };
  }
}

function createDisk(member: Member, links: readonly ConfigurationEntry[], retainedLinks = 256): Disk {
  const disk = new Disk(member, retainedLinks);
  disk.adopt(links);
  return disk;
}

/** x is added by an aborted change at epoch 2, and again by the change at epoch 5. */
const addedTwice = buildHistory(4, toggleMember(x), abort, backup, toggleMember(x), commit);
const backups = buildHistory(4, backup, backup, backup, backup);

describe("T1 to T3: a store that skips epochs, in every configuration history of up to seven epochs", () => {
  function* enumerateHistories(history: readonly ConfigurationEntry[]): Generator<readonly ConfigurationEntry[]> {
    yield history;
    const last = history.at(-1)?.configuration as Configuration;
    if (history.length === 7) return;
    for (const step of last.kind === "joint" ? [commit, abort] : [backup, toggleMember(x), toggleMember(y)]) {
      yield* enumerateHistories([...history, toHistoryEntry(step(last))]);
    }
  }

  it("is retired exactly if adopting the full history would retire it, and keeps the first epoch of the current members", () => {
    const verdicts = new Set<string>();
    for (const history of enumerateHistories(buildHistory(4))) {
      const named = history.map(({ configuration }) => findMember(configuration, x.store) !== undefined);
      const lastJoint = history.findLastIndex(({ configuration }) => configuration.kind === "joint");
      expect(membersUnchangedSince(history.slice(-1))).toBe(Math.min(history.length, lastJoint + 2));
      for (let length = 1; length < history.length; length++) {
        if (!named[length - 1]) continue;
        const disk = createDisk(x, history.slice(0, length), 1);
        disk.adopt(history.slice(-1));
        const isRetired = named.slice(length).includes(false);
        expect(stageOf(disk.state).kind === "retired", `${named.join()} from ${length}`).toBe(isRetired);
        verdicts.add(`${named.at(-1) === true ? "named" : "left out"}, ${isRetired ? "retired" : "voting"}`);
      }
    }
    expect([...verdicts].toSorted()).toEqual(["left out, retired", "named, retired", "named, voting"]);
  });
});

describe("T2: the retirement of a removed store", () => {
  it("persists across a restart after the configuration that caused it is truncated", () => {
    const disk = createDisk(x, addedTwice.slice(0, 2), 1);
    for (const link of addedTwice.slice(2)) disk.adopt([link]);
    expect(disk.epochs).toEqual([6]);
    expect(stageOf(disk.state)).toEqual({ kind: "retired", removed: false });
  });

  it("is derived from the history if the store lacks it", () => {
    const disk = createDisk(x, addedTwice.slice(0, 2));
    disk.adopt(addedTwice.slice(0, 5));
    const { retired: _, ...identity } = disk.state.identity;
    disk.meta.set(...encodeIdentityMeta(identity));
    disk.adopt(addedTwice.slice(5));
    expect(disk.state.identity.retired).toEqual({ removed: false });
  });

  it("distinguishes a removed member from an aborted join with only one retained configuration", () => {
    const history = buildHistory(4, toggleMember(x), commit, toggleMember(x), commit);
    const disk = createDisk(x, history.slice(0, 4), 1);
    disk.adopt(history.slice(4));
    expect(stageOf(disk.state)).toEqual({ kind: "retired", removed: true });
  });
});

describe("T3: skipping over missing configurations", () => {
  it("is rejected by a store whose join was aborted, and retires it even if it was added again", () => {
    const disk = createDisk(x, addedTwice.slice(0, 2));
    expect(disk.adopt(addedTwice.slice(-1)).answer).toMatchObject({ kind: "refused", why: "not-voting" });
    expect(stageOf(disk.state)).toEqual({ kind: "retired", removed: false });
  });

  it("does not retire a blank store, which never voted", () => {
    expect(stageOf(createDisk(x, addedTwice.slice(-1)).state)).toEqual({ kind: "member" });
  });

  it("is simulated by disaster recovery, which excludes a store that would be retired as a result", () => {
    const remains = [createDisk(a, addedTwice), createDisk(x, addedTwice.slice(0, 2))].map(({ meta }) => ({
      head: { sequence: 1, registers: 1, counter: 1, meta },
      list: () => Promise.resolve({ entries: [], last: true }),
    }));
    expect(surveyStores(remains)).toMatchObject({ strangers: [remains[1]], missing: [x], isMajority: false });
  });
});

describe("T4: a store that truncates its configuration history", () => {
  it("keeps only the most recent configurations", () => {
    const disk = createDisk(a, backups.slice(0, 4), 3);
    expect(disk.epochs).toEqual([2, 3, 4]);
    disk.adopt(backups);
    expect(disk.epochs).toEqual([3, 4, 5]);
  });

  it("writes the new entry and the configuration register, and deletes all older entries, in one batch when it skips epochs", () => {
    const disk = createDisk(a, backups.slice(0, 2));
    const { answer, registers, level } = disk.adopt(backups.slice(-1));
    expect({ answer, level }).toEqual({ answer: { kind: "adopted", epoch: 5 }, level: 4 });
    expect(registers).toMatchObject([[configurationKey, { accepted: backups[4]?.ballot }]]);
    expect(disk.epochs).toEqual([5]);
  });

  it.each<readonly [string, (link: ConfigurationEntry) => ConfigurationEntry, string]>([
    ["a lower ballot", (link) => ({ ...link, ballot: zeroBallot }), "wrong-epoch"],
    ["an implausibly high ballot", (link) => ({ ...link, ballot: ballotOf(2 ** 52, 4) }), "absurd-counter"],
    ["an unknown level", (link) => ({ ...link, configuration: { ...link.configuration, level: 99 } }), "not-voting"],
    ["no `joined`", (link) => ({ ...link, configuration: { ...link.configuration, joined: [] } }), "wrong-epoch"],
  ])("refuses to skip ahead to a configuration with %s", (_, change, why) => {
    const disk = createDisk(a, backups.slice(0, 2));
    expect(disk.adopt(backups.slice(-1).map(change)).answer).toMatchObject({ kind: "refused", why });
    expect(disk.epochs).toEqual([1, 2]);
  });
});

describe("T5: a store below format level 4", () => {
  it("keeps its entire configuration history, and refuses to skip missing epochs", () => {
    const history = buildHistory(3, backup, backup, backup, backup);
    const disk = createDisk(a, history.slice(0, 3), 1);
    expect(disk.adopt(history.slice(-1)).answer).toEqual({ kind: "refused", why: "behind", epoch: 3 });
    expect(disk.epochs).toEqual([1, 2, 3]);
  });
});
