import type { Inspected, Member, StoredRegister } from "@quorate/client";
import { describe, expect, it } from "vitest";
import { type MemberResponse, explainRegister, formatRegisterName } from "./explanation.ts";

const createMember = (name: string): Member => ({ name, storeId: `s-${name}`, peerUrl: `http://${name}:1` });
const createConfiguration = (...names: string[]) => ({
  epoch: 3,
  joint: false,
  members: names.map(createMember),
  joining: [] as Member[],
});

const empty = {
  bytes: 0,
  revision: undefined,
  version: undefined,
  value: undefined,
  lease: undefined,
  hold: undefined,
  note: undefined,
  alarms: [],
  collection: undefined,
} as const;

/**
 * Builds the response of a store with the given accepted and promised ballots. The process ID of n1 is p1, and so on.
 */
function responseWithBallots(
  name: string,
  accepted?: string,
  promised = accepted ?? "3.1.p9",
  more: Partial<StoredRegister> = {},
): MemberResponse {
  const kind = accepted === undefined ? "promise" : "value";
  const register = { ...empty, kind, promised, accepted, version: 4, ...more } as const;
  const process = name.replace("n", "p");
  const answer: Inspected = {
    ...createConfiguration(),
    clusterId: "c",
    member: name,
    storeId: `s-${name}`,
    stage: "member",
    process,
    register,
  };
  return { member: createMember(name), answer, error: undefined };
}

const responseWithoutRegister = (name: string): MemberResponse => {
  const { answer, ...response } = responseWithBallots(name);
  return { ...response, answer: answer && { ...answer, register: undefined } };
};
const noResponse = (name: string): MemberResponse => ({ member: createMember(name), answer: undefined, error: "gone" });

const three = createConfiguration("n1", "n2", "n3");

