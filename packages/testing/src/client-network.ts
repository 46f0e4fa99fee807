import type { Call, CallEvents, Connection, Ended, Transport } from "@quorate/client/local";
import type { Owner, Simulation, Stream } from "@quorate/simulator/services";

/** The parts of a simulation that the network uses. */
export type NetworkHost = Pick<Simulation, "time" | "stream"> & Partial<Pick<Simulation, "trace">>;

/** The latency of the network. It is read for each message, so it may change. */
export interface Latency {
  /** The maximum one-way latency. */
  readonly delayMs: number;
  /** The probability that a response is delayed by up to 400 ms more. */
  readonly lateResponses: number;
}

/** Runs a task in the context of a process. */
export type InProcess = (process: Owner, task: () => void) => void;

/** One process of a node, as clients reach it. */
export interface Server {
  readonly process: Owner;
  call(path: string, timeoutMs: number | undefined, events: CallEvents, metadata?: object): Call;
}

/** The gRPC status codes UNAVAILABLE and CANCELLED, as the HTTP/2 transport reports them. */
const dropped = transportError(14, "Connection dropped");
const cancelled = transportError(1, "Call cancelled");

function transportError(code: number, message: string): Ended {
  return { kind: "error", code, message, reason: "", outcome: "", metadata: {} };
}

/** The network between clients and nodes. Like TCP, a connection delivers in order, and loses data only when it breaks. */
export class ClientNetwork {
  readonly connections: Set<SimulatedConnection> = new Set();
  readonly simulation: NetworkHost;
  readonly inProcess: InProcess;
  readonly #stream: Stream;
  readonly #latency: Latency;
  readonly #serverAt: (url: string, client: Owner) => Server | undefined;

  constructor(
    simulation: NetworkHost,
    latency: Latency,
    serverAt: (url: string, client: Owner) => Server | undefined,
    inProcess: InProcess = (_, task) => task(),
  ) {
    this.simulation = simulation;
    this.#stream = simulation.stream.fork("client network");
    this.inProcess = inProcess;
    this.#latency = latency;
    this.#serverAt = serverAt;
  }

  /** Returns a random one-way latency for a message. */
  latencyMs(): number {
    return this.#stream.between(0, this.#latency.delayMs);
  }

  /** Returns a random additional delay for a response. It is usually 0. */
  spikeMs(): number {
    return this.#stream.chance(this.#latency.lateResponses) ? this.#stream.between(1, 400) : 0;
  }

  /** Creates the transport of a client process. `onCall` receives the path of every call. */
  transportOf(client: Owner, onCall: (path: string) => void = () => {}): Transport {
    const { time } = this.simulation;
    return {
      diagnose: async () => "",
      connect: (url) => {
        const { promise: ready, resolve } = Promise.withResolvers<Connection | undefined>();
        let isCancelled = false;
        const server = this.#serverAt(url, client);
        const finish = (): void => {
          // A partition may have begun during the handshake.
          const isReachable = server?.process.alive === true && this.#serverAt(url, client) === server;
          if (isCancelled || !isReachable) return resolve(undefined);
          resolve(new SimulatedConnection(this, client, server, onCall));
        };
        // A frozen node completes the handshake when it resumes, and a node that crashes meanwhile resets it.
        const handshake = (): void => {
          if (!isCancelled && server?.process.alive === true && server.process.paused) time.after(10, handshake);
          else time.after(this.latencyMs(), finish, client);
        };
        time.after(this.latencyMs(), handshake);
        const cancel = (): void => {
          isCancelled = true;
          resolve(undefined);
        };
        return { ready, cancel };
      },
    };
  }
}

/** One direction of a connection. */
class Pipe {
  readonly #network: ClientNetwork;
  readonly #receiver: Owner;
  readonly #queue: (() => void)[] = [];
  #lastAtMs = 0;
  #isCut = false;

  constructor(network: ClientNetwork, receiver: Owner) {
    this.#network = network;
    this.#receiver = receiver;
  }

