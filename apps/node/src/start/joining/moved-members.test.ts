import type { Member } from "@quorate/membership";
import { expect, it } from "vitest";
import { followMovedMembers } from "./moved-members.ts";

const members = ["a", "b", "c"].map((name) => ({ node: name, store: name, address: `${name}1` }) as Member);

async function addressesAfter(urls: readonly string[], stores: Record<string, string>): Promise<string[]> {
  const moved = await followMovedMembers(members, "a", urls, (url) => Promise.resolve(stores[url]));
  return moved.map(({ address }) => address);
}

it("follows the other members, also to an address that one of them has left", async () => {
  expect(await addressesAfter(["a2", "c1", "c2"], { a2: "a", c1: "b", c2: "c" })).toEqual(["a1", "c1", "c2"]);
});

it("keeps a recorded address that works", async () => {
  expect(await addressesAfter(["b2", "c2"], { b1: "b", b2: "b", c2: "c" })).toEqual(["a1", "b1", "c2"]);
});

it("does not record a load balancer for a member that misses a probe", async () => {
  expect(await addressesAfter(["balancer"], { balancer: "b", c1: "c" })).toEqual(["a1", "b1", "c1"]);
});
