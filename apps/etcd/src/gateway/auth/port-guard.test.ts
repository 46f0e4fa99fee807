import { expect, it } from "vitest";
import type { Gateway } from "../api.ts";
import { TestCluster, call, unreachable } from "../gateways.test-support.ts";

async function addRoot(gateway: Gateway): Promise<void> {
  await call(gateway, "userAdd", { name: "root", options: { noPassword: true } });
  await call(gateway, "userGrantRole", { user: "root", role: "root" });
}

it("R79: a namespace stays without authentication if the native ports cannot be closed", async () => {
  const gateway = await new TestCluster().open("a", { closeNativePorts: () => Promise.reject(unreachable) });
  await addRoot(gateway);
  await expect(call(gateway, "authEnable", {})).rejects.toThrow("unreachable");
  expect(await call(gateway, "authStatus", {})).toMatchObject({ enabled: false });
});

it("R79: a standalone gateway opens the native ports only after it has closed them", async () => {
  const states: boolean[] = [];
  const gateway = await new TestCluster().open("a", { closeNativePorts: async (state) => void states.push(state) });
  expect(states).toEqual([]);
  await expect(call(gateway, "authEnable", {})).rejects.toThrow("root user does not exist");
  expect(states).toEqual([true, false]);
  await addRoot(gateway);
  await call(gateway, "authEnable", {});
  expect(new Set(states.slice(2))).toEqual(new Set([true]));
});
