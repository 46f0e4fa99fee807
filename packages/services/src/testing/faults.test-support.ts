import { type Clock, type Guest, type ServiceEnvironment, runService, streamOf } from "@quorate/simulator/services";
import { ServiceError } from "../store/base/error.ts";
import { silentLog } from "./platform.test-support.ts";
import { withCaller } from "../store/auth/context.ts";
import { system } from "../store/auth/caller.ts";
import type { ServiceFactory, TestServices, WithCaller } from "./service-factory.test-support.ts";

const firstSeed = Number(process.env["STORM_FROM"] ?? 1);

/** The seeds of a test with injected faults. */
export const seeds: readonly number[] = Array.from(
  { length: Number(process.env["STORM_SEEDS"] ?? 5) },
  (_, index) => firstSeed + index,
);

/** A third of {@link seeds}, for slow tests. */
export const fewerSeeds: readonly number[] = seeds.slice(0, Math.ceil(seeds.length / 3));

/** The maximum relative drift of a clock. */
const driftMax = 0.01;

/**
 * The maximum error of the one wall clock that is wrong. A node that starts while another is down cannot determine
 * which of two clocks is right, and then fires alarms late. The clients wait for those alarms.
 */
const wrongMsMax = 60_000;
const wrongNode = "n2";
const day = 1_700_000_000_000;

/** Returns a clock that runs `rate` times as fast as the true one. */
function driftingClock(clock: Clock, rate: number, wall: () => number): Clock {
  return {
    now: () => clock.now() * rate,
    // The small extra delay prevents a rounding error from firing the timer early.
    after: (ms, task) => clock.after(ms / rate + 1e-6, task),
    defer: (task) => clock.defer(task),
    wall,
  };
}

/** The simulation environment of the clients. */
export interface ClientEnvironment<Node> extends ServiceEnvironment {
  /**
   * Sends a request to a random serving node. Resolves with undefined if no response arrives, in which case the request
   * may still have been applied. Rejects if the lease that the request names has ended.
   */
  readonly requestAnyNode: <Result>(
    send: (node: WithCaller<Node>, deadline: number) => Promise<Result>,
  ) => Promise<Result | undefined>;
}

/** How long a client waits for a response. */
const responseTimeoutMs = 2_500;

/**
 * Runs the services in a seeded simulation in which nodes crash, pause and are partitioned, their clocks drift, and one
 * wall clock jumps. Resolves with the invariant violation, if any.
 */
export function runWithFaults<Node extends TestServices>(
  seed: number,
  create: ServiceFactory<Node>,
  clients: (environment: ClientEnvironment<Node>) => Promise<void>,
) {
  const nodes = new Map<string, WithCaller<Node>>();
  const ageLogs = new Map<string, string>();
  const stream = streamOf(seed).fork("clocks");
  let now = () => 0;
  let wrongMs = 0;
  let starts = 0;
  const createNodeServices = (name: string, given: Clock): Guest => {
    const rate = 1 + driftMax * (stream.below(201) / 100 - 1);
    const clock = driftingClock(given, rate, () => day + now() + (name === wrongNode ? wrongMs : 0));
    const random = stream.fork(`random of ${name} ${starts++}`);
    const services = create({ name, clock, random, log: silentLog, requestTimeoutMs: 1_000 });
    services.leaseExpiry.ages.resume(ageLogs.get(name) ?? "", {
      append: async (lines) => void ageLogs.set(name, [ageLogs.get(name), ...lines].join("")),
      replace: async (lines) => void ageLogs.set(name, [...lines].join("")),
    });
    return {
      clock,
      ...services.replicaOptions,
      opened: (replica) => {
        services.start(replica);
        nodes.set(name, withCaller(services, system));
      },
    };
  };
  const none = { wipe: 0, olderDisk: 0, tornBatch: 0, corruption: 0, misdirection: 0 };
  const plan = {
    nodes: 3,
    upgrades: 0,
    repairMs: 100,
    calmAtMs: 60_000,
    stormMs: 1_000,
    storm: { crash: 2, pause: 2, cut: 1, partition: 1, slowLink: 1, heal: 4, ...none },
    faults: { eio: 0, fullDisk: 0, writeDeath: 0, broadcastDeath: 0 },
  };
  return runService(seed, {
    plan,
    guestOf: createNodeServices,
    clients: async (environment) => {
      ({ now } = environment);
      const { stream: choices, sleep } = environment;
      void (async () => {
        for (; !environment.isCalm(); await sleep(choices.between(100, 10_000)))
          wrongMs = choices.between(-1, 1) * wrongMsMax;
      })();
      await clients({ ...environment, requestAnyNode: (send) => requestAnyNode(environment, nodes, send) });
    },
  });
}

async function requestAnyNode<Node extends TestServices, Result>(
  { serving, ask, sleep, stream }: ServiceEnvironment,
  nodes: ReadonlyMap<string, WithCaller<Node>>,
  send: (node: WithCaller<Node>, deadline: number) => Promise<Result>,
): Promise<Result | undefined> {
  await sleep(stream.between(1, 20));
  const names = serving();
  if (names.length === 0) return await sleep(100).then(() => undefined);
  const name = stream.pick(names);
  const response = ask(name, async () => {
    const node = nodes.get(name);
    if (node === undefined) throw new Error(`${name} serves, and has no services`);
    return await send(node, node.clock.now() + node.requestTimeoutMs);
  });
  const latencyMs = stream.between(1, 20);
  const receiveResponse = async (): Promise<Result | undefined> => {
    try {
      return await response;
    } catch (error) {
      if (error instanceof ServiceError && error.reason === "LEASE_NOT_FOUND") throw error;
      return undefined;
    } finally {
      await sleep(latencyMs);
    }
  };
  return await Promise.race([receiveResponse(), sleep(responseTimeoutMs).then(() => undefined)]);
}
