import { services } from "@quorate/protos";
import { describe, expect, it } from "vitest";
import { withCluster } from "./support/cluster-fixture.ts";
import { requestAsFirstRelease } from "./support/peer-stream.ts";

const wire = services.Peer.Exchange;

/** A request that a future version might send: its attempt number, and a body in field 103. */
const futureMessage = Buffer.concat([
  wire.requestSerialize({ messages: [{ attempt: 8 }] }).subarray(2),
  Buffer.of(0xba, 6, 0),
]);

describe("peer protocol compatibility", () => {
  it("serves a peer of release 0.1.0, and rejects an unknown message without dropping the rest of the frame", async () => {
    await withCluster({ names: ["n1"], flags: [] }, async (cluster) => {
      const known = wire.requestSerialize({ processes: ["p"], messages: [{ attempt: 7, probe: {} }] });
      const frame = Buffer.concat([known, Buffer.of(0x5a, futureMessage.length), futureMessage]);
      const { hello, messages } = await requestAsFirstRelease(cluster.node("n1").info.grpcUrl, frame, 2);
      // A node of that release rejects any other protocol number.
      expect(hello).toMatchObject({ protocol: 3, speaks: 8, node: "n1" });
      // Each response is sent as soon as it is ready, so they may arrive in one frame or two.
      expect(messages.toSorted((one, other) => one.attempt - other.attempt)).toMatchObject([
        { attempt: 7, probed: { node: "n1" } },
        { attempt: 8, refused: { why: "UNKNOWN_MESSAGE" } },
      ]);
    });
  });
});
