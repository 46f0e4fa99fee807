import { describe, expect, it } from "vitest";
import { runCommands, put } from "./view.test-support.ts";
import {
  proposeAbort,
  proposeAdd,
  selectCoordinator,
  isChanging,
  membersOf,
  proposeRemove,
  proposeReplace,
  selectRequestNode,
} from "./membership-commands.ts";

const changeCommand = (node: string, target: readonly string[], replace: readonly string[] = []) => ({
  kind: "command",
  command: { kind: "change", node, target, replace },
});

describe("membership commands of the cluster page", () => {
  it("sends a change to the preferred member, or to the first running member if that one is down", async () => {
    const { view } = await runCommands([{ kind: "kill", node: "n1" }]);
    expect(selectCoordinator(view, "n3")).toBe("n3");
    expect(selectCoordinator(view, "n1")).toBe("n2");
    expect(selectCoordinator(view, undefined)).toBe("n2");
  });

  it("sends a client request through the selected node, or through another node if that one is down", async () => {
    const { view } = await runCommands([{ kind: "kill", node: "n1" }]);
    expect(selectRequestNode(view, "n3")).toBe("n3");
    expect(selectRequestNode(view, "n1")).toBe("n2");
    const { view: none } = await runCommands([{ kind: "kill", node: "n1" }], { nodes: 1 });
    expect(selectRequestNode(none, "n1")).toBe("n1");
  });

  it("adds a new node, or reuses a node that was removed earlier", async () => {
    const playback = await runCommands([put]);
    expect(proposeAdd(playback.view, "n1")).toEqual(changeCommand("n1", ["n1", "n2", "n3", "n4"]));
    await playback.do({ kind: "change", node: "n1", target: ["n1", "n2"], replace: [] });
    await playback.advance({ kind: "quiet" });
    expect(membersOf(playback.view)).toEqual(["n1", "n2"]);
    expect(proposeAdd(playback.view, "n1")).toEqual(changeCommand("n1", ["n1", "n2", "n3"]));
  });

  it("removes or replaces a member, but does not remove a non-member or the last member", async () => {
    const { view } = await runCommands([]);
    expect(proposeRemove(view, "n1", "n3")).toEqual(changeCommand("n1", ["n1", "n2"]));
    expect(proposeReplace(view, "n1", "n3")).toEqual(changeCommand("n1", ["n1", "n2", "n4"]));
    expect(proposeRemove(view, "n1", "n4")).toEqual({ kind: "refused", why: "n4 is not a member." });
    const { view: one } = await runCommands([], { nodes: 1 });
    expect(proposeRemove(one, "n1", "n1")).toEqual({ kind: "refused", why: "n1 is the last member." });
  });

  it("replaces the store of a member whose disk was wiped", async () => {
    const { view } = await runCommands([
      { kind: "kill", node: "n3" },
      { kind: "start", node: "n3", disk: "wiped" },
    ]);
    expect(proposeReplace(view, "n1", "n3")).toEqual(changeCommand("n1", ["n1", "n2", "n3"], ["n3"]));
  });

  it("offers abort only during a change, and offers no second change meanwhile", async () => {
    const playback = await runCommands([]);
    expect(isChanging(playback.view)).toBe(false);
    expect(proposeAbort(playback.view, "n1")).toEqual({ kind: "refused", why: "No membership change is in progress." });
    await playback.do({ kind: "change", node: "n1", target: ["n1", "n2", "n3", "n4"], replace: [] });
    expect(proposeAdd(playback.view, "n1")).toEqual({
      kind: "refused",
      why: "A membership change is already in progress.",
    });
    expect(proposeAbort(playback.view, "n1")).toEqual({ kind: "command", command: { kind: "abort", node: "n1" } });
  });

  it("reports that add and abort are unavailable when no member is up", async () => {
    const { view } = await runCommands([]);
    expect(proposeAdd(view, undefined)).toEqual({ kind: "refused", why: "No member is up." });
    expect(proposeAbort(view, undefined)).toEqual({ kind: "refused", why: "No member is up." });
  });
});
