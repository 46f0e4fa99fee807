import { expect, it } from "vitest";
import type { ChangeEvent, ChangeRequest } from "../change.ts";
import { beginChange, stepChange } from "./coordinator.ts";
import {
  cluster,
  configurationIds,
  createChangeRequest,
  createStableEntry,
  limits,
  member,
} from "./fake-cluster.test-support.ts";

const secure = "1@https://n1 2@https://n2";

/** Begins a change from three members with TLS, and delivers the events at their times. */
function stageAfter(
  target: string,
  events: readonly (readonly [number, ChangeEvent])[],
  options: Partial<ChangeRequest> = {},
) {
  const request = createChangeRequest(target, { replaceWiped: true, ...options });
  const current = createStableEntry(`${secure} 3@https://n3`);
  const first = beginChange({
    self: member("1").store,
    ids: configurationIds("a"),
    limits,
    now: 0,
    current,
    request,
    cluster,
    version: 1,
    isAssessed: true,
  });
  return events.reduce(({ state }, [now, event]) => stepChange(state, event, now), first).state.stage;
}

function blankAt(address: string): ChangeEvent {
  const { node, store } = member("3b");
  return { kind: "probed", address, answer: { node, store, stage: "blank", cluster: undefined, version: 1 } };
}

it("rejects a wiped member that returns without TLS, unless the change is forced", () => {
  const events = [[0, blankAt("http://n3")]] as const;
  expect(stageAfter(`${secure} 3`, events)).toMatchObject({ result: { refusal: { reason: "UNSAFE_RECONFIG" } } });
  expect(stageAfter(`${secure} 3`, events, { allowDegraded: true }).kind).toBe("probing");
});

it("keeps the planned members once the search has ended, because they may have been assessed", () => {
  const target = `${secure} 3@https://n3 4@https://n4`;
  const ticks = [500, 1_000, 1_500, 2_000].map((now) => [now, { kind: "tick" }] as const);
  const entriesAfter = (events: Parameters<typeof stageAfter>[1]) => {
    const stage = stageAfter(target, events);
    return stage.kind === "probing" && stage.entries.map(({ kind }) => kind).join(" ");
  };
  expect(entriesAfter([...ticks.slice(0, 3), [1_500, blankAt("https://n3")]])).toBe("keep keep probe probe");
  expect(entriesAfter([...ticks, [2_000, blankAt("https://n3")]])).toBe("keep keep keep probe");
});

it("does not take the successor of a member for a wiped store if the coordinator has missed the replacement", () => {
  const { node, store } = member("3b");
  const answer = { node, store, stage: "member", cluster, version: 1 } as const;
  const stage = stageAfter(`${secure} 3@https://n3`, [[0, { kind: "probed", address: "https://n3", answer }]]);
  expect(stage).toMatchObject({ kind: "probing", entries: [{ kind: "keep" }, { kind: "keep" }, { kind: "keep" }] });
});
