import { join } from "node:path";
import type { Client } from "@quorate/client";
import { quorate } from "@quorate/harness";
import { eventually } from "@quorate/harness/wait";
import { describe, expect, it } from "vitest";
import { withEmptyCluster } from "../cluster/support/cluster-fixture.ts";
import { openClient, startArchivedMembers, unpackMembers } from "./support/fixture.ts";
import { timeoutFlags } from "./support/release.ts";

const [key, register] = ["order", "kv/order"];
const flags = [...timeoutFlags, "--max-value-bytes=2MiB"];
const warning = `healed 1 record that had been misplaced in LevelDB; this store may have returned old values of "${register}"`;

/** Reads the value without its padding, which would flood the output of a failed test. */
async function readValue(client: Client): Promise<string> {
  const entry = await client.get(key);
  return new TextDecoder().decode(entry?.value).trimEnd();
}

describe("a store in which release 0.6.0 has misplaced the newest value of a key", () => {
  it("is healed by a current node, which logs the key and serves that value", async () => {
    await withEmptyCluster({ flags }, async (cluster) => {
      const nodes = await startArchivedMembers(cluster, await unpackMembers(cluster, "0.6.0", "misplaced"));

      expect(await readValue(nodes.clientOf("a"))).toBe("new value");
      const findWarning = () => /\{.*"msg":"healed .*\}/.exec(cluster.logs())?.[0];
      await eventually("the warning to be logged", () => findWarning() !== undefined);
      expect(JSON.parse(findWarning() ?? "")).toMatchObject({
        level: 40,
        msg: warning,
        records: [{ kind: "register", key: register, wasStale: true }],
      });
    });
  });

  it("is rescued with a warning that names the key, and the backup has that value", async () => {
    await withEmptyCluster({ flags }, async (cluster) => {
      await unpackMembers(cluster, "0.6.0", "misplaced");
      const directory = join(cluster.directory, "a");
      const file = join(cluster.directory, "rescued");

      const { code, stdout, stderr } = await quorate(["rescue", directory, "--unsafe", "--out", file, "-w", "json"]);
      expect(code).toBe(0);
      expect(JSON.parse(stdout).directories).toMatchObject([{ healed: [{ key: register, wasStale: true }] }]);
      expect(stderr).toContain(`${directory}: ${warning}`);
      await cluster.start("b", ["--form", "--restore", file]);
      expect(await readValue(openClient({ endpoints: cluster.endpoints() }))).toBe("new value");
    });
  });
});
