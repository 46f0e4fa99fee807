import { type SessionFailure, services } from "@quorate/protos/codecs";
import { inProcessConnection } from "../api/rpc/in-process.ts";
import { RpcServer } from "../api/rpc/server.ts";
import type { RequestContext } from "../assembly/services.ts";
import type { Metadata, NodeConnection } from "../cluster/standby/port.ts";
import { type Callee, type UnaryMethod, callUnary } from "../cluster/standby/unary.ts";
import { VirtualCluster, type VirtualClusterOptions } from "./virtual-cluster.test-support.ts";

export const connectionDropped: SessionFailure = {
  kind: "error",
  code: 14,
  message: "Connection dropped",
  reason: "",
  outcome: "",
  metadata: {},
};

/** Voters and standbys in virtual time, which call each other in process. */
export class StandbyCluster {
  /** The nodes that have received a proxied operation, in order. */
  readonly proxiedTo: string[] = [];
  /** The links that are down, as `FROM TO`. */
  readonly downLinks: Set<string> = new Set();
  /** Replaces the final status of a proxied operation that has run. */
  replaceEnding: (() => SessionFailure | undefined) | undefined;
  /** Whether the next response of a proxied session is lost with its connection. */
  dropsSessionResponse = false;
  /** The administrator's token that standbys get when they start. */
  token: string | undefined;
  /** Whether the connections between nodes have a node certificate, which has every right. */
  hasCertificates = false;
  cluster!: VirtualCluster;

  static async of(
    voters: readonly [string, ...string[]],
    options: VirtualClusterOptions = {},
  ): Promise<StandbyCluster> {
    const testbed = new StandbyCluster();
    testbed.cluster = await VirtualCluster.of(voters, {
      ...options,
      optionsOf: (name) => ({
        ...options.optionsOf?.(name),
        token: testbed.token,
        connect: (url) => ({ ready: Promise.resolve(testbed.#connect(name, url)), cancel: () => {} }),
      }),
    });
    await testbed.cluster.waitUntil(() => voters.every((name) => testbed.node(name).role.isServing));
    return testbed;
  }

  node(name: string): RequestContext {
    return this.cluster.node(name);
  }

  /** Starts a standby, without waiting for its registration. Autopilot can promote it only if its `address` is its URL. */
  async spawnStandby(name: string, seed: string, url = `http://${name}:1`, address = name): Promise<RequestContext> {
    await this.cluster.start(name, address);
    const node = this.node(name);
    node.access.pass = `the-own-token-of-${name}`;
    node.relay.registration.becomeStandby({ url, seeds: [seed] });
    return node;
  }

  /** Starts a standby, and resolves when it serves. */
  async startStandby(name: string, seed: string): Promise<RequestContext> {
    const node = await this.spawnStandby(name, seed);
    await this.cluster.waitUntil(() => node.role.isServing);
    return node;
  }

  listedStandbys(at: string): string[] {
    return this.node(at)
      .directory.standbys()
      .map(({ name }) => name);
  }

  /** A client's connection to a node. */
  connectionTo(name: string): Callee {
    const node = this.node(name);
    return { clock: node.clock, connection: inProcessConnection(new RpcServer(node)), name };
  }

  call<Request, Response>(
    name: string,
    method: UnaryMethod<Request, Response>,
    request: Request,
    token?: string,
    metadata: Metadata = {},
  ): Promise<Response> {
    const credentials = token === undefined ? {} : { authorization: `Bearer ${token}` };
    return callUnary(this.connectionTo(name), method, request, 5_000, { ...credentials, ...metadata }).response;
  }

  /** Adds the administrator `root` and the user `guest`, enables authentication, and returns the token of `guest`. */
  async enableAuthentication(via: string): Promise<string> {
    const change = (request: object) => this.call(via, services.Auth.Change, request, this.token);
    for (const addUser of ["root", "guest"]) await change({ addUser });
    await change({ giveRole: { user: "root", role: "admin" } });
    const { token } = await change({ addToken: "guest" });
    this.token = (await change({ addToken: "root" })).token;
    await change({ enabled: true });
    return token;
  }

  #connect(from: string, url: string): NodeConnection | undefined {
    const to = url.replace(/^http:\/\/(.*):\d+$/, "$1");
    const target = this.#nodeIfRunning(to);
    const isUp = (): boolean => !this.downLinks.has(`${from} ${to}`) && this.#nodeIfRunning(to) === target;
    if (target === undefined || !isUp()) return undefined;
    const inner = inProcessConnection(this.hasCertificates ? withNodeCertificate(target) : new RpcServer(target));
    return {
      get isOpen() {
        return inner.isOpen && isUp();
      },
      destroy: () => inner.destroy(),
      retire: () => inner.retire(),
      call: (path, timeoutMs, events, metadata) => {
        if (path === services.Session.Operate.path) {
          const message = (bytes: Buffer): void => {
            if (!this.dropsSessionResponse) return events.message(bytes);
            this.dropsSessionResponse = false;
            inner.destroy();
          };
          return inner.call(path, timeoutMs, { ...events, message }, metadata);
        }
        if (path !== services.Standby.Call.path) return inner.call(path, timeoutMs, events, metadata);
        this.proxiedTo.push(to);
        const ended: typeof events.ended = (how) => events.ended(this.replaceEnding?.() ?? how);
        return inner.call(path, timeoutMs, { ...events, ended }, metadata);
      },
    };
  }

  #nodeIfRunning(name: string): RequestContext | undefined {
    try {
      return this.node(name);
    } catch {
      return undefined;
    }
  }
}

function withNodeCertificate(node: RequestContext): RpcServer {
  const server = new RpcServer(node);
  const unary = server.unary.bind(server);
  server.unary = (method, request, rpc, reply) => {
    const credentials = rpc.credentials();
    unary(method, request, Object.assign(rpc, { credentials: () => ({ ...credentials, isNode: true }) }), reply);
  };
  return server;
}
