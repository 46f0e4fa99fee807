import { type Fault, formatFault, type Impairment, Network, noImpairment } from "@quorate/harness/network";
import type { Random } from "../random.ts";
import { type FaultOptions, sleepUnlessStopped } from "./processes.ts";

const PAUSE_MOST_MS = 3_000;
const FAULT_LEAST_MS = 300;
const FAULT_MOST_MS = 3_000;
/** The maximum number of simultaneously faulty links. */
const FAULTY_MAX = 2;

/** Injects faults into single links, and occasionally into all links of one node. */
export async function injectNetworkFaults(options: FaultOptions): Promise<void> {
  const { random, stop } = options;
  let faulty = 0;
  while (!stop.aborted) {
    await sleepUnlessStopped(random.between(0, PAUSE_MOST_MS), stop);
    if (stop.aborted) return;
    const members = options.members();
    if (faulty >= FAULTY_MAX || members.length < 2) continue;
    faulty++;
    const failing = random.chance(0.15)
      ? isolateNode(options, members, random.fork())
      : injectLinkFault(options, members, random.fork());
    void failing
      .catch((error: unknown) => options.tally.recordFailure("no fault of a link", error))
      .finally(() => faulty--);
  }
}

/** Whether a fault kind is one that {@link injectNetworkFaults} counts. */
export function isNetworkFault(kind: string): boolean {
  return /^(links: |nodes isolated)/.test(kind);
}

/** Injects a fault into one link. */
async function injectLinkFault(
  { fleet, tally, stop }: FaultOptions,
  members: readonly string[],
  random: Random,
): Promise<void> {
  const [to = "", from = ""] = random.shuffled(members);
  const source = random.chance(0.2) ? Network.clients : from;
  const link = fleet.network.link(source, to);
  if (link.fault !== undefined) return;
  const fault = randomFault(random);
  tally.countFault(`links: ${kindOf(fault)}`);
  tally.record(`${source} to ${to}: ${formatFault(fault)}`);
  link.set(fault);
  await sleepUnlessStopped(random.between(FAULT_LEAST_MS, FAULT_MOST_MS), stop);
  link.heal();
  tally.record(`${source} to ${to}: healed`);
}

/** Isolates one node from all others, in one or both directions. */
async function isolateNode(
  { fleet, tally, stop }: FaultOptions,
  members: readonly string[],
  random: Random,
): Promise<void> {
  const isolated = random.pick(members);
  const others = members.filter((name) => name !== isolated);
  const cut: Impairment = { kind: random.chance(0.5) ? "hold" : "drop" };
  const [canReceive, canSend] = random.pick([
    [false, false],
    [true, false],
    [false, true],
  ] as const);
  const [inwards, outwards] = [canReceive ? noImpairment : cut, canSend ? noImpairment : cut];
  tally.countFault(canReceive || canSend ? "nodes isolated one way" : "nodes isolated");
  tally.record(
    `${isolated} is isolated: ${canReceive ? "hears" : "hears nothing"}, ${canSend ? "speaks" : "is not heard"}`,
  );
  const links = others.flatMap((other) => [
    { link: fleet.network.link(other, isolated), fault: { kind: "impair", there: inwards, back: outwards } as const },
    { link: fleet.network.link(isolated, other), fault: { kind: "impair", there: outwards, back: inwards } as const },
  ]);
  for (const { link, fault } of links) link.set(fault);
  await sleepUnlessStopped(random.between(FAULT_LEAST_MS, FAULT_MOST_MS), stop);
  for (const { link } of links) link.heal();
  tally.record(`${isolated} is isolated no more`);
}

function randomFault(random: Random): Fault {
  const impairment = randomImpairment(random);
  switch (random.below(6)) {
    case 0:
      return { kind: "half-open" };
    case 1:
      return { kind: "reset", afterBytes: random.below(random.pick([100, 5_000, 100_000])) };
    case 2:
      return { kind: "refuse" };
    case 3:
      return { kind: "impair", there: impairment, back: impairment };
    case 4:
      return { kind: "impair", there: impairment, back: noImpairment };
    default:
      return { kind: "impair", there: noImpairment, back: impairment };
  }
}

function randomImpairment(random: Random): Impairment {
  switch (random.below(5)) {
    case 0:
      return { kind: "throttle", bytesPerSecond: random.between(1_000, 200_000) };
    case 1:
      return { kind: "hold" };
    case 2:
      return { kind: "drop" };
    default:
      return { kind: "delay", delayMs: random.between(1, 300), jitterMs: random.between(0, 500) };
  }
}

function kindOf(fault: Fault): string {
  if (fault.kind !== "impair") return fault.kind;
  const { there, back } = fault;
  if (there.kind === back.kind) return there.kind;
  return `${there.kind === "none" ? back.kind : there.kind}, one way`;
}
