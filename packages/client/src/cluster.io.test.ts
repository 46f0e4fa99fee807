import { status } from "@grpc/grpc-js";
import { useEventLoopClock } from "@quorate/harness/clock";
import { beforeEach, describe, expect, it } from "vitest";
import { NodeRejection, findUnusedUrl } from "./fake-node.test-support.ts";
import { connectTo, rejectionOf, startFakeNodes } from "./harness.test-support.ts";
import type { Progress } from "./cluster.ts";

beforeEach(useEventLoopClock);

describe("a membership change", () => {
  it("reports every phase to onProgress and resolves with the last", async () => {
    const [node] = await startFakeNodes(1);
    const estimates = { bytesPerSecond: 720, remainingMs: 2_000 };
    let received: object | undefined;
    node.onStream["MemberAdd"] = (request: never, send) => {
      received = request;
      send({ phase: "PROBING", epoch: 1 });
      send({ phase: "CATCH_UP", epoch: 2, keysDone: 10, keysTotal: 20, bytesDone: 1_440, ...estimates });
      send({ phase: "DONE", epoch: 3, keysDone: 20, keysTotal: 20, bytesDone: 2_880 });
    };
    const seen: Progress[] = [];
    const options = { expectedEpoch: 1, onProgress: (progress: Progress) => void seen.push(progress) };
    const done = { phase: "DONE", epoch: 3, keysDone: 20, keysTotal: 20, bytesDone: 2_880 };
    expect(await connectTo([node]).addMember("n2", "127.0.0.1:5", options)).toEqual(done);
    expect(seen.map(({ phase }) => phase)).toEqual(["PROBING", "CATCH_UP", "DONE"]);
    expect(seen[1]).toEqual({
      phase: "CATCH_UP",
      epoch: 2,
      keysDone: 10,
      keysTotal: 20,
      bytesDone: 1_440,
      ...estimates,
    });
    expect(received).toMatchObject({
      name: "n2",
      peerUrl: "http://127.0.0.1:5",
      options: { expectedEpoch: "1", dryRun: false },
    });
  });

  it("sends the expected request for removeMember, replaceMember and reconfigure", async () => {
    const [node] = await startFakeNodes(1);
    const received: object[] = [];
    for (const method of ["MemberRemove", "MemberReplace", "Reconfigure"]) {
      node.onStream[method] = (request: never, send) => {
        received.push(request);
        send({ phase: "DONE" });
      };
    }
    const client = connectTo([node]);
    await client.removeMember("n1");
    await client.replaceMember("n1", "n2", "http://h:1", { dryRun: true });
    await client.reconfigure([{ name: "n1", peerUrl: "http://h:1" }]);
    expect(received).toMatchObject([
      { name: "n1", options: { dryRun: false } },
      { oldName: "n1", newName: "n2", peerUrl: "http://h:1", options: { dryRun: true } },
      { members: [{ name: "n1", peerUrl: "http://h:1" }] },
    ]);
    expect(received[0]).not.toHaveProperty("options.expectedEpoch");
  });

  it("requests a witness with MemberChange, the only RPC that accepts one", async () => {
    const [node] = await startFakeNodes(1);
    const received: object[] = [];
    for (const method of ["MemberAdd", "MemberChange", "Reconfigure"]) {
      node.onStream[method] = (request: object, send) => {
        received.push({ method, ...request });
        send({ phase: "DONE" });
      };
    }
    const client = connectTo([node]);
    const [w1, n1] = [
      { name: "w1", peerUrl: "http://w:1" },
      { name: "n1", peerUrl: "http://h:1" },
    ];
    await client.addMember("w1", w1.peerUrl, { role: "witness" });
    await client.replaceMember("w1", "w1", w1.peerUrl, { role: "voter", dryRun: true });
    await client.reconfigure([
      { ...n1, role: "suspended" },
      { ...w1, role: "witness" },
    ]);
    await client.addMember("n1", n1.peerUrl, { role: "voter" });
    await client.reconfigure([{ ...n1, role: "voter" }]);
    expect(received).toMatchObject([
      { method: "MemberChange", add: { ...w1, role: "witness" } },
      {
        method: "MemberChange",
        replace: { oldName: "w1", member: { ...w1, role: "voter" } },
        options: { dryRun: true },
      },
      {
        method: "MemberChange",
        set: {
          members: [
            { ...n1, role: "voter" },
            { ...w1, role: "witness" },
          ],
        },
      },
      { method: "MemberAdd", ...n1 },
      { method: "Reconfigure", members: [n1] },
    ]);
  });

  it("rejects a role that a member cannot be given", async () => {
    const client = connectTo([await findUnusedUrl()]);
    const rejection = { reason: "INVALID_ARGUMENT", message: expect.stringContaining('must be "voter" or "witness"') };
    await expect(client.addMember("n2", "http://h:1", { role: "learner" as "voter" })).rejects.toMatchObject(rejection);
    await expect(client.reconfigure([{ name: "n2", peerUrl: "http://h:1", role: "standby" }])).rejects.toMatchObject(
      rejection,
    );
  });

  it("fails over to the first endpoint that is reachable and ready", async () => {
    const [first, second] = await startFakeNodes(2);
    first.onStream["MemberRemove"] = () => {
      throw new NodeRejection(status.UNAVAILABLE, "NOT_READY", "not-applied");
    };
    const client = connectTo([await findUnusedUrl(), first, second]);
    await expect(client.removeMember("n9")).resolves.toMatchObject({ phase: "DONE" });
    expect([first.callCount("MemberRemove"), second.callCount("MemberRemove")]).toEqual([1, 1]);
  });

  it("is not retried on another node after a non-retryable rejection", async () => {
    const [first, second] = await startFakeNodes(2);
    first.onStream["MemberRemove"] = (_request, send) => {
      send({ phase: "PROBING" });
      throw new NodeRejection(status.FAILED_PRECONDITION, "MEMBER_UNREACHABLE", "not-applied", { members: "n2" });
    };
    const error = await rejectionOf(connectTo([first, second]).removeMember("n9"));
    expect(error).toMatchObject({ reason: "MEMBER_UNREACHABLE", outcome: "not-applied", retryable: false });
    expect(second.callCount("MemberRemove")).toBe(0);
  });

  it("has an unknown outcome and may still be in progress if its stream breaks", async () => {
    const [first, second] = await startFakeNodes(2);
    first.onStream["MemberRemove"] = async (_request, send) => {
      send({ phase: "JOINT" });
      first.kill();
    };
    const error = await rejectionOf(connectTo([first, second]).removeMember("n9"));
    expect(error).toMatchObject({ reason: "OUTCOME_UNKNOWN", outcome: "unknown", retryable: false });
    expect(error.message).toContain("may still be in progress");
    expect(second.callCount("MemberRemove")).toBe(0);
  });

  it("succeeds if the stream breaks after the DONE phase", async () => {
    const [node] = await startFakeNodes(1);
    node.onStream["MemberRemove"] = (_request, send) => {
      send({ phase: "DONE", epoch: 3 });
      throw new NodeRejection(status.UNAVAILABLE);
    };
    await expect(connectTo([node]).removeMember("n9")).resolves.toMatchObject({ phase: "DONE", epoch: 3 });
  });

  it("rejects if it was aborted or if the stream ends before DONE", async () => {
    const [node] = await startFakeNodes(1);
    const client = connectTo([node]);
    node.onStream["MemberRemove"] = (_request, send) => send({ phase: "ABORTED" });
    expect(await rejectionOf(client.removeMember("n9"))).toMatchObject({
      reason: "RECONFIG_ABORTED",
      outcome: "not-applied",
      message: expect.stringContaining("aborted"),
    });
    node.onStream["MemberRemove"] = (_request, send) => send({ phase: "JOINT" });
    const error = await rejectionOf(client.removeMember("n9"));
    expect(error).toMatchObject({ reason: "OUTCOME_UNKNOWN", outcome: "unknown" });
    expect(error.message).toMatch(/before the membership change finished.*JOINT.*may still be in progress$/);
  });

  it("resolves with the last phase in a dry run, and rejects a misspelled dryRun option", async () => {
    const [node] = await startFakeNodes(1);
    node.onStream["MemberRemove"] = (_request, send) => send({ phase: "PROBING", epoch: 1 });
    const misspelt = { dryrun: true } as object;
    await expect(connectTo([node]).removeMember("n9", misspelt)).rejects.toThrow("option dryrun");
    expect(node.callCount("MemberRemove")).toBe(0);
    const progress = await connectTo([node]).removeMember("n9", { dryRun: true });
    expect(progress).toMatchObject({ phase: "PROBING", epoch: 1 });
  });

  it("may outlast the client's timeout, which still limits the search for an endpoint", async () => {
    const [node] = await startFakeNodes(1);
    node.onStream["MemberRemove"] = async (_request, send) => {
      await new Promise((resolve) => setTimeout(resolve, 400));
      send({ phase: "DONE" });
    };
    await expect(connectTo([node], { timeoutMs: 200 }).removeMember("n9")).resolves.toMatchObject({ phase: "DONE" });
    const error = await rejectionOf(connectTo([await findUnusedUrl()], { timeoutMs: 200 }).removeMember("n9"));
    expect(error).toMatchObject({ reason: "UNREACHABLE", outcome: "not-applied" });
  });

  it("is cancelled by its AbortSignal with an unknown outcome", async () => {
    const [node] = await startFakeNodes(1);
    const stop = new AbortController();
    node.onStream["MemberRemove"] = async (_request, send) => {
      send({ phase: "JOINT" });
      await new Promise(() => {});
    };
    const options = { signal: stop.signal, onProgress: () => stop.abort() };
    expect(await rejectionOf(connectTo([node]).removeMember("n9", options))).toMatchObject({
      reason: "CANCELLED",
      outcome: "unknown",
    });
  });
});

