import { type AnyMachine, defineMachine } from "@quorate/machine";
import type { Current } from "@quorate/replica";
import { type HostedMachine, inlineMachines } from "@quorate/services/internal";
import { stepOf } from "@quorate/services/runner";
import { expect, it } from "vitest";
import { withUpgradeOnReload } from "./reloadable-machines.ts";

function createHostedMachine(version: number): HostedMachine {
  const transitions = { run: { apply: (state: number) => ({ state: state + 1, output: version }) } };
  const machine: AnyMachine = defineMachine({ name: "m", version, initial: 0, migrate: () => 0, transitions });
  return inlineMachines([machine]).get("m") as HostedMachine;
}

it.each([
  [2, { kind: "applied", output: "2" }],
  [3, { kind: "applied", output: "3" }],
  [4, { kind: "rejected", isOutdated: true }],
])(
  "after a reload to version 3, a pending version 2 operation on a state of version %i returns %j",
  (version, output) => {
    const machines = new Map<string, HostedMachine>();
    const change = withUpgradeOnReload(createHostedMachine(2), machines).change(
      "1",
      stepOf("run", undefined, { now: 1, seed: 1 }),
    );
    machines.set("m", createHostedMachine(3));
    const current: Current = { payload: Buffer.from("0"), revision: "r", version: 1, tag: JSON.stringify({ version }) };
    expect(change(current)).toMatchObject({ output });
  },
);
