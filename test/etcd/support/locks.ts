import { eventually } from "@quorate/harness/wait";
import { expect } from "vitest";
import type { Etcdctl } from "./etcd.ts";
import type { Application } from "./host-failures.ts";

/** One `etcdctl lock` holds a lock throughout, while a second waits for it. Each step acquires another lock. */
export async function startLocks(etcdctl: Etcdctl, ttlSeconds: number): Promise<Application> {
  const acquired = /^held\/\w+$/m;
  const holder = etcdctl.start("lock", `--ttl=${ttlSeconds}`, "held");
  await holder.waitFor(acquired);
  const waiter = etcdctl.start("lock", `--ttl=${ttlSeconds}`, "held");
  const countContenders = async () => (await etcdctl.run("get", "--prefix", "held/")).match(/^held/gm)?.length;
  await eventually(async () => expect(await countContenders()).toBe(2));
  return {
    name: "etcdctl lock",
    // As with etcd, a command whose server dies can leave its lock held for the TTL, so the names differ.
    step: async (number) => void (await etcdctl.run("lock", `step-${number}`, "true")),
    async verify() {
      expect(holder.running()).toBe(true);
      expect(waiter.output()).not.toMatch(acquired);
      await holder.kill("SIGTERM");
      await waiter.waitFor(acquired);
    },
  };
}
