import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { otherPodUrls } from "./bootstrap.ts";
import { prepareStart } from "./start.ts";

it("pod 0 with an empty volume joins the pods that a scale-down is removing instead of forming a second cluster", async () => {
  const directory = mkdtempSync(join(tmpdir(), "quorate-pod-"));
  onTestFinished(() => rmSync(directory, { recursive: true, force: true }));
  const pod = { name: "quorate-0", url: "http://quorate-0:4270" };
  const flags = await prepareStart({
    pod,
    directory,
    quorate: async ([subcommand]) => {
      const answer = subcommand === "endpoint" ? [{ stage: "member" }] : { members: [] };
      return { code: 0, stdout: JSON.stringify(answer), stderr: "" };
    },
    readStatefulSet: async () => ({ first: 0, replicas: 1, pods: 3 }),
    otherPodUrls: (set) => otherPodUrls(pod, set),
    log: () => {},
  });
  expect(flags).toEqual(["--join", "http://quorate-1:4270,http://quorate-2:4270"]);
});
