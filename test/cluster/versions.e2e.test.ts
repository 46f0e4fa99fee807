import { Metadata, Server, ServerCredentials, type ServerDuplexStream } from "@grpc/grpc-js";
import { resolveCliScript, runCommand } from "@quorate/harness";
import { eventually } from "@quorate/harness/wait";
import { exchangeMethod, helloType, services } from "@quorate/protos";
import { describe, expect, it, onTestFinished } from "vitest";
import { withCluster } from "./support/cluster-fixture.ts";
import { requestAsLaterVersion } from "./support/peer-stream.ts";

const wire = services.Peer.Exchange;

/** A request that a future version might send: its attempt number, and a body in field 103. */
const futureMessage = Buffer.concat([
  wire.requestSerialize({ messages: [{ attempt: 8 }] }).subarray(2),
  Buffer.of(0xba, 6, 0),
]);

describe("peer protocol compatibility", () => {
  it("serves a peer with a later version, and rejects an unknown message without dropping the rest of the frame", async () => {
    await withCluster({ names: ["n1"], flags: [] }, async (cluster) => {
      const known = wire.requestSerialize({ processes: ["p"], messages: [{ attempt: 7, probe: {} }] });
      const frame = Buffer.concat([known, Buffer.of(0x5a, futureMessage.length), futureMessage]);
      const { hello, messages } = await requestAsLaterVersion(cluster.node("n1").info.grpcUrl, frame, 2);
      // Every node rejects any other value of `protocol`.
      expect(hello).toMatchObject({ protocol: 3, speaks: 9, node: "n1" });
      // Each response is sent as soon as it is ready, so they may arrive in one frame or two.
      expect(messages.toSorted((one, other) => one.attempt - other.attempt)).toMatchObject([
        { attempt: 7, probed: { node: "n1" } },
        { attempt: 8, refused: { why: "UNKNOWN_MESSAGE" } },
      ]);
    });
  });

  it("refuses a member with version 8, and gives the steps to take in the log and in doctor", async () => {
    await withCluster({ names: ["n1", "n2", "n3"], flags: [] }, async (cluster) => {
      const [n1, n3] = [cluster.node("n1"), cluster.node("n3")];
      await n3.stop();
      await serveVersion8("n3", n3.info.grpcUrl);
      const reason = /n3 supports peer protocol versions up to 8, but version 9 is required; .* stop all members/;
      await eventually(() => expect(cluster.logs()).toMatch(reason));
      const doctor = [resolveCliScript(), "doctor", "--endpoints", n1.info.grpcUrl];
      await eventually(async () =>
        expect(await runCommand(process.execPath, doctor)).toMatchObject({
          code: 5,
          stdout: expect.stringMatching(reason),
        }),
      );
    });
  });
});

/** Listens at a URL, and responds to every peer stream with the handshake of protocol version 8. */
async function serveVersion8(node: string, url: string): Promise<void> {
  const server = new Server();
  onTestFinished(() => server.forceShutdown());
  const hello = new Metadata();
  hello.set("quorate-hello-bin", Buffer.from(helloType.serialize({ protocol: 3, speaks: 8, node })));
  const Exchange = (call: ServerDuplexStream<Buffer, Buffer>) => call.on("error", () => undefined).sendMetadata(hello);
  server.addService({ Exchange: exchangeMethod }, { Exchange });
  await new Promise((resolve, reject) =>
    server.bindAsync(new URL(url).host, ServerCredentials.createInsecure(), (error, port) =>
      error ? reject(error) : resolve(port),
    ),
  );
}
