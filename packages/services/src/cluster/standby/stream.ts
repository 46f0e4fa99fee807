import type { ServiceError } from "../../store/base/error.ts";
import type { ClientCall, Metadata } from "./port.ts";
import { type Callee, toCallError } from "./unary.ts";

/** The voter's stream is paused while this much waits for the client. */
const unsentBytesMax = 32 * 1024;
/** The memory of a response besides its bytes. */
const responseBytes = 1024;

/** The client's side of a proxied stream, in encoded messages. */
export interface Downstream {
  /** How long the client waits; Infinity if it set no deadline. */
  readonly timeoutMs: number;
  /** The request of a call that has only one; undefined if the call streams its requests. */
  readonly request: Uint8Array | undefined;
  /** Aborted when the client's side has ended. */
  readonly signal: AbortSignal;
  /** Starts to deliver requests. `onRequest` returns false to stop the delivery until `resume`. */
  read(onRequest: (request: Uint8Array) => boolean, onEnd: () => void): void;
  resume(): void;
  write(response: Buffer, onSent: () => void): void;
}

/**
 * Connects a client's stream to the same RPC on a voter, with backpressure in both directions. Requests are read only
 * after the voter's first response, so that until then the call can move to another voter. `onStart` marks that point.
 */
export function pipeStream(
  { connection, name }: Callee,
  { path, timeoutMs, metadata }: { readonly path: string; readonly timeoutMs: number; readonly metadata: Metadata },
  client: Downstream,
  onStart: () => void,
): Promise<void> {
  return new Promise((resolve, reject: (error: ServiceError) => void) => {
    const { signal, request } = client;
    let hasStarted = false;
    let unsentBytes = 0;
    const start = (): void => {
      hasStarted = true;
      onStart();
      if (request !== undefined) return;
      client.read(
        (next) => call.write(next),
        () => call.end(),
      );
    };
    const cancel = (): void => {
      call.cancel();
      // A paused stream does not report its end.
      call.resume();
      resolve();
    };
    const call: ClientCall = connection.call(
      path,
      Number.isFinite(timeoutMs) ? Math.max(1, Math.floor(timeoutMs)) : undefined,
      {
        message(response) {
          if (signal.aborted) return;
          if (!hasStarted) start();
          const bytes = responseBytes + response.length;
          unsentBytes += bytes;
          if (unsentBytes >= unsentBytesMax) call.pause();
          client.write(response, () => {
            unsentBytes -= bytes;
            if (unsentBytes < unsentBytesMax) call.resume();
          });
        },
        drained: () => client.resume(),
        ended(ending) {
          signal.removeEventListener("abort", cancel);
          if (ending.kind === "ok") resolve();
          else reject(toCallError(ending, name));
        },
      },
      metadata,
    );
    signal.addEventListener("abort", cancel);
    if (request === undefined) return;
    call.write(request);
    call.end();
  });
}
