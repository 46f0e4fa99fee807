import { defineMachine, message, runTransition } from "@quorate/machine";
import { expect, it } from "vitest";
import { packResult, unpackResult } from "./messages.ts";

it("packResult and unpackResult preserve the version of the state machine that a message is sent to", () => {
  const take = { apply: (state: number) => ({ state }) };
  const receiver = defineMachine({ name: "receiver", version: 3, migrate: Number, initial: 0, transitions: { take } });
  const send = { apply: (state: number) => ({ state, send: [message(receiver, "a", "take")] }) };
  const sender = defineMachine({ name: "sender", initial: 0, transitions: { send } });
  const results = [runTransition(sender, "send", undefined, undefined)];
  const received = unpackResult(JSON.parse(JSON.stringify(packResult({ kind: "ran", results }))));
  expect(received).toMatchObject({ results: [{ send: [{ machine: "receiver", version: 3 }] }] });
});

it("packResult and unpackResult preserve reports of invalid work", () => {
  const invalid = [{ machine: "m", id: "a", transition: "invalid/effects", input: "{}" }];
  const done = { kind: "ran", results: [{ kind: "applied", state: "0", output: "null", invalid }] } as const;
  expect(unpackResult(packResult(done))).toEqual(done);
});
