import type { Ballot, ProposerId, StoreId } from "@quorate/synod";
import { describe, expect, it } from "vitest";
import type { Link } from "./configuration.ts";
import { type ConfigurationId, type Member, type NodeId, enterJoint, formed, leaveJoint } from "./index.ts";
import { cutOf, unchangedSince, withCut } from "./cut.ts";

const [a, b, c] = ["a", "b", "c"].map(
  (name): Member => ({ node: name as NodeId, store: name as StoreId, address: name }),
) as [Member, Member, Member];
let drawn = 0;
const id = () => `c${++drawn}` as ConfigurationId;
const linkOf = (configuration: Link["configuration"]): Link => {
  return {
    configuration,
    ballot: { epoch: configuration.epoch, counter: 1, proposer: "p" as ProposerId } satisfies Ballot,
  };
};

const first = formed(a, id(), 3);
const joint = enterJoint(first, [a, b, c], id());
const grown = leaveJoint(joint, id());
const cut = withCut(grown, [a.store, b.store], id());

describe("backup snapshot configuration (R25)", () => {
  it("must list a majority of the voters without duplicates, and requires format level 3", () => {
    const taken = (stores: readonly Member[]) => () =>
      withCut(
        grown,
        stores.map(({ store }) => store),
        id(),
      );
    expect(taken([a, c])).not.toThrow();
    expect(taken([a])).toThrow("a majority of the voters");
    expect(taken([a, a])).toThrow("without duplicates");
    expect(() => withCut({ ...grown, level: 2 }, [a.store, b.store], id())).toThrow("requires format level 3");
  });

  it("ends with the next epoch that lists no snapshot stores", () => {
    expect(cutOf(withCut(cut, [], id()))).toEqual([]);
    expect(cutOf(enterJoint(cut, [a], id()))).toEqual([]);
  });

  it("does not change the epoch since which the members are unchanged", () => {
    const chain = [first, joint, grown, cut, withCut(cut, [], id())].map(linkOf);
    expect(chain.map((_, index) => unchangedSince(chain.slice(0, index + 1)))).toEqual([1, 2, 3, 3, 3]);
    expect(unchangedSince([])).toBe(0);
    const earlier = [first, joint, grown, withCut(grown, [], id())].map((each) => linkOf({ ...each, level: 2 }));
    expect(unchangedSince(earlier)).toBe(4);
  });
});
