import { extname } from "node:path";
import { Worker } from "node:worker_threads";
import { type CallOptions, type Client, type ListOptions, QuorateError } from "@quorate/client";
import { messageOf } from "@quorate/primitives";
import type { GatewayOptions, Membership } from "../gateway/api.ts";
import type { NodeLog } from "./open-node.ts";
import type { NodeSettings } from "./settings.ts";
import { type FromNode, type NodeCalls, type ToNode, restoreError } from "./thread-protocol.ts";

const pageSize = 256;
const terminationMs = 5_000;
const cancelled = 1;

/** Runs a member's node on its own thread and heap, so that the gateway's work and garbage cannot delay a vote. */
export class NodeThread {
  /** Usable once the node is ready. */
  readonly client: GatewayOptions["client"] = {
    get: (key, options) => this.#call("get", [key], options),
    put: (key, value, options) => this.#call("put", [key, value], options),
    compareAndSet: (key, expected, value, options) => this.#call("compareAndSet", [key, expected, value], options),
    delete: (key, options) => this.#call("delete", [key], options),
    members: (options) => this.#call("members", [], options),
    // A gateway does not use the overloads that list state machines.
    list: ((options?: ListOptions) =>
      readPages((page) => this.#call("list", [], page), options)) as unknown as Client["list"],
    listKeys: (options) => readPages((page) => this.#call("listKeys", [], page), options),
  };
  readonly membership: Membership = {
    listMembers: () => this.#call("listMembers", []),
    addMember: (request) => this.#call("addMember", [request]),
    updateMember: (request) => this.#call("updateMember", [request]),
    removeMember: (id) => this.#call("removeMember", [id]),
    promoteMember: (id) => this.#call("promoteMember", [id]),
  };
  readonly #worker: Worker;
  /** The node's client bounds the number and the duration of the calls. */
  readonly #pending = new Map<number, PromiseWithResolvers<unknown> & { readonly method: string }>();
  readonly #ready = Promise.withResolvers<bigint | undefined>();
  /** Resolves with the member's ID when the node reaches a quorum, or with undefined if it stops first. */
  readonly ready: Promise<bigint | undefined> = this.#ready.promise;
  readonly #ended = Promise.withResolvers<Error | undefined>();
  #hasEnded = false;
  #isRemoved = false;
  #nextId = 0;

  /** Calls `onEnd` if the member is removed, and when the node has stopped. */
  constructor(settings: NodeSettings, log: NodeLog, onEnd: (error?: Error) => void) {
    this.#worker = new Worker(new URL(`worker${extname(import.meta.url)}`, import.meta.url), { workerData: settings });
    this.#worker.on("message", (message: FromNode) => {
      if (message.kind === "result") {
        const call = this.#pending.get(message.id);
        if (message.error === undefined) call?.resolve(message.value);
        else call?.reject(restoreError(message.error));
      } else if (message.kind === "log") log(message.entry);
      else if (message.kind === "ready") this.#ready.resolve(message.memberId);
      else if (message.kind === "removed") {
        this.#failAfterRemoval();
        onEnd();
      } else this.#end(message.error && restoreError(message.error));
    });
    this.#worker.on("error", (cause) => this.#end(new Error(`the node failed: ${messageOf(cause)}`, { cause })));
    this.#worker.on("exit", (code) => this.#end(new Error(`the node's thread exited with code ${code}`)));
    void this.#ended.promise.then(onEnd);
  }

  /** Sets whether the callers of the members' peer ports need credentials. */
  async restrictPeerPort(isRestricted: boolean): Promise<void> {
    await this.#call("restrictPeerPort", [isRestricted]);
  }

  /** The node's Prometheus metrics. */
  async metrics(): Promise<string> {
    return await this.#call("metrics", []);
  }

  /** Stops the node gracefully. Resolves with its failure, if any. */
  close(): Promise<Error | undefined> {
    this.#send({ kind: "stop" }, []);
    return this.#ended.promise;
  }

  /** The signal ends only the wait. An operation that the node has started cannot be withdrawn. */
  async #call<Method extends keyof NodeCalls>(
    method: Method,
    given: readonly unknown[],
    { signal, ...options }: CallOptions = {},
  ): Promise<Awaited<ReturnType<NodeCalls[Method]>>> {
    if (this.#hasEnded || this.#isRemoved) throw interruption("CLIENT_CLOSED", "not-applied");
    if (signal?.aborted === true) throw interruption("CANCELLED", "not-applied");
    const [id, call] = [this.#nextId++, Promise.withResolvers<unknown>()];
    // Cloning a view would copy its whole buffer.
    const args = given.map((arg) => (arg instanceof Uint8Array ? new Uint8Array(arg) : arg));
    const buffers = args.flatMap((arg) => (arg instanceof Uint8Array ? [arg.buffer as ArrayBuffer] : []));
    this.#send({ kind: "call", id, method, args: [...args, options] }, buffers);
    const cancel = (): void => call.reject(interruption("CANCELLED", "unknown"));
    this.#pending.set(id, { ...call, method });
    signal?.addEventListener("abort", cancel);
    try {
      return (await call.promise) as Awaited<ReturnType<NodeCalls[Method]>>;
    } finally {
      this.#pending.delete(id);
      signal?.removeEventListener("abort", cancel);
    }
  }

  #send(message: ToNode, transfer: readonly ArrayBuffer[]): void {
    this.#worker.postMessage(message, transfer);
  }

  /** The node's client would retry until its deadline, while etcd's clients could already use another member. */
  #failAfterRemoval(): void {
    this.#isRemoved = true;
    for (const { method, reject } of this.#pending.values())
      if (method !== "removeMember") reject(interruption("CLIENT_CLOSED", "unknown"));
  }

  #end(failure: Error | undefined): void {
    if (this.#hasEnded) return;
    this.#hasEnded = true;
    this.#ended.resolve(failure);
    this.#ready.resolve(undefined);
    for (const call of this.#pending.values()) call.reject(interruption("CLIENT_CLOSED", "unknown"));
    // A process cannot exit while one of its threads waits for a hung disk.
    const kill = setTimeout(() => process.kill(process.pid, "SIGKILL"), terminationMs);
    void this.#worker.terminate().finally(() => clearTimeout(kill));
  }
}

async function* readPages<Item extends string | { readonly key: string }>(
  read: (options: ListOptions) => Promise<readonly Item[]>,
  options: ListOptions = {},
): AsyncGenerator<Item> {
  for (let { after, limit = Number.POSITIVE_INFINITY } = options; limit > 0; limit -= pageSize) {
    const page = await read({ ...options, after, limit: Math.min(limit, pageSize) });
    yield* page;
    const last = page[pageSize - 1];
    if (last === undefined) return;
    after = typeof last === "string" ? last : last.key;
  }
}

function interruption(reason: "CANCELLED" | "CLIENT_CLOSED", outcome: "unknown" | "not-applied"): QuorateError {
  const message = reason === "CANCELLED" ? "the call was cancelled" : "the node has stopped";
  return new QuorateError(message, { reason, outcome, retryable: false, code: cancelled });
}
