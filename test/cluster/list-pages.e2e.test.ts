import { type Client, connect } from "@quorate/client";
import { type ReadyNode, quorate } from "@quorate/harness";
import { eventually } from "@quorate/harness/wait";
import { expect, it, onTestFinished } from "vitest";
import { withCluster } from "./support/cluster-fixture.ts";

interface Page {
  readonly entries: readonly { readonly key: string }[];
  readonly next: string | null;
  readonly reason?: string;
}

async function fetchPage({ info }: ReadyNode, query: Record<string, string>): Promise<Page> {
  const parameters = new URLSearchParams({ prefix: "doc/", ...query });
  return (await (await fetch(`${info.httpUrl}/v1/kv?${parameters}`)).json()) as Page;
}

const keys = Array.from({ length: 700 }, (_, at) => `doc/${String(at).padStart(3, "0")}`);

async function fill(client: Client): Promise<void> {
  for (let at = 0; at < keys.length; at += 50)
    await Promise.all(keys.slice(at, at + 50).map((key) => client.put(key, new Uint8Array(10_000))));
}

it("continues, repeats and releases a list through any voter and a standby, after its keys are deleted", async () => {
  await withCluster({ names: ["n1", "n2", "n3"], flags: [] }, async (cluster) => {
    const [owner, other] = [cluster.node("n1"), cluster.node("n2")];
    const standby = await cluster.start("s", ["--role", "standby", "--join", owner.info.grpcUrl]);
    const client = connect({ endpoints: [owner.info.grpcUrl], discovery: false, timeoutMs: 30_000 });
    onTestFinished(() => client.close());
    await fill(client);
    const counted = await quorate(["get", "--prefix", "doc/", "--count-only", "--endpoints", standby.info.grpcUrl]);
    expect(counted.stdout).toContain("700");
    const first = await fetchPage(owner, {});
    await client.deletePrefix("doc/");
    for (const node of [other, standby]) {
      let [listed, after, page] = [[...first.entries], "", first];
      while (page.next !== null) {
        page = await fetchPage(node, { after: (after = page.next) });
        listed = [...listed, ...page.entries];
      }
      expect(listed.map(({ key }) => key)).toEqual(keys);
      expect((await fetchPage(owner, { after })).entries).toEqual(page.entries);
    }
    const after = first.next ?? "";
    expect(await fetchPage(standby, { after, release: "true" })).toMatchObject({ entries: [], next: null });
    await eventually("the list is dropped", async () => (await fetchPage(owner, { after })).reason === "RANGE_CHANGED");
  });
});

it("starts any number of lists of changing keys if their loops end early", async () => {
  await withCluster({ names: ["n1"], flags: [] }, async (cluster) => {
    const client = connect({ endpoints: cluster.endpoints(), timeoutMs: 30_000 });
    onTestFinished(() => client.close());
    await fill(client);
    const whole = client.list({ prefix: "doc/" });
    await whole.next();
    // Each overwrite makes the open lists take a snapshot of the store, of which there are eight.
    for (let count = 0; count < 12; count++) {
      for await (const { key } of client.list({ prefix: "doc/" })) if (key === keys[0]) break;
      await fill(client);
    }
    expect(await Array.fromAsync(whole, ({ version }) => version)).toEqual(keys.slice(1).map(() => 1));
  });
});
