import type { Member } from "@quorate/membership";
import { expect, it } from "vitest";
import { followMovedMembers } from "./moved-members.ts";

/** `a` follows the others. A URL is `ADDRESS` or `NAME=ADDRESS`, and `advertised` has the members that know their own. */
async function addressesAfter(
  urls: readonly string[],
  stores: Record<string, string>,
  advertised: Record<string, string> = {},
  names = ["a", "b", "c"],
): Promise<string[]> {
  const members = names.map((name) => ({ node: name, store: name, address: `${name}1` }) as Member);
  const listed = urls.map((url) =>
    url[1] === "=" ? { node: url.charAt(0), address: url.slice(2) } : { address: url },
  );
  const moved = await followMovedMembers(members, "a", listed, {
    storeAt: async (url) => stores[url],
    advertisementAt: async (url) => (stores[url] ? { store: stores[url], url: advertised[stores[url]] } : undefined),
  });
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
  expect(await addressesAfter(["balancer"], { balancer: "b" }, { b: "b1" }, ["a", "b"])).toEqual(["a1", "b1"]);
});

it("records the URL of a member that it finds through a load balancer", async () => {
  expect(await addressesAfter(["balancer"], { balancer: "b", b2: "b" }, { b: "b2" }, ["a", "b"])).toEqual(["a1", "b2"]);
});

it("uses a URL that is listed with a name only for that member", async () => {
  expect(await addressesAfter(["b=b2", "c=c2"], { b2: "b", c2: "c" }, { b: "local" })).toEqual(["a1", "b2", "c2"]);
  expect(await addressesAfter(["a=balancer"], { balancer: "b" }, {}, ["a", "b"])).toEqual(["a1", "b1"]);
});
