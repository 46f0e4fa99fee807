import { describe, expect, it } from "vitest";
import { type Pod, type Stage, chooseBootstrapAction, isLeaving, otherPodUrls } from "./bootstrap.ts";

const pod = (ordinal: number): Pod => ({
  name: `quorate-${ordinal}`,
  url: `http://quorate-${ordinal}.quorate-peers:4270`,
});
const set = { replicas: 3, first: 0 };
const url = (ordinal: number): string => pod(ordinal).url;
const stages = (...all: readonly Stage[]): ReadonlyMap<string, Stage> =>
  new Map(all.map((stage, index) => [url(index + 1), stage]));

describe("bootstrap of a pod that is not a member", () => {
  it("lists the URLs of all other pods of the StatefulSet", () => {
    expect(otherPodUrls(pod(1), set)).toEqual([url(0), url(2)]);
    expect(otherPodUrls(pod(5), { replicas: 2, first: 5 })).toEqual([url(6)]);
  });

  it("forms a cluster only in the first pod, and only if no other pod belongs to one", () => {
    expect(chooseBootstrapAction(pod(0), set, stages("blank", "blank"))).toEqual({ kind: "form" });
    expect(chooseBootstrapAction(pod(0), { ...set, replicas: 1 }, new Map())).toEqual({ kind: "form" });
    expect(chooseBootstrapAction(pod(1), set, stages("blank", "blank"))).toEqual({ kind: "join" });
  });

  it("waits if another pod may belong to an existing cluster", () => {
    expect(chooseBootstrapAction(pod(0), set, stages("blank", undefined))).toMatchObject({
      kind: "wait",
      because: expect.stringContaining(url(2)),
    });
    expect(chooseBootstrapAction(pod(0), set, stages("blank", "joining")).kind).toBe("wait");
  });

  it("queries an existing member regardless of its own ordinal, because its volume may have been lost", () => {
    for (const ordinal of [0, 2]) {
      expect(chooseBootstrapAction(pod(ordinal), set, stages(undefined, "member"))).toEqual({
        kind: "ask",
        member: url(2),
      });
    }
  });
});

describe("a terminating pod", () => {
  it("leaves the cluster only if its ordinal is beyond the replica count", () => {
    expect([0, 1, 2, 3, 4].filter((ordinal) => isLeaving(pod(ordinal), set))).toEqual([3, 4]);
  });

  it("stays a member if the StatefulSet is deleted or scaled to zero", () => {
    expect(isLeaving(pod(0), undefined)).toBe(false);
    expect(isLeaving(pod(0), { ...set, replicas: 0 })).toBe(false);
  });
});
