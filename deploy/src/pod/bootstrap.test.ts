import { describe, expect, it } from "vitest";
import { type Pod, type Stage, bootstrapActionOf, isLeaving, othersOf } from "./bootstrap.ts";

const pod = (ordinal: number): Pod => ({
  name: `quorate-${ordinal}`,
  url: `http://quorate-${ordinal}.quorate-peers:4270`,
});
const set = { replicas: 3, first: 0 };
const url = (ordinal: number): string => pod(ordinal).url;
const stages = (...all: readonly Stage[]): ReadonlyMap<string, Stage> =>
  new Map(all.map((stage, index) => [url(index + 1), stage]));

describe("a pod without a membership", () => {
  it("looks for all others that there are to be", () => {
    expect(othersOf(pod(1), set)).toEqual([url(0), url(2)]);
    expect(othersOf(pod(5), { replicas: 2, first: 5 })).toEqual([url(6)]);
  });

  it("makes the cluster only as the first one, and when every other one belongs to none", () => {
    expect(bootstrapActionOf(pod(0), set, stages("blank", "blank"))).toEqual({ kind: "form" });
    expect(bootstrapActionOf(pod(0), { ...set, replicas: 1 }, new Map())).toEqual({ kind: "form" });
    expect(bootstrapActionOf(pod(1), set, stages("blank", "blank"))).toEqual({ kind: "join" });
  });

  it("waits where another one may belong to a cluster, whose data would be out of reach", () => {
    expect(bootstrapActionOf(pod(0), set, stages("blank", undefined))).toMatchObject({
      kind: "wait",
      because: expect.stringContaining(url(2)),
    });
    expect(bootstrapActionOf(pod(0), set, stages("blank", "joining")).kind).toBe("wait");
  });

  it("asks a member, whatever its number: its own volume may have been lost", () => {
    for (const ordinal of [0, 2]) {
      expect(bootstrapActionOf(pod(ordinal), set, stages(undefined, "member"))).toEqual({
        kind: "ask",
        member: url(2),
      });
    }
  });
});

describe("a pod that ends", () => {
  it("leaves the cluster when the set was scaled down below it, and not when it is restarted", () => {
    expect([0, 1, 2, 3, 4].filter((ordinal) => isLeaving(pod(ordinal), set))).toEqual([3, 4]);
  });

  it("stays a member when the set is deleted, or scaled to nothing to stop it for a while", () => {
    expect(isLeaving(pod(0), undefined)).toBe(false);
    expect(isLeaving(pod(0), { ...set, replicas: 0 })).toBe(false);
  });
});
