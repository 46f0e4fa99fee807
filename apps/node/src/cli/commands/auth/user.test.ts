import type { AuthChange } from "@quorate/client";
import { expect, it } from "vitest";
import { createClientError, runCli } from "../../fake-cluster.test-support.ts";

it.each([
  ["user delete bob", true],
  ["user revoke-role bob billing", true],
  ["role delete billing", true],
  ["role revoke billing execute --machine invoice", true],
  ["role revoke billing read config", false],
  ["user grant-role bob billing", false],
])("%s says that schedules will fail: %s", async (line, isNoted) => {
  const { code, stderr } = await runCli(line.split(" "), { auth: { change: async () => ({}) } });
  expect([code, /schedules.* will fail/.test(stderr)]).toEqual([0, isNoted]);
});

it("user add deletes the new user if granting a role fails, but never deletes an existing user", async () => {
  const users = new Set(["bob"]);
  const fakeAuthChange = async (wanted: AuthChange): Promise<object> => {
    if ("giveRole" in wanted) throw createClientError("NAME_NOT_FOUND", "not-applied", 5);
    if ("deleteUser" in wanted) users.delete(wanted.deleteUser);
    if ("addUser" in wanted) {
      if (users.has(wanted.addUser)) throw createClientError("NAME_EXISTS", "not-applied", 6);
      users.add(wanted.addUser);
    }
    return {};
  };
  for (const name of ["ada", "bob"]) {
    const { code, stderr } = await runCli(["user", "add", name, "--role", "reder"], {
      auth: { change: fakeAuthChange },
    });
    expect([code, stderr]).toEqual([4, expect.stringContaining(name === "ada" ? "NAME_NOT_FOUND" : "NAME_EXISTS")]);
  }
  expect([...users]).toEqual(["bob"]);
});
