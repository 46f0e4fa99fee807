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
import { Access } from "../auth/access.ts";
import { accessRegister } from "../auth/content.ts";
import { RegisterBudget } from "../base/register-budget.ts";
import { Autopilot } from "../cluster/autopilot/autopilot.ts";
import { Directory } from "../cluster/directory/directory.ts";
import { forwardableMachines } from "../actors/transitions/inline.test-support.ts";
import type { HostReport } from "../cluster/host.ts";
import { type RequestContext, createServices } from "../assembly/services.ts";
import { FailureIndex } from "../actors/failures/failure-index.ts";
import { isTrackedInMemory } from "../leases/content.ts";
import { TtlExpiry } from "../leases/ttl-expiry.ts";
import { notifyLockFollowers } from "../locks/lock-events.ts";
import { MemoryReplica, initialStatus } from "./memory-replica.test-support.ts";
import { realClock, realRandom, silentLog } from "./platform.test-support.ts";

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
};

/** The services around a replica, without background work, for a caller without credentials. */
export function memoryNode(replica: Replica, { machines, ...changes }: NodeChanges = {}): RequestContext {
  const services = createServices({
    name: "n1",
    clock: realClock,
    random: realRandom,
    log: silentLog,
    machines: forwardableMachines([...(machines?.values() ?? [])]),
    requestTimeoutMs: 30_000,
    reconfigTimeoutMs: 2_000,
    valueBytesMax: 1024,
    host: { host: async () => hostFacts, unreached: () => [], certificates: () => [] },
  });
  const { leaseExpiry, log } = services;
  const ttlExpiry = new TtlExpiry(services, () => replica.index, leaseExpiry);
  const indexed = { ttlExpiry, failureIndex: new FailureIndex(() => replica.index) };
  if (replica instanceof MemoryReplica) {
    replica.dueOf = (key, countdown) => ttlExpiry.countdowns.dueOf(key, countdown);
    const onStored = (key: string, current: Current | undefined): void => {
      if (isTrackedInMemory(key)) leaseExpiry.stored(key, current);
      notifyLockFollowers(services, key, current);
    };
    replica.attention = { prefix: "", stored: onStored };
  }
  const read = async (deadline: number): Promise<Current | undefined> => replica.read(accessRegister, deadline);
  const access = changes.access ?? new Access({ clock: realClock, log, read, isMember: () => true, askMs: hangMs });
  if (changes.access === undefined) access.heardOf(undefined, realClock.now());
  const directory = new Directory({ ...services, replica: () => replica, access: () => access, isVoter: () => true });
  services.role.isServing = true;
  const autopilot = new Autopilot({ ...services, replica: () => replica, directory });
  return {
    ...services,
    ...indexed,
    replica: () => replica,
    registerBudget: new RegisterBudget({ ...services, replica: () => replica }, 1024 ** 2, services.valueBytesMax),
    deletionBudget: new RegisterBudget({ ...services, replica: () => replica }, 1024 ** 2, services.valueBytesMax),
    access,
    directory,
    autopilot,
    caller: access.anonymous,
    ...changes,
  };
}
