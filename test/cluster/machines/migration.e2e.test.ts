import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { connect } from "@quorate/client";
import { hangMs } from "@quorate/harness/wait";
import { expect, it } from "vitest";
import { withEmptyCluster } from "../support/cluster-fixture.ts";

const first = `import { defineMachine } from "@quorate/machine";
export default defineMachine({
  name: "sum",
  initial: 0,
  transitions: { add: { apply: (state) => ({ state: state + 1, output: state + 1 }) } },
});`;
const second = `import { defineMachine } from "@quorate/machine";
export default defineMachine({
  name: "sum",
  version: 2,
  initial: { total: 0 },
  migrate: (state) => ({ total: state }),
  transitions: { add: { apply: ({ total }) => ({ state: { total: total + 1 }, output: total + 1 }) } },
});`;

it("R30: a new version of a machine is rolled out node by node without losing state", async () => {
  await withEmptyCluster({ flags: [] }, async (cluster) => {
    const files = [first, second].map((text, index) => {
      const file = join(cluster.directory, `sum-${index + 1}.ts`);
      writeFileSync(file, text);
      return file;
    });
    const names = ["n1", "n2", "n3"];
    await cluster.form(...names.map((name) => ({ name, flags: ["--machines", files[0] ?? ""] })));
    const urls = new Map(names.map((name) => [name, cluster.node(name).info.grpcUrl]));
    const client = connect({ endpoints: [...urls.values()], timeoutMs: hangMs });
    const add = (id: string) => client.machine("sum", id).execute("add");
    const idle = await add("idle");
    expect(idle.output).toBe(1);
    let total = 0;
    for (const name of names) {
      for (let turn = 0; turn < 5; turn++) expect((await add("busy")).output).toBe(++total);
      await cluster.node(name).stop();
      await cluster.start(name, ["--machines", files[1] ?? "", "--listen-url", urls.get(name) ?? ""]);
      // This works whichever node receives the request: an old node does not touch a newer state, and the client fails
      // over to a new node.
      for (let turn = 0; turn < 5; turn++) expect((await add("busy")).output).toBe(++total);
    }
    expect((await client.machine("sum", "busy").get()).state).toEqual({ total });
    // An instance that has not been written since the upgrade is migrated on read.
    expect((await client.machine("sum", "idle").get()).state).toEqual({ total: 1 });
    const listed: unknown[] = [];
    for await (const { id, state } of client.list("sum")) listed.push([id, state]);
    expect(listed).toEqual([
      ["busy", { total }],
      ["idle", { total: 1 }],
    ]);
    client.close();
  });
});
