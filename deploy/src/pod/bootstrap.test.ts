import { describe, expect, it } from "vitest";
import { type Pod, type Stage, chooseBootstrapAction, isLeaving, otherPodUrls } from "./bootstrap.ts";

const podAt = (ordinal: number): Pod => ({
  name: `quorate-${ordinal}`,
  url: `http://quorate-${ordinal}.quorate-peers:4270`,
});
const set = { replicas: 3, first: 0 };
const urlOf = (ordinal: number): string => podAt(ordinal).url;
const stagesByUrl = (...all: readonly Stage[]): ReadonlyMap<string, Stage> =>
  new Map(all.map((stage, index) => [urlOf(index + 1), stage]));

describe("bootstrap of a pod that is not a member", () => {
  it("lists the URLs of all other pods of the StatefulSet", () => {
    expect(otherPodUrls(podAt(1), set)).toEqual([urlOf(0), urlOf(2)]);
    expect(otherPodUrls(podAt(5), { replicas: 2, first: 5 })).toEqual([urlOf(6)]);
  });

  it("forms a cluster only in the first pod, and only if no other pod belongs to one", () => {
    expect(chooseBootstrapAction(podAt(0), set, stagesByUrl("blank", "blank"))).toEqual({ kind: "form" });
    expect(chooseBootstrapAction(podAt(0), { ...set, replicas: 1 }, new Map())).toEqual({ kind: "form" });
    expect(chooseBootstrapAction(podAt(1), set, stagesByUrl("blank", "blank"))).toEqual({ kind: "join" });
  });

  it("waits if another pod may belong to an existing cluster", () => {
    expect(chooseBootstrapAction(podAt(0), set, stagesByUrl("blank", undefined))).toMatchObject({
      kind: "wait",
      because: expect.stringContaining(urlOf(2)),
    });
    expect(chooseBootstrapAction(podAt(0), set, stagesByUrl("blank", "joining")).kind).toBe("wait");
  });

  it("queries an existing member regardless of its own ordinal, because its volume may have been lost", () => {
    for (const ordinal of [0, 2]) {
      expect(chooseBootstrapAction(podAt(ordinal), set, stagesByUrl(undefined, "member"))).toEqual({
        kind: "ask",
        member: urlOf(2),
      });
    }
  });
});

describe("a terminating pod", () => {
  it("leaves the cluster only if its ordinal is beyond the replica count", () => {
    expect([0, 1, 2, 3, 4].filter((ordinal) => isLeaving(podAt(ordinal), set))).toEqual([3, 4]);
  });

  it("stays a member if the StatefulSet is deleted or scaled to zero", () => {
    expect(isLeaving(podAt(0), undefined)).toBe(false);
    expect(isLeaving(podAt(0), { ...set, replicas: 0 })).toBe(false);
  });
});
