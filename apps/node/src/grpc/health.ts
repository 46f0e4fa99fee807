import {
  type Server,
  type ServerWritableStream,
  type handleServerStreamingCall,
  type handleUnaryCall,
  status,
} from "@grpc/grpc-js";
import { messageOf } from "@quorate/primitives";
import { WireReader, WireWriter, overBytes } from "@quorate/protos/contract";
import { quoteForMessage } from "@quorate/services/internal";
import { MultiMap } from "@quorate/primitives";

/**
 * The enum of health.proto. Its messages are encoded by hand, because the health library would load two more packages
 * at startup.
 */
const statusNumbers = { SERVING: 1, NOT_SERVING: 2, SERVICE_UNKNOWN: 3 } as const;

export type ServingStatus = Exclude<keyof typeof statusNumbers, "SERVICE_UNKNOWN">;

type WatchStream = ServerWritableStream<Buffer, Buffer>;

/** Implements `grpc.health.v1`. The empty service name stands for the whole node. */
export class Health {
  readonly #statuses = new Map<string, ServingStatus>();
  #watchers = new MultiMap<string, WatchStream>();

  get isServing(): boolean {
    return this.#statuses.get("") === "SERVING";
  }

  /** Notifies the watchers of the service if its status changed. */
  setStatus(service: string, serving: ServingStatus): void {
    if (this.#statuses.get(service) === serving) return;
    this.#statuses.set(service, serving);
    for (const watcher of this.#watchers.get(service)) watcher.write(encodeStatus(serving));
  }

  /** Ends all watch streams, which would otherwise block a graceful shutdown. */
  end(): void {
    for (const [, watchers] of this.#watchers) for (const watcher of watchers) watcher.end();
    this.#watchers = new MultiMap();
  }

  /** `openCall` counts a stream until the function that it returns is called, and throws if there are too many. */
  addTo(server: Pick<Server, "addService">, openCall: () => () => void = () => () => {}): void {
    const Check: handleUnaryCall<Buffer, Buffer> = ({ request }, respond) => {
      const service = parseServiceName(request);
      if (service === undefined) return respond(malformed);
      const serving = this.#statuses.get(service);
      if (serving !== undefined) respond(null, encodeStatus(serving));
      else respond({ code: status.NOT_FOUND, details: `unknown service ${quoteForMessage(service)}` });
    };
    const Watch: handleServerStreamingCall<Buffer, Buffer> = (call) => {
      const service = parseServiceName(call.request);
      if (service === undefined) return void call.emit("error", malformed);
      try {
        call.once("cancelled", openCall());
      } catch (error) {
        return void call.emit("error", { code: status.RESOURCE_EXHAUSTED, details: messageOf(error) });
      }
      this.#watchers.add(service, call);
      call.on("cancelled", () => this.#watchers.delete(service, call));
      call.write(encodeStatus(this.#statuses.get(service) ?? "SERVICE_UNKNOWN"));
    };
    const List: handleUnaryCall<Buffer, Buffer> = (_, respond) => respond(null, this.#encodeAllStatuses());
    const defineMethod = (name: string, responseStream = false) =>
      overBytes(`/grpc.health.v1.Health/${name}`, { requestStream: false, responseStream });
    const methods = { Check: defineMethod("Check"), Watch: defineMethod("Watch", true), List: defineMethod("List") };
    server.addService(methods, { Check, Watch, List });
  }

  /** Encodes the map of all statuses. */
  #encodeAllStatuses(): Buffer {
    const writer = new WireWriter();
    for (const [service, serving] of this.#statuses) {
      writer.begin(1);
      writer.text(1, service);
      writer.begin(2);
      writer.varint(1, statusNumbers[serving]);
      writer.end();
      writer.end();
    }
    return writer.finish();
  }
}

function encodeStatus(serving: keyof typeof statusNumbers): Buffer {
  // The tag of field 1, and the enum value.
  return Buffer.of(0x08, statusNumbers[serving]);
}

const malformed = { code: status.INVALID_ARGUMENT, details: "the request message cannot be decoded" };

/** The service name in a request; undefined if the request is malformed. */
function parseServiceName(request: Buffer): string | undefined {
  try {
    const reader = new WireReader(request);
    let service = "";
    for (let field = reader.next(); field !== 0; field = reader.next()) {
      if (field === 1) service = reader.text();
      else reader.skip();
    }
    return service;
  } catch {
    return undefined;
  }
}
