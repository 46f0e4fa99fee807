import { cp } from "node:fs/promises";
import { join } from "node:path";
import { connect } from "@quorate/client";
import { freePort } from "@quorate/harness/ports";
import { hangMs } from "@quorate/harness/wait";
import { expect, it } from "vitest";
import { withEmptyCluster } from "./support/cluster-fixture.ts";
import { longTimeoutFlags } from "./support/flags.ts";

it("a node started on a copy of a member's directory is rejected, and the member keeps running", async () => {
  await withEmptyCluster({ flags: longTimeoutFlags }, async (cluster) => {
    const flags = ["--listen-url", `http://127.0.0.1:${await freePort()}`];
    await cluster.form({ name: "n1" }, { name: "n2", flags });
    const { info } = cluster.node("n1");
    const n2 = cluster.node("n2");
    const client = connect({ endpoints: [info.grpcUrl], timeoutMs: hangMs });
    await client.put("k", "before");
    await n2.stop();
    const directory = join(cluster.directory, "copy-of-n2");
    await cp(n2.directory, directory, { recursive: true });
    const member = await cluster.start("n2", flags);
    // n1 sees this write, which the copy does not have.
    await client.put("k", "after");
    const copy = cluster.spawn("n2", [], { directory });
    expect(await copy.exited).toEqual({ code: 5, signal: null });
    expect(copy.logs().join("\n")).toContain(`STORE_MISMATCH: n2 is already running at ${member.info.grpcUrl}`);
    // With two members, this write needs both.
    await client.put("k", "later");
    expect(member.running()).toBe(true);
    client.close();
  });
});
