import { once } from "node:events";
import { type IncomingMessage, request as httpRequest } from "node:http";
import { createRequire } from "node:module";
import { join } from "node:path";
import {
  Client,
  type ClientDuplexStream,
  Metadata,
  type ServiceDefinition,
  type ServiceError,
  credentials,
} from "@grpc/grpc-js";
import { hangMs } from "@quorate/harness/wait";
import { onTestFinished } from "vitest";

// The definitions and the loader are etcd3's, so they are independent of the gateway's schema and codecs.
const fromEtcd3 = createRequire(createRequire(import.meta.url).resolve("etcd3"));
const services: Record<string, ServiceDefinition> = fromEtcd3("@grpc/proto-loader").loadSync(
  [fromEtcd3.resolve("../proto/rpc.proto"), join(import.meta.dirname, "concurrency.proto")],
  { keepCase: true, longs: String, bytes: String },
);
const definitions = new Map(Object.values(services).flatMap((service) => Object.entries(service)));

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
  AuthEnable: "auth/enable",
  AuthDisable: "auth/disable",
  AuthStatus: "auth/status",
  Authenticate: "auth/authenticate",
  UserAdd: "auth/user/add",
  UserGet: "auth/user/get",
  UserList: "auth/user/list",
  UserDelete: "auth/user/delete",
  UserChangePassword: "auth/user/changepw",
  UserGrantRole: "auth/user/grant",
  UserRevokeRole: "auth/user/revoke",
  RoleAdd: "auth/role/add",
  RoleGet: "auth/role/get",
  RoleList: "auth/role/list",
  RoleDelete: "auth/role/delete",
  RoleGrantPermission: "auth/role/grant",
  RoleRevokePermission: "auth/role/revoke",
  Lock: "lock/lock",
  Unlock: "lock/unlock",
  Campaign: "election/campaign",
  Proclaim: "election/proclaim",
  Leader: "election/leader",
  Observe: "election/observe",
  Resign: "election/resign",
  Alarm: "maintenance/alarm",
  Status: "maintenance/status",
  Defragment: "maintenance/defragment",
  Hash: "maintenance/hash",
  HashKV: "maintenance/hashkv",
  MemberList: "cluster/member/list",
};

export type Method = keyof typeof jsonPaths;
export const allMethods = Object.keys(jsonPaths) as Method[];

export interface Call {
  readonly api: "grpc" | "json";
  readonly method: Method;
  readonly request: object;
  /** The name under which the endpoints keep the token. Without a token, the call is anonymous. */
  readonly user: string;
  readonly signal?: AbortSignal;
}

/** A response, an event or an error. Fields with default values are absent. */
export interface Reply {
  readonly header?: { readonly revision?: string };
  readonly message?: string;
  readonly kv?: { readonly key: string; readonly create_revision: string; readonly mod_revision: string };
  readonly [field: string]: unknown;
}

/** The message of an error. The JSON API wraps that of a stream. */
export function errorOf(reply: Reply): string | undefined {
  return reply.message ?? (reply["error"] as Reply | undefined)?.message;
}

/** A client of one server. */
export class Endpoint {
  readonly tokens: Map<string, string> = new Map([["forged", "forged.1"]]);
  readonly #url: string;
  readonly #client: Client;

  constructor(url: string) {
    this.#url = url;
    this.#client = new Client(new URL(url).host, credentials.createInsecure(), {
      "grpc.enable_retries": 0,
      "grpc.enable_channelz": 0,
    });
    onTestFinished(() => this.#client.close());
  }

  /** Resolves with the first reply. For a watch that is created, resolves with the second. */
  async call(call: Call): Promise<Reply> {
    const replies: Reply[] = [];
    for await (const reply of this.replies(call)) {
      if (replies.push(reply) === 2 || (reply["result"] as Reply | undefined)?.["canceled"]) return reply;
    }
    return replies[0] ?? {};
  }

  /** Ends without an error when the call is cancelled. */
  async *replies(call: Call): AsyncGenerator<Reply> {
    try {
      yield* call.api === "grpc" ? this.#grpc(call) : this.#json(call);
    } catch (error) {
      if (call.signal?.aborted) return;
      const { code, details } = error as ServiceError;
      if (details === undefined) throw error;
      yield { code, message: details };
    }
  }

  stream(method: Method, user: string, deadline: number = Infinity): ClientDuplexStream<object, Reply> {
    const { path, requestSerialize, responseDeserialize } = definitions.get(method)!;
    const fullPath = path.replace(/^\/(Lock|Election)/, (_, name: string) => `/v3${name.toLowerCase()}pb.${name}`);
    const [metadata, token] = [new Metadata(), this.tokens.get(user)];
    if (token !== undefined) metadata.set("token", token);
    return this.#client.makeBidiStreamRequest(fullPath, requestSerialize, responseDeserialize, metadata, { deadline });
  }

  #grpc({ method, request, user, signal }: Call): AsyncIterable<Reply> {
    const stream = this.stream(method, user, Date.now() + hangMs).end(request);
    signal?.addEventListener("abort", () => stream.cancel());
    return stream;
  }

  async *#json({ method, request, user, signal }: Call): AsyncGenerator<Reply> {
    const token = this.tokens.get(user);
    const options = { method: "POST", headers: token ? { authorization: token } : {}, timeout: hangMs, signal };
    const sent = httpRequest(`${this.#url}/v3/${jsonPaths[method]}`, options).end(JSON.stringify(request));
    sent.on("timeout", () => sent.destroy(new Error(`${method} timed out at ${this.#url}`)));
    // A later error also ends the response.
    sent.on("error", () => undefined);
    const [response] = (await once(sent, "response")) as [IncomingMessage];
    const parse = (line: string): Reply => ({ status: response.statusCode, ...JSON.parse(line) });
    let rest = "";
    for await (const chunk of response.setEncoding("utf8")) {
      const lines = `${rest}${chunk}`.split("\n");
      rest = lines.pop()!;
      yield* lines.map(parse);
    }
    if (rest !== "") yield parse(rest);
  }
}
