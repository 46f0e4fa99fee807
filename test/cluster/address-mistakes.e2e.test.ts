import { rm } from "node:fs/promises";
import { join } from "node:path";
import { type Client, connect } from "@quorate/client";
import { type ManagedProcess, resolveCliScript, runCommand, spawnMember } from "@quorate/harness";
import { freePort } from "@quorate/harness/ports";
import { eventually, hangMs } from "@quorate/harness/wait";
import { describe, expect, it } from "vitest";
import { withEmptyCluster } from "./support/cluster-fixture.ts";

/** The URL of each node, by name. */
type Layout = Readonly<Record<string, string>>;

interface Site {
  readonly urls: Readonly<Record<"n1" | "n2" | "n3", string>>;
  /** Kills these nodes, and starts them at these URLs. */
  readonly start: (layout: Layout, list?: Layout) => Promise<void>;
  readonly node: (name: string) => ManagedProcess;
  readonly wipe: (name: string) => Promise<void>;
}

const freeUrl = async (): Promise<string> => `http://127.0.0.1:${await freePort()}`;

function withSite(program: string, test: (site: Site) => Promise<void>): Promise<void> {
  return withEmptyCluster({ flags: [] }, async (cluster) => {
    const running = new Map<string, ManagedProcess>();
    const spawn = async (name: string, peerUrl: string, flags: readonly string[]): Promise<ManagedProcess> => {
      if (program === "quorate") return cluster.spawn(name, ["--listen-url", peerUrl, ...flags]);
      const plan = { name, peerUrl, dataDir: join(cluster.directory, name), url: await freeUrl() };
      return cluster.adopt(spawnMember(plan, flags));
    };
    await test({
      urls: { n1: await freeUrl(), n2: await freeUrl(), n3: await freeUrl() },
      node: (name) => running.get(name) ?? expect.unreachable(`${name} was not started`),
      async start(layout, list) {
        const flags = list
          ? [
              "--initial-cluster",
              Object.entries(list)
                .map((entry) => entry.join("="))
                .join(),
            ]
          : [];
        for (const name of Object.keys(layout)) await running.get(name)?.kill();
        for (const [name, url] of Object.entries(layout)) running.set(name, await spawn(name, url, flags));
      },
      async wipe(name) {
        await running.get(name)?.kill();
        await rm(join(cluster.directory, name), { recursive: true });
      },
    });
  });
}

/** Retries a check with a client of one node. */
function eventuallyAt(url: string, check: (client: Client) => Promise<unknown>): Promise<unknown> {
  return eventually(async () => {
    const client = connect({ endpoints: [url], timeoutMs: hangMs, discovery: false });
    await check(client).finally(() => client.close());
  });
}

/** Resolves when each of these nodes serves, and has recorded the URLs of all. */
async function expectRecorded(layout: Layout): Promise<void> {
  for (const url of Object.values(layout)) {
    await eventuallyAt(url, async (client) => {
      const { members, joining } = await client.members();
      expect(Object.fromEntries(members.map(({ name, peerUrl }) => [name, peerUrl]))).toMatchObject(layout);
      expect(joining).toEqual([]);
      await client.put("k", "v");
    });
  }
}

async function expectDiagnosis(url: string, finding: RegExp): Promise<void> {
  const result = await runCommand(process.execPath, [resolveCliScript(), "doctor", "--endpoints", url]);
  expect(result).toMatchObject({ code: 5, stdout: expect.stringMatching(finding) });
}

describe.each(["quorate", "quorate-etcd"])("%s", (program) => {
  it("forms after a wrong port, a wiped founder and a wrong name", async () => {
    await withSite(program, async ({ urls, start, node, wipe }) => {
      const { n1, n2, n3 } = urls;
      await start(urls, { ...urls, n3: await freeUrl() });
      await node("n1").waitFor(/n3 does not respond|waiting for all members/);
      await expectDiagnosis(n1, /n1 bootstrap: .*\n.*fix: .*initial member list/);
      await wipe("n1");
      await start({ n3 }, urls);
      await start({ n1 }, { n1, n2, n4: n3 });
      await node("n1").waitFor(/is named n3, not n4/);
      await expectDiagnosis(n1, /is named n3, not n4\n.*fix: .*correct the initial member list and restart/);
      await start({ n1 }, urls);
      await expectRecorded(urls);
    });
  });

  it("reports a founder with a wrong URL as unhealthy until its list is corrected", async () => {
    await withSite(program, async ({ urls, start }) => {
      const { n1 } = urls;
      await start(urls, { ...urls, n1: await freeUrl() });
      await eventuallyAt(n1, async (client) => {
        const { health } = await client.status(n1, { checkHealth: true });
        expect(health?.problems).toContainEqual(
          expect.objectContaining({ kind: "partitioned", member: "n1", unhealthy: true }),
        );
      });
      await start({ n1 }, urls);
      await expectRecorded(urls);
    });
  });

  it("records swapped and rotated addresses, and those of a dead and a removed member", async () => {
    await withSite(program, async ({ urls, start, node }) => {
      const { n1: a, n2: b, n3: c } = urls;
      const move = (layout: Layout) => start(layout).then(() => expectRecorded(layout));
      await start(urls, urls);
      await expectRecorded(urls);
      // The first swap keeps the original list in the flags.
      await start({ n1: b, n2: a }, urls);
      await expectRecorded({ n1: b, n2: a });
      await move({ n1: c, n2: b, n3: a });
      await node("n3").kill();
      await move({ n2: a });
      await eventuallyAt(a, (client) => client.removeMember("n3"));
      await move({ n1: b });
      await move({ n1: a, n2: b });
    });
  });
});

it("the remedy works if a listed node belongs to a cluster that was never used", async () => {
  await withSite("quorate", async ({ urls: { n1, n2 }, start, node, wipe }) => {
    await start({ n2 }, { n2 });
    await expectRecorded({ n2 });
    await start({ n1 }, { n1, n2 });
    await node("n1").waitFor(/empty their data directories/);
    await expectDiagnosis(n1, /already belongs to cluster.*\n.*fix: .*empty their data directories/);
    await Promise.all([wipe("n1"), wipe("n2")]);
    await start({ n1, n2 }, { n1, n2 });
    await expectRecorded({ n1, n2 });
  });
});
