import type { Member } from "@quorate/membership";

/** A URL from the node's flags. `--initial-cluster` also says whose it is. */
export interface ListedUrl {
  readonly address: string;
  readonly node?: string;
}

/** The requests with which a node finds out who is at a URL. Both resolve with undefined if nobody responds. */
export interface Locator {
  storeAt(url: string): Promise<string | undefined>;
  /** The responding member's store, and its own URL if it knows one. */
  advertisementAt(url: string): Promise<{ readonly store: string; readonly url: string | undefined } | undefined>;
}

/**
 * Moves the members that no longer respond at their recorded address (R44). A listed URL may belong to a load balancer,
 * so it only serves to ask a member for its own, at which a probe must then find the member's store. Moves none unless
 * every member other than `self` is found, because the change needs them all.
 */
export async function followMovedMembers(
  members: readonly Member[],
  self: string,
  listed: readonly ListedUrl[],
  locator: Locator,
): Promise<readonly Member[]> {
  const others = members.filter(({ store }) => store !== self);
  if (listed.length === 0 || others.length === 0) return members;
  const [responders, listedStores] = await Promise.all([
    Promise.all(listed.map(({ address }) => locator.advertisementAt(address))),
    Promise.all(listed.map(({ address }) => locator.storeAt(address))),
  ]);
  // For a member that does not know its URL, a list with a URL for each is the best evidence.
  const isComplete = others.every(({ store }) => listedStores.includes(store));
  const unnamed = isComplete ? listed.filter(({ node }) => node === undefined).map(({ address }) => address) : [];
  const locate = async (member: Member): Promise<Member | undefined> => {
    if (member.store === self) return member;
    const named = listed.filter(({ node }) => node === member.node).map(({ address }) => address);
    const advertised = responders.find((each) => each?.store === member.store)?.url;
    const urls = [member.address, ...named, ...(advertised === undefined ? unnamed : [advertised])];
    const stores = await Promise.all(urls.map((url) => locator.storeAt(url)));
    const address = urls[stores.indexOf(member.store)];
    return address === undefined ? undefined : { ...member, address };
  };
  const located = (await Promise.all(members.map(locate))).filter((member) => member !== undefined);
  return new Set(located.map(({ address }) => address)).size === members.length ? located : members;
}
