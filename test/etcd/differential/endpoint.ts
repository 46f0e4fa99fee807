import { once } from "node:events";
import { createRequire } from "node:module";
import { Client, type ClientDuplexStream, type ServiceDefinition, type ServiceError, credentials } from "@grpc/grpc-js";
import { hangMs } from "@quorate/harness/wait";
import { onTestFinished } from "vitest";

// The definitions and the loader are etcd3's, so they are independent of the gateway's schema and codecs.
const fromEtcd3 = createRequire(createRequire(import.meta.url).resolve("etcd3"));
const services: Record<string, ServiceDefinition> = fromEtcd3("@grpc/proto-loader").loadSync(
  fromEtcd3.resolve("../proto/rpc.proto"),
  { keepCase: true, longs: String, bytes: String },
);
const definitions = new Map(
  ["KV", "Lease", "Watch"].flatMap((name) => Object.entries(services[`etcdserverpb.${name}`] ?? {})),
);

const jsonPaths = {
  Range: "kv/range",
  Put: "kv/put",
  DeleteRange: "kv/deleterange",
  Txn: "kv/txn",
  Compact: "kv/compaction",
  LeaseGrant: "lease/grant",
  LeaseRevoke: "lease/revoke",
  LeaseKeepAlive: "lease/keepalive",
  LeaseTimeToLive: "lease/timetolive",
  LeaseLeases: "lease/leases",
  Watch: "watch",
};

export type Method = keyof typeof jsonPaths;

/** A response, an event or an error. Fields with default values are absent. */
export interface Reply {
  readonly header?: { readonly revision?: string };
  readonly message?: string;
  readonly kv?: { readonly key: string; readonly mod_revision: string };
  readonly [field: string]: unknown;
}

/** A client of one server. */
export class Endpoint {
  readonly #url: string;
  readonly #client: Client;

  constructor(url: string) {
    this.#url = url;
    this.#client = new Client(new URL(url).host, credentials.createInsecure());
    onTestFinished(() => this.#client.close());
  }

  async grpc(method: Method, request: object): Promise<Reply> {
    const { path, requestSerialize, responseDeserialize, requestStream } = definitions.get(method)!;
    if (requestStream) {
      return (await once(this.stream(method).end(request), "data", { signal: AbortSignal.timeout(hangMs) }))[0];
    }
    return new Promise((resolve) => {
      const done = (error: ServiceError | null, reply?: Reply) =>
        resolve(error ? { code: error.code, message: error.details } : reply!);
      const deadline = Date.now() + hangMs;
      this.#client.makeUnaryRequest(path, requestSerialize, responseDeserialize, request, { deadline }, done);
    });
  }

  /** For a watch, resolves with the response that follows its creation. */
  async json(method: Method, request: object): Promise<Reply> {
    const options = { method: "POST", body: JSON.stringify(request), signal: AbortSignal.timeout(hangMs) };
    const { status, body } = await fetch(`${this.#url}/v3/${jsonPaths[method]}`, options);
    let text = "";
    for await (const chunk of body!) {
      text += Buffer.from(chunk).toString();
      if (text.split("\n").length > 2) break;
    }
    return { status, ...JSON.parse(text.split("\n").at(method === "Watch" ? 1 : 0)!) };
  }

  stream(method: Method): ClientDuplexStream<object, Reply> {
    const { path, requestSerialize, responseDeserialize } = definitions.get(method)!;
    return this.#client.makeBidiStreamRequest(path, requestSerialize, responseDeserialize);
  }
}
