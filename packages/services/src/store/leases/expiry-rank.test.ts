import { createHash } from "node:crypto";
import { expect, it } from "vitest";
import { startRoutedStoreCluster } from "../../testing/store-nodes.test-support.ts";
import { leasePrefix } from "./content.ts";
import { createExpiryRanker } from "./expiry-rank.ts";

it("voters expire a lease in the order of the SHA-256 of its register and their store id", async () => {
  const { nodes } = await startRoutedStoreCluster();
  for (let index = 0; index < 20; index++) {
    const register = leasePrefix + index;
    const hashes = nodes.map((node) =>
      createHash("sha256").update(`${register} ${node.replica().status().store}`).digest("hex"),
    );
    const expected = hashes.map((hash) => hashes.toSorted().indexOf(hash));
    expect(nodes.map((node) => createExpiryRanker(node)(register))).toEqual(expected);
  }
});
