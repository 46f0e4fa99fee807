import { resolveCliScript, spawnProcess } from "@quorate/harness";
import { eventually } from "@quorate/harness/wait";
import { describe, expect, it } from "vitest";
import { withCluster } from "./support/cluster-fixture.ts";
import {
  checkFinalState,
  clientOf,
  findWatchNode,
  startWatchChecker,
  startWriting,
  waitForEvents,
} from "./support/watch-checker.ts";

const NAMES = ["n1", "n2", "n3"];

describe("watches on a cluster under write load", () => {
  it("resume when their node hangs, stops or leaves the cluster", async () => {
    await withCluster({ names: [...NAMES, "n4", "n5"], flags: [] }, async (cluster) => {
      const [writer, reader] = [clientOf(cluster, "n5"), clientOf(cluster, "n1")];
      const writing = startWriting(writer);
      const checker = startWatchChecker(reader.watch({ prefix: "w/" }));
      await waitForEvents(checker);
      cluster.node("n1").pause();
      console.log(`paused: without an event for ${Math.round(await waitForEvents(checker))} ms`);
      cluster.node("n1").resume();
      const second = await findWatchNode(cluster);
      await reader.removeMember(second);
      console.log(`removed: without an event for ${Math.round(await waitForEvents(checker))} ms`);
      const third = await findWatchNode(cluster);
      expect(third).not.toBe(second);
      await cluster.node(third).stop();
      console.log(`stopped: without an event for ${Math.round(await waitForEvents(checker))} ms`);
      await checkFinalState(writer, writing, checker);
      for (const client of [writer, reader]) client.close();
    });
  });
});

describe("watches over HTTP and the CLI", () => {
  it("resume from Last-Event-ID over HTTP, and exit on SIGINT or a closed stdout in the CLI", async () => {
    await withCluster({ names: ["n1"], flags: [] }, async (cluster) => {
      const client = clientOf(cluster, "n1");
      const { httpUrl, grpcUrl } = cluster.node("n1").info;
      const read = async (until: string, headers: Readonly<Record<string, string>> = {}): Promise<string> => {
        const leaving = new AbortController();
        const response = await fetch(`${httpUrl}/v1/watch?prefix=w/`, { headers, signal: leaving.signal });
        let text = "";
        for await (const part of response.body ?? []) {
          text += Buffer.from(part).toString();
          if (text.includes(until)) break;
        }
        leaving.abort();
        return text;
      };
      await client.put("w/a", "1");
      const [id = ""] = /(?<=event: synced\nid: )\S+/.exec(await read("event: synced")) ?? [];
      await client.put("w/b", "2");
      const rest = await read("event: synced", { "last-event-id": id });
      expect(rest).toContain('"key":"w/b","value":"2"');
      expect(rest).not.toMatch(/w\/a|event: reset/);

      const command = [resolveCliScript(), "watch", "--prefix", "w/", "--endpoints", grpcUrl];
      const unread = spawnProcess(process.execPath, command);
      unread.child.stdout?.destroy();
      expect(await unread.waitForExit()).toEqual({ code: 0, signal: null });
      const watch = cluster.adopt(spawnProcess(process.execPath, command));
      await eventually("the existing keys", () => watch.stdout().length === 20);
      await client.delete("w/a");
      await eventually("the change", () => watch.stdout().endsWith("\n\n"));
      expect(watch.stdout()).toMatch(/^(PUT\nw\/a\n1\nPUT\nw\/b\n2|PUT\nw\/b\n2\nPUT\nw\/a\n1)\nDELETE\nw\/a\n\n$/);
      expect(await watch.kill("SIGINT")).toEqual({ code: null, signal: "SIGINT" });
      client.close();
    });
  });
});
