import { statSync } from "node:fs";
import { join } from "node:path";
import { eventually } from "@quorate/harness/wait";
import { expect, it } from "vitest";
import { type TestNodes, addAdministrator, createTestNodes } from "../../embedded/cluster.test-support.ts";
import type { EmbeddedNode } from "../../embedded/open.ts";
import { peerKeyFileName } from "./peer-key-file.ts";
import { openPeerStream, readSavedCredential } from "./peer-stream.test-support.ts";

async function startThreeNodes(): Promise<
  TestNodes & Record<"n1" | "n2" | "n3", EmbeddedNode> & { readonly token: string }
> {
  const nodes = createTestNodes();
  const n1 = await nodes.start("n1");
  const n2 = await nodes.start("n2", { join: [n1.url] });
  const n3 = await nodes.start("n3", { join: [n1.url] });
  return { ...nodes, n1, n2, n3, token: await addAdministrator(n1) };
}

async function expectKeylessStreamOutcome(outcome: string, ...urls: readonly string[]): Promise<void> {
  for (const url of urls) await eventually(async () => expect(await openPeerStream(url).outcome).toBe(outcome));
}

it("enabling authentication requires the peer key on new and open peer streams, without failing any write", async () => {
  const { n1, n2, n3, directoryOf } = await startThreeNodes();
  const urls = [n1.url, n2.url, n3.url];
  let isLoading = true;
  const load = [n1, n2, n3].map(async (node) => {
    let writes = 0;
    while (isLoading) await node.put(node.name, String(++writes));
    return writes;
  });
  let oldKey: string | undefined;
  for (const node of [n1, n2]) {
    const early = urls.map((url) => openPeerStream(url, oldKey));
    for (const { outcome } of early) expect(await outcome).toBe("greeted");
    expect(await node.auth.change({ enabled: true })).not.toHaveProperty("warning");
    for (const { ended } of early) expect(await ended).toBe("UNAUTHENTICATED");
    for (const url of urls) expect(await openPeerStream(url, oldKey).outcome).toBe("UNAUTHENTICATED");
    await eventually(() => expect(readSavedCredential(directoryOf("n3"))).toMatch(/^[\w-]{43}/));
    oldKey = readSavedCredential(directoryOf("n3"));
    expect(await openPeerStream(n1.url, oldKey).outcome).toBe("greeted");
    await n3.auth.change({ enabled: false });
    await expectKeylessStreamOutcome("greeted", ...urls);
  }
  isLoading = false;
  const writes = await Promise.all(load);
  const stored = await Promise.all([n1, n2, n3].map(({ name }) => n1.get(name)));
  expect(stored.map((entry) => entry?.version)).toEqual(writes);
  expect(statSync(join(directoryOf("n1"), peerKeyFileName)).mode & 0o777).toBe(0o600);
});

it("a member that missed a peer key learns it from its peers, even after a restart without a quorum", async () => {
  const { n1, n2, n3, start, directoryOf } = await startThreeNodes();
  await n3.close();
  await n1.auth.change({ enabled: true });
  await (await start("n3")).close();
  expect(readSavedCredential(directoryOf("n3"))).toBe(readSavedCredential(directoryOf("n1")));

  for (const enabled of [false, true]) await n1.auth.change({ enabled });
  await Promise.all([n1.close(), n2.close()]);
  const alone = start("n3");
  await expectKeylessStreamOutcome("UNAUTHENTICATED", n3.url);
  await Promise.all([alone, start("n1")]);
  await (await alone).put("written", "by n1 and n3");
  await expectKeylessStreamOutcome("UNAUTHENTICATED", n1.url, n3.url);
});

it("joining nodes receive the peer key, and use it to authenticate to a member that was down when they joined", async () => {
  const { n1, n2, n3, start, token, logOf } = await startThreeNodes();
  await n1.auth.change({ enabled: true });
  await expectKeylessStreamOutcome("UNAUTHENTICATED", n3.url);
  await n3.close();
  const n4 = await start("n4", { join: [n1.url], token });
  expect(await openPeerStream(n4.url).outcome).toBe("UNAUTHENTICATED");
  await n2.close();
  const back = await start("n3");
  const successor = start("n5", { waitToJoin: true, listen: n2.url });
  await expectKeylessStreamOutcome("greeted", n2.url);
  const onStandby = openPeerStream(n2.url);
  expect(await onStandby.outcome).toBe("greeted");
  await n4.replaceMember("n2", "n5", n2.url);
  expect(await onStandby.ended, logOf("n5")).toBe("UNAUTHENTICATED");
  await successor;
  await n1.close();
  await back.put("written", "by n3, n4 and n5");
});
