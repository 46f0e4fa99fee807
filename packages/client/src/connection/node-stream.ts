import type { SessionHeader } from "@quorate/protos/contract";
import type { Call, Ended } from "./call.ts";
import type { Endpoint } from "./endpoint.ts";
import type { CallResult } from "./method.ts";

/** The client side of a streaming call without a deadline. It is open once its first message has arrived. */
export abstract class NodeStream {
  readonly endpoint: Endpoint;
  /** The header that the node has sent, if any. */
  header: SessionHeader | null = null;
  protected call: Call | undefined;
  /** Whether the first message has been received. */
  protected hasBegun = false;
  /** Without a `request`, the call stays open for the subclass to write to. */
  protected abstract readonly target: { readonly path: string; readonly request?: Buffer };

  constructor(endpoint: Endpoint) {
    this.endpoint = endpoint;
  }

  /** Resolves with the stream when its first message arrives. */
  open(limitMs: number, signal: AbortSignal, limitMsMax: number): Promise<CallResult<this>> {
    const { path, request } = this.target;
    return this.endpoint.waitUntilOpen(this, limitMs, signal, limitMsMax, (settle) => {
      this.call = this.endpoint.startBidiCall(path, {
        message: (bytes) => {
          this.receive(bytes);
          if (!this.hasBegun) settle({ kind: "answered", response: this });
          this.hasBegun = true;
        },
        ended: (how) => (this.hasBegun ? this.onEnded(how) : settle(this.failureToOpen(how))),
      });
      if (this.call === undefined) return settle({ kind: "unsent" });
      if (request === undefined) return;
      this.call.write(request);
      this.call.end();
    });
  }

  abstract close(): void;

  protected abstract receive(bytes: Buffer): void;

  /** The call has ended after its first message. */
  protected abstract onEnded(how: Ended): void;

  /** Returns the result of a call that has ended before its first message. */
  protected failureToOpen(how: Ended): CallResult<never> {
    return how.kind === "error" ? { kind: "refused", error: how } : { kind: "unsent" };
  }
}
