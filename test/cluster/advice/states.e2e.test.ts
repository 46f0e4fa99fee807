import type { Client } from "@quorate/client";
import { createCluster } from "@quorate/harness";
import { eventually } from "@quorate/harness/wait";
import { expect, it, afterAll, onTestFailed } from "vitest";
import { createSeededRandom } from "../../chaos/random.ts";
import { Operator } from "./operator.ts";
import { type Fault, Site, canMount, faults } from "./site.ts";

// Breaks one or two hosts, follows the advice, and expects a healthy cluster with all data.
// All single faults run, and a sample of the pairs that SEED selects. ADVICE_PAIRS=all runs every pair.

interface Layout {
  readonly title: string;
  readonly members: readonly string[];
  /** The voter that is down, and therefore suspended, when the faults occur. */
  readonly suspended?: string;
  readonly singles: readonly string[];
  readonly pairs: readonly (readonly [string, string])[];
}

interface State {
  readonly title: string;
  readonly layout: Layout;
  readonly broken: Readonly<Record<string, Fault>>;
}

const degraded: Layout = {
  title: "n2 suspended",
  members: ["n1", "n2", "w1"],
  suspended: "n2",
  singles: ["n1", "n2"],
  pairs: [
    ["n1", "n2"],
    ["n1", "w1"],
    ["n2", "w1"],
  ],
};

const threeVoters: Layout = {
  title: "three voters",
  members: ["n1", "n2", "n3"],
  singles: ["n1", "s1"],
  pairs: [
    ["n1", "n2"],
    ["n1", "s1"],
  ],
};

const withWitness: Layout = {
  title: "two voters and a witness",
  members: ["n1", "n2", "w1"],
  singles: ["n1", "w1"],
  pairs: [
    ["n1", "n2"],
    ["n1", "w1"],
  ],
};

const layouts = [threeVoters, withWitness, degraded];
const sampledPairs = 4;

function createScenario(layout: Layout, broken: State["broken"]): State {
  const described = Object.entries(broken).map((entry) => entry.join(" "));
  return { title: `${layout.title}: ${described.join(", ")}`, layout, broken };
}

const singles = layouts.flatMap((layout) =>
  layout.singles.flatMap((name) => faults.map((fault) => createScenario(layout, { [name]: fault }))),
);
const pairs = layouts.flatMap((layout) =>
  layout.pairs.flatMap(([one, other]) => {
    const areAlike = layout.suspended === undefined && one[0] === other[0];
    return faults.flatMap((first, index) =>
      faults.slice(areAlike ? index : 0).map((second) => createScenario(layout, { [one]: first, [other]: second })),
    );
  }),
);
const sample = createSeededRandom(Number(process.env["SEED"])).shuffled(pairs).slice(0, sampledPairs);

const mayMount = canMount();
const chosen = [...singles, ...(process.env["ADVICE_PAIRS"] === "all" ? pairs : sample)];
const states = layouts.flatMap((layout) => chosen.filter((state) => state.layout === layout));

/** A scenario that passes leaves a healthy cluster, which the next one uses if it needs the same hosts. */
let shared: Site | undefined;

afterAll(closeSite);

it.for(states.map((state) => [state.title, state] as const))(
  "following doctor's advice repairs %s",
  async ([, state], { skip }) => {
    skip(!mayMount && Object.values(state.broken).includes("full"), "filling a disk needs the right to mount");
    await breakAndRepair(state);
  },
);

