import type { Server, ServerUnaryCall, sendUnaryData } from "@grpc/grpc-js";
import { overBytes } from "@quorate/protos/contract";

/** Adds a `grpc.health.v1` service that responds with the bytes that `respond` returns. */
export function addHealthService(server: Server, respond: (request: Buffer) => Buffer): void {
  const check = overBytes("/grpc.health.v1.Health/Check", { requestStream: false, responseStream: false });
  const handle = ({ request }: ServerUnaryCall<Buffer, Buffer>, done: sendUnaryData<Buffer>): void => {
    done(null, respond(request));
  };
  server.addService({ check }, { check: handle });
}
