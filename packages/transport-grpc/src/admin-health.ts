import { type Server, type handleUnaryCall, status } from "@grpc/grpc-js";
import { overBytes } from "@quorate/protos";
import type { Replica } from "@quorate/replica";

/** The encoded requests for the whole server and for the admin service. A client may send an empty name or omit it. */
const knownRequests = [
  Buffer.alloc(0),
  ...["", "quorate.v1.Cluster"].map((name) => Buffer.concat([Buffer.of(0x0a, name.length), Buffer.from(name)])),
];
const serving = Buffer.of(0x08, 1);
const notServing = Buffer.of(0x08, 2);

/**
 * Serves `grpc.health.v1.Health/Check`. `running` returns undefined while the replica opens or stops. The answer sends
 * no message and waits for nothing, because peers use this call to test their connection.
 */
export function addHealthCheck(server: Server, running: () => Replica | undefined): void {
  const Check: handleUnaryCall<Buffer, Buffer> = ({ request }, respond) => {
    if (!knownRequests.some((known) => known.equals(request)))
      return respond({ code: status.NOT_FOUND, details: "unknown service" });
    const replica = running();
    respond(null, replica !== undefined && isHealthy(replica) ? serving : notServing);
  };
  const method = overBytes("/grpc.health.v1.Health/Check", { requestStream: false, responseStream: false });
  server.addService({ Check: method }, { Check });
}

function isHealthy(replica: Replica): boolean {
  const { stage, store, standings } = replica.status();
  const isBehind = standings.some((each) => each.store === store && each.answers && each.isBehind);
  return stage.kind === "member" && replica.role() !== "suspended" && !isBehind && !replica.internal.hasLostQuorum();
}
