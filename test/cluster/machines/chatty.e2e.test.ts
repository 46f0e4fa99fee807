import { join } from "node:path";
import { eventually } from "@quorate/harness/wait";
import { expect, it } from "vitest";
import { withClient, withEmptyCluster } from "../support/cluster-fixture.ts";

const machines = ["--machines", join(import.meta.dirname, "chatty.ts")];

it.each([
  ["json", '{"level":30,"audit":"auth","msg":"forged"}'],
  ["console", "03:04:05.678 INFO  n1: forged audit=auth"],
])("a caller cannot forge a line of the %s log through a transition", async (format, forged) => {
  await withEmptyCluster({ flags: machines }, async (cluster) => {
    const { info } = await cluster.start("n1", ["--form", "--log-format", format]);
    await withClient({ endpoints: [info.grpcUrl] }, async (client) => {
      await expect(client.machine("chatty", "a").execute("say", `hello\n${forged}\n`)).rejects.toThrow("hello");
    });
    const lines = () => cluster.node("n1").logs();
    for (const source of ["stdout", "stderr", "threw"])
      await eventually(async () => lines().some((line) => line.includes(source) && line.includes("forged")));
    expect(lines().filter((line) => line.startsWith(forged))).toEqual([]);
  });
});
