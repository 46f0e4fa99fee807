import type { Client as GrpcClient } from "@grpc/grpc-js";
import { type Platform, type Timer, type Transport, connectWith } from "@quorate/client/local";
import { hangMs } from "@quorate/harness/wait";
import { RpcServer, type RequestContext, inProcessConnection, randomUuid } from "@quorate/services/internal";
import { ServiceError } from "../../packages/services/src/store/base/error.ts";
import { type UnaryMethod, callUnary } from "../../packages/services/src/cluster/standby/unary.ts";
import { cliDriver } from "./drivers/cli.ts";
import { clientDriver, embeddedDriver } from "./drivers/client.ts";
import { grpcAliasDriver, grpcDriver } from "./drivers/grpc.ts";
import type { Driver } from "./request.ts";
import type { Cluster } from "./suite.ts";

// Connects the drivers to nodes in virtual time, without sockets.

const url = "http://node:1";

/** Returns the client that `open()` would return for this node. */
export function embed(node: RequestContext): Cluster["node"] {
  const options = { endpoints: [url], timeoutMs: hangMs, discovery: false, isEmbedded: true };
  const { client } = connectWith(transportTo(node, true), options);
  return Object.assign(client, { url });
}

/** Returns the drivers that need no socket, which are all except REST, each connected to this node. */
export function driversOf(node: RequestContext): readonly Driver[] {
  const connect = () =>
    connectWith(transportTo(node), { endpoints: [url], timeoutMs: hangMs, discovery: false }).client;
  const connectGrpc = () => ({ client: grpcClientOf(node) });
  return [
    { ...clientDriver, connect },
    embeddedDriver,
    { ...grpcDriver, connect: connectGrpc },
    { ...grpcAliasDriver, connect: connectGrpc },
    { ...cliDriver, connect: (target) => ({ ...target, connect }) },
  ];
}

function transportTo(node: RequestContext, isEmbedder = false): Transport {
  const server = new RpcServer(node);
  return {
    connect: () => ({ ready: Promise.resolve(inProcessConnection(server, { isEmbedder })), cancel: () => {} }),
    diagnose: () => Promise.resolve(""),
    platform: platformOf(node),
  };
}

function platformOf({ clock, random }: RequestContext): Platform {
  const cancels = new WeakMap<Timer, () => void>();
  const schedule = (callback: () => void, delayMs: number, repeats: boolean): Timer => {
    const timer: Timer = { ref: () => timer, unref: () => timer };
    const arm = () => cancels.set(timer, clock.after(Math.max(1, delayMs), fire));
    const fire = (): void => {
      if (repeats) arm();
      callback();
    };
    arm();
    return timer;
  };
  return {
    now: () => clock.now(),
    wall: () => clock.wall?.() ?? 0,
    random: () => random.uint32() / 2 ** 32,
    uuid: () => randomUuid(random),
    setTimeout: (callback, delayMs) => schedule(callback, delayMs, false),
    setInterval: (callback, delayMs) => schedule(callback, delayMs, true),
    clear: (timer) => timer && cancels.get(timer)?.(),
    defer: (callback) => clock.defer(callback),
  };
}

/** Implements the part of a grpc-js client that the drivers use. */
function grpcClientOf(node: RequestContext): Pick<GrpcClient, "close"> & { readonly makeUnaryRequest: unknown } {
  const callee = { clock: node.clock, connection: inProcessConnection(new RpcServer(node)), name: node.name };
  type Method = UnaryMethod<unknown, unknown>;
  const toGrpcError = (error: unknown): unknown => {
    if (!(error instanceof ServiceError)) return error;
    return {
      metadata: new Map(Object.entries({ "quorate-reason": [error.reason], "quorate-outcome": [error.outcome] })),
    };
  };
  return {
    close: () => callee.connection.destroy(),
    makeUnaryRequest(
      path: string,
      requestSerialize: Method["requestSerialize"],
      responseDeserialize: Method["responseDeserialize"],
      request: unknown,
      _metadata: unknown,
      _options: unknown,
      callback: (error: unknown, response?: unknown) => void,
    ): void {
      callUnary(callee, { path, requestSerialize, responseDeserialize }, request, hangMs, {}).response.then(
        (response) => callback(null, response),
        (error: unknown) => callback(toGrpcError(error)),
      );
    },
  };
}
