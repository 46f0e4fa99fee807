import { describe, expect, it } from "vitest";
import { played, put } from "./view.test-support.ts";
import { aborting, adding, askedNode, isChanging, membersOf, removing, replacing, throughNode } from "./wishes.ts";

const change = (node: string, target: readonly string[], replace: readonly string[] = []) => ({
  kind: "command",
  command: { kind: "change", node, target, replace },
});

describe("membership commands of the cluster page", () => {
  it("sends a change to the preferred member, or to the first running member if that one is down", async () => {
    const { view } = await played([{ kind: "kill", node: "n1" }]);
    expect(askedNode(view, "n3")).toBe("n3");
    expect(askedNode(view, "n1")).toBe("n2");
    expect(askedNode(view, undefined)).toBe("n2");
  });

  it("sends a client request through the selected node, or through another node if that one is down", async () => {
    const { view } = await played([{ kind: "kill", node: "n1" }]);
    expect(throughNode(view, "n3")).toBe("n3");
    expect(throughNode(view, "n1")).toBe("n2");
    const { view: none } = await played([{ kind: "kill", node: "n1" }], { nodes: 1 });
    expect(throughNode(none, "n1")).toBe("n1");
  });

  it("adds a new node, or reuses a node that was removed earlier", async () => {
    const playback = await played([put]);
    expect(adding(playback.view, "n1")).toEqual(change("n1", ["n1", "n2", "n3", "n4"]));
    await playback.do({ kind: "change", node: "n1", target: ["n1", "n2"], replace: [] });
    await playback.advance({ kind: "quiet" });
    expect(membersOf(playback.view)).toEqual(["n1", "n2"]);
    expect(adding(playback.view, "n1")).toEqual(change("n1", ["n1", "n2", "n3"]));
  });

  it("removes or replaces a member, but does not remove a non-member or the last member", async () => {
    const { view } = await played([]);
    expect(removing(view, "n1", "n3")).toEqual(change("n1", ["n1", "n2"]));
    expect(replacing(view, "n1", "n3")).toEqual(change("n1", ["n1", "n2", "n4"]));
    expect(removing(view, "n1", "n4")).toEqual({ kind: "refused", why: "n4 is not a member." });
    const { view: one } = await played([], { nodes: 1 });
    expect(removing(one, "n1", "n1")).toEqual({ kind: "refused", why: "n1 is the last member." });
  });

  it("replaces the store of a member whose disk was wiped", async () => {
    const { view } = await played([
      { kind: "kill", node: "n3" },
      { kind: "start", node: "n3", disk: "wiped" },
    ]);
    expect(replacing(view, "n1", "n3")).toEqual(change("n1", ["n1", "n2", "n3"], ["n3"]));
  });

  it("offers abort only during a change, and offers no second change meanwhile", async () => {
    const playback = await played([]);
    expect(isChanging(playback.view)).toBe(false);
    expect(aborting(playback.view, "n1")).toEqual({ kind: "refused", why: "No membership change is in progress." });
    await playback.do({ kind: "change", node: "n1", target: ["n1", "n2", "n3", "n4"], replace: [] });
    expect(adding(playback.view, "n1")).toEqual({
      kind: "refused",
      why: "A membership change is already in progress.",
    });
    expect(aborting(playback.view, "n1")).toEqual({ kind: "command", command: { kind: "abort", node: "n1" } });
  });

  it("reports that add and abort are unavailable when no member is up", async () => {
    const { view } = await played([]);
    expect(adding(view, undefined)).toEqual({ kind: "refused", why: "No member is up." });
    expect(aborting(view, undefined)).toEqual({ kind: "refused", why: "No member is up." });
  });
});
