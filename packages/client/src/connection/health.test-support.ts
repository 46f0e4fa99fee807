import type { Server, ServerUnaryCall, sendUnaryData } from "@grpc/grpc-js";

const same = (bytes: Buffer): Buffer => bytes;

/** Adds a `grpc.health.v1` service that responds with the bytes that `respond` returns. */
export function addHealth(server: Server, answer: (request: Buffer) => Buffer): void {
  const check = {
    path: "/grpc.health.v1.Health/Check",
    requestStream: false,
    responseStream: false,
    requestSerialize: same,
    requestDeserialize: same,
    responseSerialize: same,
    responseDeserialize: same,
  };
  const handle = ({ request }: ServerUnaryCall<Buffer, Buffer>, done: sendUnaryData<Buffer>): void => {
    done(null, answer(request));
  };
  server.addService({ check }, { check: handle });
}
