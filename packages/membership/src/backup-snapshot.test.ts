import type { Ballot, ProposerId, StoreId } from "@quorate/synod";
import { describe, expect, it } from "vitest";
import type { ConfigurationEntry } from "./configuration.ts";
import {
  type ConfigurationId,
  type Member,
  type NodeId,
  enterJoint,
  initialConfiguration,
  leaveJoint,
} from "./index.ts";
import { snapshotStoresOf, membersUnchangedSince, withSnapshot } from "./backup-snapshot.ts";

const [a, b, c] = ["a", "b", "c"].map(
  (name): Member => ({ node: name as NodeId, store: name as StoreId, address: name }),
) as [Member, Member, Member];
let drawn = 0;
const nextConfigurationId = () => `c${++drawn}` as ConfigurationId;
const toHistoryEntry = (configuration: ConfigurationEntry["configuration"]): ConfigurationEntry => {
  return {
    configuration,
    ballot: { epoch: configuration.epoch, counter: 1, proposer: "p" as ProposerId } satisfies Ballot,
  };
};

const first = initialConfiguration(a, nextConfigurationId(), 3);
const joint = enterJoint(first, [a, b, c], nextConfigurationId());
const grown = leaveJoint(joint, nextConfigurationId());
const cut = withSnapshot(grown, [a.store, b.store], nextConfigurationId());

describe("backup snapshot configuration (R25)", () => {
  it("must list a majority of the voters without duplicates, and requires format level 3", () => {
    const snapshotAttempt = (stores: readonly Member[]) => () =>
      withSnapshot(
        grown,
        stores.map(({ store }) => store),
        nextConfigurationId(),
      );
    expect(snapshotAttempt([a, c])).not.toThrow();
    expect(snapshotAttempt([a])).toThrow("a majority of the voters");
    expect(snapshotAttempt([a, a])).toThrow("without duplicates");
    expect(() => withSnapshot({ ...grown, level: 2 }, [a.store, b.store], nextConfigurationId())).toThrow(
      "requires format level 3",
    );
  });

  it("is no longer in effect once a later configuration lists no snapshot stores", () => {
    expect(snapshotStoresOf(withSnapshot(cut, [], nextConfigurationId()))).toEqual([]);
    expect(snapshotStoresOf(enterJoint(cut, [a], nextConfigurationId()))).toEqual([]);
  });

  it("does not count as a change of members when computing the first epoch of the current members", () => {
    const history = [first, joint, grown, cut, withSnapshot(cut, [], nextConfigurationId())].map(toHistoryEntry);
    expect(history.map((_, index) => membersUnchangedSince(history.slice(0, index + 1)))).toEqual([1, 2, 3, 3, 3]);
    expect(membersUnchangedSince([])).toBe(0);
    const earlier = [first, joint, grown, withSnapshot(grown, [], nextConfigurationId())].map((each) =>
      toHistoryEntry({ ...each, level: 2 }),
    );
    expect(membersUnchangedSince(earlier)).toBe(4);
  });
});
