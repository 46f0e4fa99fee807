import { X509Certificate } from "node:crypto";
import { systemClock } from "@quorate/transport-grpc/system";
import { expect, it, vi } from "vitest";
import { AddressCheck, type Resolver } from "./address-check.ts";
import { createTestPki } from "./pki.test-support.ts";

async function certificateFor(hosts: readonly string[]): Promise<X509Certificate> {
  return new X509Certificate((await createTestPki().issue("peer", { subject: "CN=a.test", hosts })).pem);
}

const hang = (): Promise<never> => new Promise(() => undefined);
const answer = (records: Record<string, string[]>) => (query: string) =>
  query === "slow.test" ? hang() : Promise.resolve(records[query] ?? Promise.reject(new Error("ENOTFOUND")));
const resolver: Resolver = {
  addresses: answer({ "a.test": ["192.0.2.9", "192.0.2.1"] }),
  name: answer({ "192.0.2.2": ["B.test."] }),
  names: answer({ "192.0.2.2": ["b.test", "pod.x.etcd.test"] }),
};

it.each([
  [["192.0.2.1"], "::ffff:192.0.2.1", true],
  [["fe80::1"], "fe80::1%eth0", true],
  [["192.0.2.3"], "192.0.2.1", false],
  [["slow.test", "missing.test", "a.test"], "::ffff:192.0.2.1", true],
  [["a.test"], "192.0.2.2", false],
  [["b.test"], "192.0.2.2", true],
  [["*.etcd.test"], "192.0.2.2", true],
  [["*.cd.test", "*.b.test"], "192.0.2.2", false],
  [["*.test"], "192.0.2.3", false],
])("a certificate for %j covers %s: %s", async (hosts, address, expected) => {
  const mismatch = await new AddressCheck(systemClock, resolver).findMismatch(await certificateFor(hosts), address);
  expect(mismatch === undefined).toBe(expected);
});

it("rejects callers at the deadline while DNS hangs, and shares and limits their lookups", async () => {
  const deadlines: (() => void)[] = [];
  const after = (_: number, expire: () => void) => {
    deadlines.push(expire);
    return () => undefined;
  };
  const hung = { addresses: vi.fn<typeof hang>(hang), name: vi.fn<typeof hang>(hang), names: hang };
  const [check, certificate] = [new AddressCheck({ now: () => 0, after }, hung), await certificateFor(["a.test"])];
  const results = Array.from({ length: 300 }, (_, index) => check.findMismatch(certificate, `2001:db8::${index}`));
  for (const expire of deadlines) expire();
  for (const result of results) expect(await result).toContain("DNS did not respond within 8s");
  expect([hung.addresses.mock.calls.length, hung.name.mock.calls.length]).toEqual([1, 255]);
});