  send(deliver: () => void): void {
    if (this.#isCut) return;
    const { time } = this.#network.simulation;
    this.#lastAtMs = Math.max(this.#lastAtMs, time.nowMs + this.#network.latencyMs());
    this.#queue.push(deliver);
    time.after(
      this.#lastAtMs - time.nowMs,
      () => this.#network.inProcess(this.#receiver, () => this.#queue.shift()?.()),
      this.#receiver,
    );
  }

  /** Holds back everything that is sent in the next `forMs`. */
  stall(forMs: number): void {
    this.#lastAtMs = Math.max(this.#lastAtMs, this.#network.simulation.time.nowMs + forMs);
  }

  /** Delivers `last` after the data in flight, and nothing after it. */
  close(last: () => void): void {
    this.send(last);
    this.#isCut = true;
  }

  /** Loses the data in flight and everything sent later. */
  cut(): void {
    this.#queue.length = 0;
    this.#isCut = true;
  }
}

/** A connection between a client and one process of a node. */
export class SimulatedConnection implements Connection {
  readonly isProxied = false;
  readonly client: Owner;
  readonly server: Server;
  readonly requests: Pipe;
  readonly responses: Pipe;
  isOpen = true;
  readonly #network: ClientNetwork;
  readonly #onCall: (path: string) => void;
  /** The calls that have not ended, as each side sees them. */
  readonly #clientCalls = new Set<(how: Ended) => void>();
  readonly #serverCalls = new Set<Call>();
  #isRetired = false;

  constructor(network: ClientNetwork, client: Owner, server: Server, onCall: (path: string) => void) {
    this.#network = network;
    this.client = client;
    this.server = server;
    this.#onCall = onCall;
    this.requests = new Pipe(network, server.process);
    this.responses = new Pipe(network, client);
    network.connections.add(this);
  }

  get isBusy(): boolean {
    return this.#clientCalls.size > 0;
  }

  call(path: string, timeoutMs: number | undefined, events: CallEvents, metadata?: object): Call {
    const { trace } = this.#network.simulation;
    const { responses } = this;
    const end = (how: Ended): void => {
      if (!this.#clientCalls.delete(end)) return;
      events.ended(how);
      if (this.#isRetired && !this.isBusy) this.destroy();
    };
    this.#clientCalls.add(end);
    this.#onCall(path);
    if (!this.isOpen) this.#deferOnClient(() => end({ kind: "unsent" }));
    let remote: Call | undefined;
    this.#send(() => {
      trace?.note("rpc", this.server.process.name, path.length, () => `${path} from ${this.client.name}`);
      const call = this.server.call(
        path,
        timeoutMs,
        {
          message: (bytes) => {
            const copy = Buffer.from(bytes);
            responses.stall(this.#network.spikeMs());
            responses.send(() => this.#clientCalls.has(end) && events.message(copy));
          },
          ended: (how) => {
            this.#serverCalls.delete(call);
            responses.send(() => end(how));
          },
        },
        metadata,
      );
      this.#serverCalls.add(call);
      remote = call;
    });
    const forward = (action: (call: Call) => unknown): void =>
      this.#send(() => remote !== undefined && this.#serverCalls.has(remote) && action(remote));
    return {
      write: (message) => {
        const copy = Buffer.from(message);
        forward((call) => call.write(copy));
        return true;
      },
      end: () => forward((call) => call.end()),
      pause: () => forward((call) => call.pause()),
      resume: () => forward((call) => call.resume()),
      cancel: () => {
        forward((call) => call.cancel());
        this.#deferOnClient(() => end(cancelled));
      },
    };
  }

  ping(onAlive: () => void): void {
    this.#send(() => this.responses.send(onAlive));
  }

  /** Closes the connection. Requests in flight still arrive, as they do after a socket is closed. */
  destroy(): void {
    this.requests.close(() => this.#closeServerSide());
    this.responses.cut();
    this.isOpen = false;
    this.#deferOnClient(() => this.#closeClientSide());
  }

  retire(): void {
    this.#isRetired = true;
    if (!this.isBusy) this.destroy();
  }

  /** Breaks the connection. Responses are lost immediately; each side notices after its own delay. */
  reset(clientNoticesMs: number, serverNoticesMs: number): void {
    const { time } = this.#network.simulation;
    this.responses.cut();
    time.after(serverNoticesMs, () => this.requests.close(() => this.#closeServerSide()));
    time.after(clientNoticesMs, () => this.#network.inProcess(this.client, () => this.#closeClientSide()), this.client);
    this.#network.connections.delete(this);
  }

  /** Breaks the connection and loses the data in flight. Both sides notice immediately. */
  drop(): void {
    this.requests.cut();
    this.responses.cut();
    this.#closeServerSide();
    this.#closeClientSide();
  }

  /** Sends data to the server, unless the client has noticed that the connection is closed. */
  #send(deliver: () => void): void {
    if (this.isOpen) this.requests.send(deliver);
  }

  #closeClientSide(): void {
    this.isOpen = false;
    this.#network.connections.delete(this);
    for (const end of this.#clientCalls) end(dropped);
  }

  #closeServerSide(): void {
    for (const call of this.#serverCalls) call.cancel();
  }

  #deferOnClient(task: () => void): void {
    this.#network.simulation.time.defer(() => this.#network.inProcess(this.client, task), this.client);
  }
}
