import { readFileSync } from "node:fs";
import { join } from "node:path";
import { Client, Metadata, credentials, status } from "@grpc/grpc-js";
import { exchangeMethod, helloType } from "@quorate/protos/contract";
import { onTestFinished } from "vitest";
import { peerKeyFileName } from "./peer-key-file.ts";

export interface TestPeerStream {
  /** `greeted` if the node accepted the stream, otherwise the status with which it rejected it. */
  readonly outcome: Promise<string>;
  /** The status with which the stream ended. */
  readonly ended: Promise<string>;
}

/** Opens a stream to the peer service of a node without TLS, as a node that is not a member. */
export function openPeerStream(url: string, credential?: string): TestPeerStream {
  const options = { "grpc.enable_http_proxy": 0, "grpc.use_local_subchannel_pool": 1 };
  const client = new Client(new URL(url).host, credentials.createInsecure(), options);
  const metadata = new Metadata();
  const hello = { protocol: 3, speaks: 9, node: "stranger", store: "s".repeat(24), process: "p" };
  metadata.set("quorate-hello-bin", Buffer.from(helloType.serialize(hello)));
  if (credential !== undefined) metadata.set("quorate-peer-credential", credential);
  const { path, requestSerialize, responseDeserialize } = exchangeMethod;
  const call = client.makeBidiStreamRequest(path, requestSerialize, responseDeserialize, metadata);
  onTestFinished(() => {
    call.cancel();
    client.close();
  });
  call.on("error", () => undefined).resume();
  const ended = new Promise<string>((resolve) => call.on("status", ({ code }) => resolve(status[code] ?? "")));
  const greeted = new Promise<string>((resolve) => call.on("metadata", () => resolve("greeted")));
  return { outcome: Promise.race([greeted, ended]), ended };
}

/** The credential that the node of this directory has saved. */
export function readSavedCredential(directory: string): string {
  return (JSON.parse(readFileSync(join(directory, peerKeyFileName), "utf8")) as { keys: string }).keys;
}
