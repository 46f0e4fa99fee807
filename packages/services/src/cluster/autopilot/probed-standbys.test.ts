import type { Candidate } from "@quorate/membership/internal";
import { expect, it } from "vitest";
import { selectStandbysToProbe } from "./probed-standbys.ts";

const standbyOf = (name: string, zone: string) =>
  ({ node: name, store: name, address: name, zone, machines: [] }) as unknown as Candidate;
const crowd = Array.from({ length: 100 }, (_, index) => standbyOf(`a${index}`, "a"));

it("an autopilot health survey probes a bounded number of standbys, drawn from every zone", () => {
  const probed = selectStandbysToProbe([...crowd, standbyOf("b0", "b")], new Map()).map(({ node }) => node);
  expect(probed).toHaveLength(16);
  expect(probed).toContain("b0");
});

it("successive autopilot health surveys probe every standby if all probed ones are unsuitable", () => {
  const rejectedAtMs = new Map<Candidate["store"], number>();
  for (let survey = 0; survey < 7; survey++) {
    for (const { store } of selectStandbysToProbe(crowd, rejectedAtMs)) rejectedAtMs.set(store, survey);
  }
  expect(rejectedAtMs.size).toBe(crowd.length);
});
