import { once } from "node:events";
import type { ClientDuplexStream } from "@grpc/grpc-js";
import { hangMs } from "@quorate/harness/wait";
import type { Endpoint, Reply } from "./endpoint.ts";

/** Records what each watch of a stream receives. How events are grouped into responses depends on timing. */
export class WatchRecorder {
  readonly #stream: ClientDuplexStream<object, Reply>;
  #received: Record<string, Reply[]> = {};
  #creations = 0;
  #ends = 0;
  #progress = 0;

  constructor(endpoint: Endpoint, user: string) {
    this.#stream = endpoint.stream("Watch", user);
    this.#stream.on("error", ({ message }) => (this.#received["stream"] = [{ error: message }]));
    this.#stream.on("data", (reply: Reply) => {
      const {
        watch_id = "0",
        created,
        events = [reply],
      } = reply as { watch_id?: string; created?: true; events?: Reply[] };
      // etcd reports no progress until the client has cancelled a compacted watch.
      if (reply["compact_revision"]) this.#stream.write({ cancel_request: { watch_id } });
      else if (reply["canceled"]) this.#ends++;
      if (created) this.#creations++;
      if (watch_id === "-1" && !created) this.#progress = Number(reply.header?.revision);
      else (this.#received[watch_id] ??= []).push(...events);
    });
  }

  /** If the start is compacted, waits until the watch has ended, so that its ID is free on both servers. */
  async create(request: object, isCompacted = false): Promise<void> {
    const count = () => (isCompacted ? this.#ends : this.#creations);
    const before = count();
    this.#stream.write({ create_request: request });
    await this.#until(() => count() > before);
  }

  /** An unknown ID gets no response, so a creation that must fail shows when the request has been handled. */
  async cancel(id: number): Promise<void> {
    this.#stream.write({ cancel_request: { watch_id: id } });
    await this.create({ key: "Yg==", range_end: "Yg==" });
  }

  /** Returns what has arrived since the last call, once the server reports that all watches have reached a revision. */
  async takeThrough(revision: number): Promise<Record<string, Reply[]>> {
    // etcd ignores the request while a watch is catching up, or if there is none.
    const ask = () => this.#stream.write({ progress_request: {} });
    const timer = setInterval(ask, 20);
    ask();
    await this.#until(() => this.#progress >= revision || this.#ends === this.#creations).finally(() =>
      clearInterval(timer),
    );
    const received = this.#received;
    this.#received = {};
    return received;
  }

  close(): void {
    this.#stream.cancel();
  }

  async #until(condition: () => boolean): Promise<void> {
    const signal = AbortSignal.timeout(hangMs);
    try {
      while (!condition()) await once(this.#stream, "data", { signal });
    } catch (cause) {
      throw new Error(`${this.#stream.getPeer()} stopped responding after ${JSON.stringify(this.#received)}`, {
        cause,
      });
    }
  }
}
