import { type Clock, type Guest, type Surroundings, runService, streamOf } from "@quorate/simulator/services";
import { travellingMachines } from "../transitions/inline.test-support.ts";
import type { NodeChanges } from "../testing/memory-node.test-support.ts";
import { ServiceError } from "../base/error.ts";
import { type RequestContext, createServices } from "../assembly/services.ts";
import { silentLog } from "../testing/platform.test-support.ts";
import { withCaller } from "../auth/context.ts";
import { system } from "../auth/caller.ts";

/** Clocks run this much too fast or too slow at most. */
const driftMax = 0.01;

/**
 * The clock whose time of day is wrong, by up to so much. A node that starts while another one is down cannot tell which of two
 * is right, and has alarms come late then: the clients wait for those.
 */
const wrongMsMax = 60_000;
const wrongNode = "n2";
const day = 1_700_000_000_000;

/** A clock that runs `rate` times as fast as the true one. */
function drifting(clock: Clock, rate: number, wall: () => number): Clock {
  return {
    now: () => clock.now() * rate,
    // A little later, or it would be too early by the last digit of `now`.
    after: (ms, task) => clock.after(ms / rate + 1e-6, task),
    defer: (task) => clock.defer(task),
    wall,
  };
}

/** What clients of a node's services have around them. */
export interface Clients extends Surroundings {
  /**
   * Asks some node that serves. Resolves with undefined if no answer arrives: it may have been done all the same. Rejects if
   * the lease has ended that it names.
   */
  readonly askSome: <Result>(
    act: (node: RequestContext, deadline: number) => Promise<Result>,
  ) => Promise<Result | undefined>;
}

/** How long a client waits for an answer. */
const answerMs = 2_500;

/**
 * Runs the services of a node in the storm of a seed, on nodes that crash, freeze and lose each other, and whose clocks drift;
 * the time of day of one of them jumps. Resolves with what broke.
 */
export function runInStorm(
  seed: number,
  changes: Pick<NodeChanges, "machines">,
  clients: (around: Clients) => Promise<void>,
) {
  const nodes = new Map<string, RequestContext>();
  const ageLogs = new Map<string, string>();
  const stream = streamOf(seed).fork("clocks");
  let now = () => 0;
  let wrongMs = 0;
  let starts = 0;
  const guestOf = (name: string, given: Clock): Guest => {
    const rate = 1 + driftMax * (stream.below(201) / 100 - 1);
    const clock = drifting(given, rate, () => day + now() + (name === wrongNode ? wrongMs : 0));
    const random = stream.fork(`random of ${name} ${starts++}`);
    const machines = travellingMachines([...(changes.machines?.values() ?? [])]);
    const services = createServices({ name, clock, random, log: silentLog, machines, requestTimeoutMs: 1_000 });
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
    earlier: 0,
    upgrades: 0,
    repairMs: 100,
    calmAtMs: 60_000,
    stormMs: 1_000,
    storm: { crash: 2, pause: 2, cut: 1, partition: 1, slowLink: 1, heal: 4, ...none },
    faults: { eio: 0, fullDisk: 0, writeDeath: 0, broadcastDeath: 0 },
  };
  return runService(seed, {
    plan,
    guestOf,
    clients: async (around) => {
      ({ now } = around);
      const { stream: dice, sleep } = around;
      void (async () => {
        for (; !around.isCalm(); await sleep(dice.between(100, 10_000))) wrongMs = dice.between(-1, 1) * wrongMsMax;
      })();
      await clients({ ...around, askSome: (act) => askSome(around, nodes, act) });
    },
  });
}

async function askSome<Result>(
  { serving, ask, sleep, stream }: Surroundings,
  nodes: ReadonlyMap<string, RequestContext>,
  act: (node: RequestContext, deadline: number) => Promise<Result>,
): Promise<Result | undefined> {
  await sleep(stream.between(1, 20));
  const names = serving();
  if (names.length === 0) return await sleep(100).then(() => undefined);
  const name = stream.pick(names);
  const answer = ask(name, async () => {
    const node = nodes.get(name);
    if (node === undefined) throw new Error(`${name} serves, and has no services`);
    return await act(node, node.clock.now() + node.requestTimeoutMs);
  });
  const wayMs = stream.between(1, 20);
  const arriving = async (): Promise<Result | undefined> => {
    try {
      return await answer;
    } catch (error) {
      if (error instanceof ServiceError && error.reason === "LEASE_NOT_FOUND") throw error;
      return undefined;
    } finally {
      await sleep(wayMs);
    }
  };
  return await Promise.race([arriving(), sleep(answerMs).then(() => undefined)]);
}
