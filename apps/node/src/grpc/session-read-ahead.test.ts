import { Duplex } from "node:stream";
import { setImmediate as turn } from "node:timers/promises";
import { Metadata, type Server } from "@grpc/grpc-js";
import { WireWriter, operatePath, writeRequest } from "@quorate/protos/contract";
import { expect, it } from "vitest";
import { ByteBudget } from "@quorate/services/store/base/byte-budget";
import { MemoryReplica, memoryNode } from "@quorate/services/testing/memory-node.test-support";
import { RpcServer } from "@quorate/services/api/rpc/server";
import { systemClock } from "@quorate/transport-grpc/system";
import { addMethods } from "./adapter.ts";

it("a session stops reading requests while a large value waits for memory", async () => {
  const bytesMax = 100_000;
  const arriving = new ByteBudget(systemClock, { bytesMax, waitingMax: 10 });
  void arriving.take(bytesMax, 0);
  const node = memoryNode(new MemoryReplica(), { arriving, valueBytesMax: bytesMax });
  let taken = 0;
  /** A client that always has another value to send, as an object stream like those of grpc-js. */
  const call = new Duplex({
    objectMode: true,
    read(): void {
      setImmediate(() => this.push(encodePutRequest(++taken)));
    },
    write: (_chunk, _encoding, done) => done(),
  });
  const metadata = new Metadata();
  const addService: Server["addService"] = ({ handle: method }, { handle }) => {
    if (method?.path === operatePath)
      (handle as unknown as (stream: Duplex) => void)(Object.assign(call, { metadata, getAuthContext: () => ({}) }));
  };
  const server = new RpcServer(node);
  addMethods({ addService }, server);
  for (let turns = 0; turns < 100; turns++) await turn();
  server.close();
  call.destroy();
  expect(taken).toBeGreaterThan(0);
  expect(taken).toBeLessThanOrEqual(3);
});

function encodePutRequest(id: number): Buffer {
  const writer = new WireWriter();
  writeRequest(writer, id, 0, { kind: "put", key: `k${id}`, value: new Uint8Array(50_000) });
  return writer.finish();
}
