import type { Member } from "@quorate/membership";

/**
 * Moves the members that respond at one of `urls`, and not at their recorded address (R44). Moves none unless every
 * member other than `self` has a URL of its own, because the URL of a load balancer also leads to some member.
 */
export async function followMovedMembers(
  members: readonly Member[],
  self: string,
  urls: readonly string[],
  storeAt: (url: string) => Promise<string | undefined>,
): Promise<readonly Member[]> {
  const others = members.filter(({ store }) => store !== self);
  if (urls.length === 0 || others.length === 0) return members;
  const candidates = new Set([...urls, ...others.map(({ address }) => address)]);
  const stores = new Map(await Promise.all([...candidates].map(async (url) => [url, await storeAt(url)] as const)));
  const listed = new Map(urls.map((url) => [stores.get(url), url]));
  if (!others.every(({ store }) => listed.has(store))) return members;
  return members.map((member) => {
    if (member.store === self || stores.get(member.address) === member.store) return member;
    return { ...member, address: listed.get(member.store) ?? member.address };
  });
}
