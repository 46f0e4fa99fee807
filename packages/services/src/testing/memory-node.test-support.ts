import type { AnyMachine } from "@quorate/machine";
import { hangMs } from "@quorate/harness/wait";
import {
  type Configuration,
  type ConfigurationEntry,
  type Member,
  type NodeId,
  initialConfiguration,
} from "@quorate/membership";
import type { Current, Replica } from "@quorate/replica";
import type { StoreId } from "@quorate/synod";
import { type Mock, vi } from "vitest";
import { Access } from "../store/auth/access.ts";
import { accessRegister } from "../store/auth/content.ts";
import { DeadlineTimer } from "@quorate/primitives";
import type { MemoryPlan } from "../store/admission/plan.ts";
import { Gate } from "../store/admission/gate.ts";
import { Autopilot } from "../cluster/autopilot/autopilot.ts";
import { Directory } from "../cluster/directory/directory.ts";
import { forwardableMachines } from "../actors/transitions/inline.test-support.ts";
import type { HostReport } from "../cluster/host.ts";
import { type RequestContext, type ServicesOptions, createServices } from "../assembly/services.ts";
import { createInstanceSteps } from "../actors/steps/instance-steps.ts";
import { FailureIndex } from "../actors/failures/failure-index.ts";
import { isTrackedInMemory } from "../store/leases/content.ts";
import { TtlExpiry } from "../store/leases/ttl-expiry.ts";
import { notifyLockFollowers } from "../store/locks/lock-events.ts";
import type { StoreServices } from "../store/create-store.ts";
import { MemoryReplica, initialStatus } from "./memory-replica.test-support.ts";
import { realClock, realRandom, silentLog } from "./platform.test-support.ts";
import type { WithCaller } from "./service-factory.test-support.ts";

export { MemoryReplica, initialStatus } from "./memory-replica.test-support.ts";

/** A member for tests. n1 has the store of a {@link MemoryReplica}. */
export function memberNamed(
  name: string,
  store: string = name === "n1" ? initialStatus.store : `store-${name}`,
): Member {
  return {
    node: name as NodeId,
    store: store as StoreId,
    address: `http://127.0.0.1:${4000 + (name.codePointAt(1) ?? 0)}`,
  };
}

/** The stable configuration of these members. */
export function stableConfigurationOf(names: readonly string[], epoch = 1): Configuration {
  const first = initialConfiguration(memberNamed("n1"), "c1" as Configuration["id"]);
  const parent = epoch === 1 ? undefined : ("c0" as Configuration["id"]);
  return { ...first, epoch, parent, members: names.map((name) => memberNamed(name)), joined: names.map(() => 1) };
}

/** Replaces `reconfigure` with a stub that reports three phases and succeeds, because the new members do not exist. */
export function stubReconfigure(replica: MemoryReplica): Mock<Replica["reconfigure"]> {
  const stub = vi.fn<Replica["reconfigure"]>(async (request, onProgress) => {
    const target = request.target.map(({ node }) => node);
    const configuration = stableConfigurationOf(target, 3);
    onProgress({ phase: "PROBING", epoch: 1, keysDone: 0, keysTotal: 0, bytesDone: 0, target });
    onProgress({ phase: "CATCH_UP", epoch: 2, keysDone: 3, keysTotal: 5, bytesDone: 432, target });
    replica.overrides.configuration = configuration;
    onProgress({ phase: "DONE", epoch: 3, keysDone: 5, keysTotal: 5, bytesDone: 432, target });
    return { configuration, ballot: { epoch: 1, counter: 1, proposer: "p" } as ConfigurationEntry["ballot"] };
  });
  replica.reconfigure = stub;
  return stub;
}

/** The report of a healthy host. */
export const hostFacts: HostReport = {
  directory: "/data",
  syncUs: 800,
  syncUsMax: 2_000,
  problem: "",
  freeBytes: 50 * 1024 ** 3,
  filesOpen: 30,
  filesMax: 4_096,
  memoryBytes: 100 * 1024 ** 2,
  memoryBytesMax: 2 * 1024 ** 3,
  memoryBytesNeeded: 128 * 1024 ** 2,
};

/** The options and parts of a node that a test replaces. Its machines run in the test process. */
export type NodeChanges = Partial<Omit<RequestContext, "machines">> & {
  readonly machines?: ReadonlyMap<string, AnyMachine>;
  readonly memory?: MemoryPlan;
};

/** The services around a replica, without background work, for a caller without credentials. */
export function memoryNode(replica: Replica, { machines, memory, ...changes }: NodeChanges = {}): RequestContext {
  const services = createServices({
    ...memoryNodeOptions,
    machines: forwardableMachines([...(machines?.values() ?? [])]),
  });
  const store = bindStore(services, replica, changes.access);
  const { access } = store;
  const directory = new Directory({ ...services, replica: () => replica, access: () => access, isVoter: () => true });
  services.role.isServing = true;
  const autopilot = new Autopilot({ ...services, replica: () => replica, directory });
  const [failureIndex, instanceSteps] = [new FailureIndex(() => replica.index), createInstanceSteps(() => node)];
  const base = { ...store, ...changes };
  const deadlines = new DeadlineTimer(base.clock);
  const gate = new Gate({ ...base, deadlines }, () => replica, memory ?? store.gate.plan, base.valueBytesMax);
  const node: RequestContext = {
    ...store,
    failureIndex,
    instanceSteps,
    directory,
    autopilot,
    deadlines,
    gate,
    ...changes,
  };
  return node;
}

/** The settings of a {@link memoryNode}. */
export const memoryNodeOptions: ServicesOptions = {
  name: "n1",
  clock: realClock,
  random: realRandom,
  log: silentLog,
  requestTimeoutMs: 30_000,
  reconfigTimeoutMs: 2_000,
  valueBytesMax: 1024,
  host: { host: async () => hostFacts, unreached: () => [], certificates: () => [] },
};

/** Returns the services with a store that uses this replica, although they have not been started. */
export function bindStore<Services extends StoreServices>(
  services: Services,
  replica: Replica,
  givenAccess?: Access,
): WithCaller<Services> {
  const { leaseExpiry, log, ignoreOperationError } = services;
  const ttlExpiry = new TtlExpiry(services, () => replica.index, leaseExpiry);
  if (replica instanceof MemoryReplica) {
    replica.dueOf = (key, countdown) => ttlExpiry.countdowns.dueOf(key, countdown);
    const onStored = (key: string, current: Current | undefined): void => {
      if (isTrackedInMemory(key)) leaseExpiry.stored(key, current);
      notifyLockFollowers(services, key, current);
    };
    replica.attention = { prefix: "", stored: onStored };
  }
  const read = async (deadline: number): Promise<Current | undefined> => replica.read(accessRegister, deadline);
  const access =
    givenAccess ??
    new Access({ clock: realClock, log, ignoreOperationError, read, isMember: () => true, askMs: hangMs });
  if (givenAccess === undefined) access.heardOf(undefined, realClock.now());
  return {
    ...services,
    ttlExpiry,
    replica: () => replica,
    gate: new Gate({ ...services, replica: () => replica }, () => replica, services.gate.plan, services.valueBytesMax),
    access,
    caller: access.anonymous,
  };
}