describe("explainRegister", () => {
  it("does not count a suspended voter or a witness toward the quorum", () => {
    const members: Member[] = [
      createMember("n1"),
      { ...createMember("n2"), role: "suspended" },
      { ...createMember("n3"), role: "witness" },
    ];
    const { chosen, standings } = explainRegister({ ...three, members }, [
      responseWithBallots("n1", "3.2.p1"),
      responseWithBallots("n2", "3.9.p2"),
      responseWithoutRegister("n3"),
    ]);
    expect(chosen).toEqual({ ballot: "3.2.p1", members: ["n1"] });
    expect(standings).toEqual(["chosen", "nonvoting", "nonvoting"]);
  });

  it("reports the chosen ballot, the members that lag, and the proposer that can skip the prepare phase", () => {
    const all = [
      responseWithBallots("n1", "3.7.p1", "3.8.p1"),
      responseWithBallots("n2", "3.7.p1", "3.8.p1"),
      responseWithBallots("n3", "3.5.p2", "3.5.p2"),
    ];
    expect(explainRegister(three, all)).toMatchObject({
      chosen: { ballot: "3.7.p1", members: ["n1", "n2"] },
      standings: ["chosen", "chosen", "behind"],
      next: expect.stringMatching(/version 4.*one round trip through n1/),
    });
  });

  it("compares ballot counters numerically, and predicts two round trips if an unknown process holds the promise", () => {
    const all = [
      responseWithBallots("n1", "3.10.p9", "3.11.p9"),
      responseWithBallots("n2", "3.10.p9", "3.11.p9"),
      responseWithBallots("n3", "3.9.p9"),
    ];
    const { standings, next } = explainRegister(three, all);
    expect(standings).toEqual(["chosen", "chosen", "behind"]);
    expect(next).toContain("takes two round trips");
  });

  it("explains both possible outcomes of a ballot that only one member accepted", () => {
    const all = [
      responseWithBallots("n1", "3.9.p1"),
      responseWithBallots("n2", "3.7.p1"),
      responseWithBallots("n3", "3.7.p1"),
    ];
    const { chosen, standings, next } = explainRegister(three, all);
    expect(chosen).toEqual({ ballot: "3.7.p1", members: ["n2", "n3"] });
    expect(standings).toEqual(["unconfirmed", "chosen", "chosen"]);
    expect(next).toMatch(/only n1 accepted.*otherwise .*the quorum/);
  });

  it("reports no chosen ballot if only a minority has accepted one", () => {
    const all = [responseWithBallots("n1", "3.9.p1"), noResponse("n2"), responseWithoutRegister("n3")];
    const { chosen, standings, next } = explainRegister(three, all);
    expect(chosen).toBeUndefined();
    expect(standings).toEqual(["unconfirmed", "silent", "behind"]);
    expect(next).toContain("only n1 accepted");
  });

  it("predicts NO_QUORUM and lists the required members if too few respond", () => {
    const { next } = explainRegister(three, [responseWithBallots("n1", "3.9.p1"), noResponse("n2"), noResponse("n3")]);
    expect(next).toMatch(/2 of n1, n2, n3.*only n1 .*NO_QUORUM/);
  });

  it("ignores a response from a different store at a member's URL", () => {
    const other = responseWithBallots("n2", "3.9.p1");
    const replaced = { ...other, answer: other.answer && { ...other.answer, storeId: "s-new" } };
    const { standings, next } = explainRegister(three, [
      responseWithBallots("n1", "3.9.p1"),
      replaced,
      noResponse("n3"),
    ]);
    expect(standings).toEqual(["unconfirmed", "silent", "silent"]);
    expect(next).toContain("NO_QUORUM");
  });

  it("requires a majority of both member sets in a joint configuration", () => {
    const joint = { ...createConfiguration("n1"), joint: true, joining: ["n2", "n3"].map(createMember) };
    const all = [responseWithBallots("n1", "3.9.p1"), responseWithBallots("n2", "3.9.p1"), noResponse("n3")];
    const { chosen, next } = explainRegister(joint, all);
    expect(chosen).toBeUndefined();
    expect(next).toContain("1 of n1, and 2 of n2, n3, but only n1 and n2");
  });

  it("predicts that a write prepares again after a membership change (R1)", () => {
    const all = ["n1", "n2", "n3"].map((name) => responseWithBallots(name, "2.9.p1"));
    const { next } = explainRegister(three, all);
    expect(next).toContain("returns version 4, and the next write takes two round trips, because");
  });

  it("predicts that a read finds no value for a missing or deleted key", () => {
    const names = ["n1", "n2", "n3"];
    expect(explainRegister(three, names.map(responseWithoutRegister))).toMatchObject({
      chosen: undefined,
      standings: ["empty", "empty", "empty"],
      next: "the next read finds no value, and the next write creates one",
    });
    const deleted = names.map((name) =>
      responseWithBallots(name, "3.4.p1", "3.4.p1", { kind: "deleted", version: undefined }),
    );
    expect(explainRegister(three, deleted).next).toMatch(/^the next read finds no value, and the next write takes two/);
  });

  it("predicts that a read finds no value for a deleted instance with undelivered messages", () => {
    const pending = { messages: 1, effects: 0, stateless: true };
    const all = ["n1", "n2", "n3"].map((name) => responseWithBallots(name, "3.4.p1", "3.4.p1", { pending }));
    expect(explainRegister(three, all).next).toMatch(/^the next read finds no value/);
  });

  it("reports the transaction that has locked the register, and its primary key", () => {
    const hold = { transaction: "t1", home: "kv/a\nb" };
    const all = ["n1", "n2", "n3"].map((name) => responseWithBallots(name, "3.4.p1", "3.4.p1", { hold }));
    expect(explainRegister(three, all).next).toMatch(/transaction t1.*key "a\\nb"/);
  });
});

it("formatRegisterName formats a register as a key or as a machine instance", () => {
  expect(formatRegisterName("kv/a/b")).toBe('key "a/b"');
  expect(formatRegisterName("machine/icbm/launch/1")).toBe('machine "icbm", id "launch/1"');
  expect(formatRegisterName("time/lock/x")).toBe('"time/lock/x"');
});
