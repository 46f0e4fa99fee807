import { type AnyMachine, compareAndSetChange, defineMachine, deleteChange, putChange, reject } from "@quorate/machine";
import type { Change, Command, Current } from "@quorate/replica";
import { describe, expect, it } from "vitest";
import { forwardableMachines } from "../actors/transitions/inline.test-support.ts";
import type { HostedMachine } from "../actors/transitions/hosted-machine.ts";
import { createCommandHandler } from "../testing/commands.test-support.ts";
import { compareAndSetCommand, deleteCommand, putCommand } from "../store/kv/commands.ts";
import { transitionCommand } from "../actors/transitions/commands.ts";

const counter = defineMachine({
  name: "counter",
  initial: 0,
  transitions: {
    add: { apply: (state) => ({ state: state + 1, output: { now: state + 1 } }) },
    fail: {
      apply: () => {
        reject("NO", { at: 7 });
      },
    },
  },
});
const machines = forwardableMachines([counter]);
const run = createCommandHandler(machines);

/** Returns the hosted form of a machine. */
function hostMachine(machine: AnyMachine): HostedMachine {
  const [found] = forwardableMachines([machine]).values();
  if (found === undefined) throw new Error("there is one");
  return found;
}
const value = Uint8Array.of(1, 2, 3);
const current: Current = { payload: new TextEncoder().encode("7"), revision: "3.4.größe.0", version: 7 };

/** Runs a command as a remote node would, and decodes its output as the sender would. */
function runRemotely(command: Command<unknown>, on: Current | undefined) {
  // The copy imitates the transfer over the network.
  const change = run(new Uint8Array(command.encode()));
  if (change === undefined) throw new Error("the command is not known");
  const decision = change(on);
  return { ...decision, output: command.decode(decision.output) };
}

const cases: readonly (readonly [string, Change<unknown>, Command<unknown>])[] = [
  ["a put", putChange(value), putCommand(value)],
  ["a put of an empty value", putChange(new Uint8Array(0)), putCommand(new Uint8Array(0))],
  ["a delete", deleteChange(), deleteCommand(undefined)],
  ["a delete conditional on the current revision", deleteChange(current.revision), deleteCommand(current.revision)],
  ["a delete conditional on another revision", deleteChange("r"), deleteCommand("r")],
  [
    "a create-if-absent",
    compareAndSetChange({ kind: "absent" }, value),
    compareAndSetCommand({ kind: "absent" }, value),
  ],
  ...["3.4.größe.0", "r", "\ufeff3.4.größe.0", `3.4.größe.0${"x".repeat(65_536)}`, "x".repeat(65_536)].map(
    (revision): (typeof cases)[number] => {
      const expected = { kind: "revision", revision } as const;
      return [
        `a compare-and-set of ${revision.slice(0, 20)}, ${revision.length} long`,
        compareAndSetChange(expected, value),
        compareAndSetCommand(expected, value),
      ];
    },
  ),
  ["a transition", hostMachine(counter).change("c1", ["add"]), transitionCommand(hostMachine(counter), "c1", ["add"])],
  [
    "a transition that rejects",
    hostMachine(counter).change("c1", ["fail", '{"a":1}']),
    transitionCommand(hostMachine(counter), "c1", ["fail", '{"a":1}']),
  ],
];

describe("a forwarded command", () => {
  it.each(cases)("makes the same change and returns the same output as local execution: %s", (_, change, command) => {
    for (const on of [undefined, current]) expect(runRemotely(command, on)).toEqual(change(on));
  });

  it("is declined by a node that does not have its state machine", () => {
    expect(run(transitionCommand({ ...hostMachine(counter), name: "other" }, "c1", ["add"]).encode())).toBeUndefined();
  });

  it("is declined by a node that has a different version of its state machine", () => {
    const apply = (state: number) => ({ state: state + 2, output: { now: state + 2 } });
    const changed = defineMachine({
      name: "counter",
      initial: 0,
      transitions: { ...counter.transitions, add: { apply } },
    });
    expect(run(transitionCommand(hostMachine(changed), "c1", ["add"]).encode())).toBeUndefined();
  });

  it("is declined if its kind is unknown", () => {
    const sent = Buffer.concat([Uint8Array.of(4), Buffer.from(JSON.stringify(["counter", "add"]))]);
    expect(run(sent)).toBeUndefined();
  });

  it("is declined if its kind is unknown, and throws if it is malformed", () => {
    expect(run(Uint8Array.of(99))).toBeUndefined();
    expect(run(Uint8Array.of())).toBeUndefined();
    expect(() => run(Uint8Array.of(9, 0xff))).toThrow();
  });
});