it("the commands that a failed backup prints recover the data of the only remaining voter", async () => {
  const site = await prepareSite(createScenario(degraded, {}));
  await site.injectFaults({ n2: "dead", w1: "dead" });
  const { code, stderr } = await site.cli(["backup", "save", site.file("never.backup"), "--timeout", "2s"]);
  expect([code, stderr]).toEqual([7, expect.stringMatching(/`quorate export FILE`.*`quorate rescue DIR /)]);
  expect((await site.cli(["export", "--prefix", `late/${site.round}/`])).stdout.trim().split("\n")).toHaveLength(
    keysEach,
  );
  const operator = new Operator(site, "");
  await operator.repair();
  expect(operator.followed).toEqual([expect.stringContaining("quorate rescue")]);
  await expectHealthy(site, ["early", "late"]);
});

async function openSite(names: ReadonlySet<string>): Promise<Site> {
  onTestFailed(async () => {
    console.error(shared?.logs());
    await closeSite();
  });
  if (shared === undefined || [...shared.hosts.keys()].join() !== [...names].join()) {
    await closeSite();
    shared = new Site(await createCluster({ flags: [] }));
    for (const name of names) await shared.provision(name);
    await shared.formCluster(["--form"]);
  }
  shared.round++;
  for (const host of shared.hosts.values()) host.fault = undefined;
  return shared;
}

async function closeSite(): Promise<void> {
  await shared?.close();
  shared = undefined;
}

async function breakAndRepair(state: State): Promise<void> {
  const { layout, broken } = state;
  const site = await prepareSite(state);
  await site.injectFaults(broken);
  // Restart the suspended voter if it is intact, because it can return as soon as it is running.
  if (layout.suspended !== undefined && !(layout.suspended in broken)) {
    const host = site.host(layout.suspended);
    site.spawn(host, site.configuredFlags(host));
  }
  const operator = new Operator(site, site.file(backupName));
  await operator.repair().catch((error: unknown) => {
    throw new Error(`${String(error)}\nafter following:\n${operator.followed.join("\n")}`, { cause: error });
  });
  const hasCurrentCopy = votersOf(layout).some((name) => keepsData(name, state));
  await expectHealthy(site, hasCurrentCopy ? ["early", "late"] : ["early"]);
}

const backupName = "early.backup";
const keysEach = 20;

function votersOf({ members, suspended }: Layout): readonly string[] {
  return members.filter((name) => name.startsWith("n") && name !== suspended);
}

function keepsData(name: string, { broken }: State): boolean {
  return (broken[name] ?? "full") === "full";
}

/**
 * Opens a cluster and writes two groups of keys. The "early" keys are in every disk snapshot and in the backup. The
 * "late" keys are only on the current voters.
 */
async function prepareSite(state: State): Promise<Site> {
  const { layout, broken } = state;
  const site = await openSite(new Set([...layout.members, ...Object.keys(broken)]));
  await site.withClient(site.urls.slice(0, 1), async (client) => {
    await write(site, client, "early");
    if (!votersOf(layout).some((name) => keepsData(name, state))) {
      expect(await site.cli(["backup", "save", site.file(backupName)])).toMatchObject({ code: 0 });
    }
    await waitUntilSettled(site, client, layout.members);
    for (const [name, fault] of Object.entries(broken)) {
      if (fault === "rolled back") await site.snapshotDisk(site.host(name));
    }
    if (layout.suspended !== undefined) await site.kill(site.host(layout.suspended));
    await write(site, client, "late");
    await waitUntilSettled(
      site,
      client,
      layout.members.filter((name) => name !== layout.suspended),
      layout.suspended,
    );
  });
  return site;
}

/** Waits until the members agree on the configuration, and every voter stores the same number of registers. */
async function waitUntilSettled(
  site: Site,
  client: Client,
  names: readonly string[],
  suspended?: string,
): Promise<void> {
  await eventually("the members to settle", async () => {
    const all = await Promise.all(names.map((name) => client.status(site.host(name).url)));
    const voters = all.filter(({ role }) => role === "voter");
    expect(all).toMatchObject(names.map(() => ({ epoch: all[0]?.epoch, joint: false })));
    expect(all.map(({ degraded }) => degraded === true)).toEqual(names.map(() => suspended !== undefined));
    expect(new Set(voters.map(({ registers }) => registers)).size).toBe(1);
    return true;
  });
}

function keysOf({ round }: Site, group: string): readonly string[] {
  return Array.from({ length: keysEach }, (_, index) => `${group}/${round}/${index}`);
}

async function write(site: Site, client: Client, group: string): Promise<void> {
  // A failover can leave the outcome of a write unknown.
  await Promise.all(keysOf(site, group).map((key) => eventually(`a write of ${key}`, () => client.put(key, key))));
}

async function expectHealthy(site: Site, groups: readonly string[]): Promise<void> {
  await site.withClient(site.urls, async (client) => {
    const keys = groups.flatMap((group) => keysOf(site, group));
    const values = await Promise.all(
      keys.map(async (key) => Buffer.from((await client.get(key))?.value ?? []).toString()),
    );
    expect(values).toEqual(keys);
    await write(site, client, "after");
    await eventually("fault tolerance", async () => {
      expect(await client.members()).toMatchObject({ failuresTolerated: 1 });
      return true;
    });
  });
}
