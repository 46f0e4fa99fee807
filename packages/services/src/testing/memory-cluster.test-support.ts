import { hangMs } from "@quorate/harness/wait";
import { type ReplicaOptions, defaultReplicaLimits } from "@quorate/replica";
import type { TestCluster } from "@quorate/replica/test-support/cluster.test-support";
import { withCaller } from "../store/auth/context.ts";
import { realClock, throwIfFatal } from "./platform.test-support.ts";
import type { TestServices, WithCaller } from "./service-factory.test-support.ts";

/** A deadline on the real clock that no test reaches. */
export const farDeadline = (): number => realClock.now() + hangMs;

/** Starts the services on a new node of a replica test cluster. Returns them for a caller without credentials. */
export async function startServices<Services extends TestServices>(
  cluster: TestCluster,
  services: Services,
  overrides: Partial<ReplicaOptions> = {},
): Promise<WithCaller<Services>> {
  const { replica } = await cluster.start(services.name, {
    ...services.replicaOptions,
    clock: services.clock,
    random: services.random,
    limits: defaultReplicaLimits,
    observe: throwIfFatal,
    ...overrides,
  });
  services.start(replica);
  return withCaller(services, services.access.anonymous);
}
