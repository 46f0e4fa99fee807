import {
  type ConfigurationHistory,
  type Configuration,
  type Member,
  abortJoint,
  enterJoint,
  initialConfiguration,
  leaveJoint,
} from "@quorate/membership";
import { zeroBallot } from "@quorate/synod";
import { describe, expect, it } from "vitest";
import { stageOf } from "./durable-state.ts";

const member = (name: string): Member =>
  ({ node: name, store: `store-${name}`, address: `memory://${name}` }) as Member;
const id = (text: string): Configuration["id"] => text as Configuration["id"];
const historyOf = (...configurations: readonly Configuration[]): ConfigurationHistory =>
  configurations.map((configuration) => ({ configuration, ballot: { ...zeroBallot, counter: configuration.epoch } }));
const identityOf = (name: string) => {
  return { store: member(name).store, cluster: "c", forming: undefined, reservation: undefined };
};
const computeStage = (name: string, history: ConfigurationHistory) => stageOf({ identity: identityOf(name), history });

const alone = initialConfiguration(member("a"), id("1"));
const joint = enterJoint(alone, [member("a"), member("b")], id("2"));
const both = leaveJoint(joint, id("3"));
const aborted = abortJoint(joint, id("4"));

describe("R12: a store's membership stage", () => {
  it.each([
    ["blank without any configuration", "b", historyOf(), { kind: "blank" }],
    ["joining while only the new member set includes it", "b", historyOf(joint), { kind: "joining" }],
    ["member while it is in the old set of a joint configuration", "a", historyOf(alone, joint), { kind: "member" }],
    ["member once its addition is committed", "b", historyOf(joint, both), { kind: "member" }],
    [
      "retired, but not removed, after its addition is aborted",
      "b",
      historyOf(joint, aborted),
      { kind: "retired", removed: false },
    ],
  ] as const)("is %s", (_, name, history, expected) => {
    expect(computeStage(name, history)).toEqual(expected);
  });

  it("is retired and removed once a later configuration excludes it", () => {
    const leaving = enterJoint(both, [member("a")], id("5"));
    const without = leaveJoint(leaving, id("6"));
    expect(computeStage("b", historyOf(joint, both, leaving, without))).toEqual({ kind: "retired", removed: true });
  });

  it("stays retired even if a later configuration includes the store again", () => {
    const again = enterJoint(aborted, [member("a"), member("b")], id("7"));
    expect(computeStage("b", historyOf(joint, aborted, again))).toEqual({ kind: "retired", removed: false });
  });

  it("is cached per configuration history, and recomputed if the identity changes", () => {
    let reads = 0;
    const links = historyOf(joint, both).map((link) => ({
      ...link,
      get configuration() {
        reads++;
        return link.configuration;
      },
    }));
    const state = { identity: identityOf("b"), history: links };
    expect(stageOf(state)).toEqual({ kind: "member" });
    const before = reads;
    expect(stageOf({ ...state })).toEqual({ kind: "member" });
    expect(reads).toBe(before);
    const forming = { token: "t", list: [] };
    expect(stageOf({ ...state, identity: { ...state.identity, forming } })).toEqual({ kind: "forming" });
  });
});
