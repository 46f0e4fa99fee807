import dns from "node:dns";
import type { LookupFunction } from "node:net";
import { promisify } from "node:util";
import { BoundedMap, withTimeout } from "@quorate/primitives";
import { placeOf } from "@quorate/transport-grpc/internal";
import { systemClock } from "@quorate/transport-grpc/system";

// One DNS name can stand for all hosts of a cluster. The resolver often sorts the local address first, so a node that
// always used the first address that accepts a connection would only ever ask itself.

const lookupMsMax = 2_000;

/** Returns the addresses of a URL's host if they can belong to different nodes, and otherwise none. */
export async function listAlternativeAddresses(url: string): Promise<readonly string[]> {
  const { host } = placeOf(url);
  if (host === "localhost") return [];
  // A name that does not resolve is reported by the attempt to connect.
  const found = await withTimeout(systemClock, lookupMsMax, promisify(dns.lookup)(host, { all: true }), () => []).catch(
    () => [],
  );
  const addresses = [...new Set(found.map(({ address }) => address))];
  return addresses.length > 1 ? addresses : [];
}

/** Returns the resolver for each new connection to a URL, which starts with the address after the previous one's. */
export function createRotatingLookup(): (url: string) => LookupFunction {
  const turns = new BoundedMap<string, number>(256);
  return (url) => {
    const turn = turns.get(url) ?? 0;
    turns.set(url, turn + 1);
    return (host, options, done) =>
      dns.lookup(host, { ...options, all: true }, (error, found) => {
        if (error !== null) return done(error, []);
        // The name server may rotate the addresses too, which could cancel this rotation.
        const sorted = found.toSorted((a, b) => a.family - b.family || (a.address < b.address ? -1 : 1));
        const rotated = [...sorted.slice(turn % sorted.length), ...sorted.slice(0, turn % sorted.length)];
        if (options.all === true) done(null, rotated);
        else done(null, rotated[0]?.address ?? "", rotated[0]?.family);
      });
  };
}
