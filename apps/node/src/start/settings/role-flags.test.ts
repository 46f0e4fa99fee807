import { expect, it } from "vitest";
import type { FlagName } from "./flags.ts";
import { readOptions } from "./options.ts";

const parseOptions = (flags: Partial<Record<FlagName, unknown>>) =>
  readOptions(
    new Map(Object.entries(flags).map(([flag, value]) => [flag as FlagName, { value, origin: `--${flag}` }])),
  );

it.each([
  [{ role: "standby", form: true }, "--role standby requires --join"],
  [{ role: "standby", "wait-to-join": true }, "serves nothing until it is added"],
  [
    { role: "witness", name: "a", "initial-cluster": "a=http://a:1" },
    "--role witness requires --join or --wait-to-join",
  ],
  [{ "never-promote": true }, "--never-promote requires --role standby, got voter"],
  [{ "failover-timeout": "2m" }, 'must be between 100ms and 1m, got "2m"'],
  [{ role: "witness", "wait-to-join": true, "leave-on-stop": true }, "--leave-on-stop requires a voter or a standby"],
  [{ role: "learner" }, "must be one of voter, standby, witness"],
  [{ zone: "eu west" }, "--zone: must be 1 to 63 letters"],
])("readOptions rejects the role flags %j", (flags, message) => {
  expect(() => parseOptions(flags)).toThrow(message);
});

it.each(["standby", "witness"])("--role %s without --join is an error only if the node needs to bootstrap", (role) => {
  expect(parseOptions({ role }).bootstrapMode).toMatchObject({
    kind: "wrong",
    problem: expect.stringContaining("--join"),
  });
});
