import { importClient } from "../client-module.ts";
import { type Driver, type DriverOptions, OPERATION_TIMEOUT_MS } from "./driver.ts";
import { createEtcdDriver } from "./etcd.ts";
import { createEtcd3Driver } from "./etcd3.ts";
import { createSessionDriver } from "./session.ts";
import { createUnaryDriver } from "./unary.ts";

/** Creates the driver that the options describe. */
export async function createDriver({
  kind,
  endpoints,
  clientModule,
  markerTtlSeconds,
  discovery = true,
  timeoutMs = OPERATION_TIMEOUT_MS,
}: DriverOptions): Promise<Driver> {
  const [first] = endpoints;
  if (first === undefined) throw new Error("at least one endpoint is required");
  if (kind === "unary") return createUnaryDriver(first);
  if (kind === "etcd") return createEtcdDriver(first);
  if (kind === "etcd3") return createEtcd3Driver(endpoints, timeoutMs, markerTtlSeconds);
  const { connect } = await importClient(clientModule);
  const directWrites = kind === "direct";
  return createSessionDriver(connect({ endpoints, timeoutMs, directWrites, discovery }));
}
