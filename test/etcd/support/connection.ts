import { Client, credentials } from "@grpc/grpc-js";
import { hangMs } from "@quorate/harness/wait";
import { onTestFinished } from "vitest";
import { type Method, methods } from "../../../apps/etcd/src/wire/methods.ts";
import type { Connection } from "./checked-load.ts";

/** Connects to a gateway over gRPC until the test ends. It reconnects, but never repeats a call. */
export function connectTo(url: string): Connection {
  const options = {
    "grpc.enable_retries": 0,
    "grpc.initial_reconnect_backoff_ms": 100,
    "grpc.max_reconnect_backoff_ms": 100,
  };
  const client = new Client(new URL(url).host, credentials.createInsecure(), options);
  onTestFinished(() => client.close());
  const describe = (name: keyof typeof methods) => {
    const { path, request, response } = methods[name] as Method<object, object>;
    return [path, (message: object) => Buffer.from(request.encode(message)), response.decode] as const;
  };
  return {
    call: (name, request) =>
      new Promise((resolve, reject) => {
        const deadline = Date.now() + hangMs;
        client.makeUnaryRequest(...describe(name), request as object, { deadline }, (error, response) =>
          error ? reject(error) : resolve(response),
        );
      }) as never,
    watch(onResponse, onEnd) {
      const stream = client.makeBidiStreamRequest(...describe("watch"));
      stream.on("data", onResponse).on("error", onEnd).on("end", onEnd);
      return { send: (request) => void stream.write(request), close: () => stream.cancel() };
    },
  };
}
