import type { Owner, Stream } from "@quorate/simulator/services";
import type { CallContext, Calls, Gateway, GatewayOptions, WatchStream } from "../../apps/etcd/src/gateway/api.ts";
import { openGateway } from "../../apps/etcd/src/gateway/gateway.ts";
import { EtcdError } from "../../apps/etcd/src/wire/errors.ts";
import type { WatchResponse } from "../../apps/etcd/src/wire/messages.ts";
import { type Method, methods } from "../../apps/etcd/src/wire/methods.ts";
import type { Connection } from "../etcd/support/checked-load.ts";
import type { ClientProcess, Context } from "./context.ts";

export type GatewayProcess = Owner & Pick<ClientProcess, "spawn"> & Pick<GatewayOptions, "client">;

/** The real etcd gateway in a simulated process, and the connection to it. */
export class SimulatedGateway implements Connection {
  readonly process: GatewayProcess;
  /** Undefined until it has loaded the log. */
  gateway: Gateway | undefined;
  readonly #context: Context;
  readonly #stream: Stream;
  readonly #killed = Promise.withResolvers<void>();

  constructor(
    context: Context,
    process: GatewayProcess,
    options: GatewayOptions,
    open: typeof openGateway = openGateway,
  ) {
    this.#context = context;
    this.#stream = context.simulation.stream.fork(process.name);
    this.process = process;
    void process.spawn(async () => (this.gateway = await open(options)));
  }

  kill(): void {
    this.process.alive = false;
    this.#killed.resolve();
  }

  /** Runs a task in the gateway's process once that is not frozen. Rejects if it is starting, or is killed. */
  enter<Result>(task: (gateway: Gateway) => Result | Promise<Result>): Promise<Result> {
    const { process, gateway } = this;
    return new Promise((resolve, reject) => {
      const disconnect = (): void => reject(new EtcdError(14, "no connection"));
      if (gateway === undefined) return disconnect();
      void this.#killed.promise.then(disconnect);
      const run = (): void => void process.spawn(async () => await task(gateway)).then(resolve, reject);
      this.#context.simulation.time.after(1, run, process);
    });
  }

  call<Name extends keyof Calls>(name: Name, request: unknown, context?: CallContext): ReturnType<Calls[Name]> {
    const codec = (methods[name] as Method<object, object>).request;
    const decoded = codec.decode(codec.encode(request as object));
    return this.enter<unknown>(({ calls }) => calls[name](decoded as never, context)) as ReturnType<Calls[Name]>;
  }

  watch(onResponse: (response: WatchResponse) => void, onEnd: () => void): ReturnType<Connection["watch"]> {
    const { encode, decode } = methods.watch.request;
    let stream: WatchStream | undefined;
    const send = (response: WatchResponse): boolean => {
      onResponse(response);
      if (this.#stream.chance(0.95)) return true;
      setTimeout(() => stream?.resume(), this.#stream.between(1, 300));
      return false;
    };
    this.enter((gateway) => (stream = gateway.watch({ send, fail: onEnd }))).catch(onEnd);
    void this.#killed.promise.then(onEnd);
    return {
      send: (request) => void this.enter(() => stream?.handle(decode(encode(request)))).catch(onEnd),
      close: () => void this.enter(() => stream?.close()).catch(onEnd),
    };
  }
}
