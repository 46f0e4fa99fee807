import type { InstanceHistory } from "@quorate/machine";
import { expect, it } from "vitest";
import { runCli } from "../fake-cluster.test-support.ts";

const common = { atMs: 0, version: 2, fingerprint: "0123abcd", seed: 1, work: [] };
const history: InstanceHistory = {
  machine: "order",
  id: "1",
  status: "finished",
  isRecording: true,
  start: { step: "open", items: [] },
  entries: [
    {
      ...common,
      sequence: 4,
      cause: "user",
      user: "ann",
      transition: "pay",
      omitted: "redacted",
      state: { step: "paying", items: [1] },
      work: [
        { kind: "effect", name: "charge", target: "card" },
        { kind: "alarm", name: "expire", target: null },
      ],
    },
    {
      ...common,
      sequence: 5,
      cause: "message",
      source: "bank/\u001b[2J",
      transition: "paid",
      input: "\u009b",
      state: { items: [1] },
      isDeleted: true,
    },
  ],
};

it("`quorate history` prints the cause, changes and work of each entry, with control characters escaped", async () => {
  const { stdout } = await runCli(["history", "order", "1"], { answers: { history } });
  expect(stdout).toBe(String.raw`#4  1970-01-01T00:00:00.000Z  pay  call by ann  version 2 (0123abcd)
    input: (redacted)
    state.step: "open" -> "paying"
    state.items[0]: (none) -> 1
    starts effect charge: card
    cancels alarm expire
#5  1970-01-01T00:00:00.000Z  paid  message from bank/\u001b[2J  version 2 (0123abcd)
    input: "\u009b"
    state.step: "paying" -> (none)
    deletes the instance
`);
});

it("`quorate history` says how to enable the history", async () => {
  const answers = { history: { ...history, isRecording: false, entries: [] } };
  expect((await runCli(["history", "order", "1"], { answers })).stderr).toContain("`history: true`");
});

it("`quorate history` prints crashes in order, and a chart without the adapter's bookkeeping", async () => {
  const step = { ...common, cause: "user", transition: "send", display: { transition: "PAY", work: [] } } as const;
  const chart: InstanceHistory = {
    ...history,
    stateFields: ["value"],
    start: { value: "open", sequence: 1 },
    entries: [{ ...step, sequence: 2, state: { value: "paid", sequence: 2 } }],
    crashes: [{ ...step, after: 1, message: "no price" }],
  };
  expect((await runCli(["history", "order", "1"], { answers: { history: chart } })).stdout).toBe(
    `crash  1970-01-01T00:00:00.000Z  PAY  call  version 2 (0123abcd)
    threw: no price
#2  1970-01-01T00:00:00.000Z  PAY  call  version 2 (0123abcd)
    state.value: "open" -> "paid"
`,
  );
});