describe("members, reconfigurationStatus and abortReconfiguration", () => {
  it("return the members and progress that the node reports", async () => {
    const [node] = await startFakeNodes(1);
    node.epoch = 4;
    node.members = [{ name: "n1", peerUrl: node.url }];
    const n2 = { name: "n2", storeId: "s2", peerUrl: "http://h:2" };
    node.on["ReconfigurationStatus"] = () => ({
      inProgress: true,
      progress: { phase: "CATCH_UP", keysDone: 1, keysTotal: 2, bytesDone: 144, epoch: 4 },
      old: node.members,
      new: [n2],
    });
    const client = connectTo([node]);
    const n1 = { name: "n1", storeId: "", peerUrl: node.url };
    const header = { clusterId: "c1", epoch: 4 };
    expect(await client.members()).toEqual({ ...header, joint: false, members: [n1], joining: [] });
    expect(await client.reconfigurationStatus()).toEqual({
      ...header,
      inProgress: true,
      progress: { phase: "CATCH_UP", keysDone: 1, keysTotal: 2, bytesDone: 144, epoch: 4 },
      old: [n1],
      new: [n2],
      changes: [],
    });
    expect(await client.abortReconfiguration()).toEqual({ ...header, members: [n1] });
  });

  it("report that no change is in progress on an idle cluster", async () => {
    const [node] = await startFakeNodes(1);
    const response = await connectTo([node]).reconfigurationStatus();
    expect(response).toMatchObject({ inProgress: false, progress: undefined, old: [], new: [] });
  });
});
