import { type Configuration, enterJoint } from "@quorate/membership";
import { OperationError } from "@quorate/replica";
import { describe, expect, it } from "vitest";
import { changeMembers, buildReconfigureRequest } from "./membership.ts";
import {
  MemoryReplica,
  memoryNode,
  memberNamed,
  stableConfigurationOf,
  stubReconfigure,
} from "../testing/memory-node.test-support.ts";
import { membershipOf } from "./header.ts";

const plain = { expectedEpoch: undefined, dryRun: false };
const deadline = 5_000;
const three = membershipOf(stableConfigurationOf(["n1", "n2", "n3"], 5));

function targetNames({ target }: ReturnType<typeof buildReconfigureRequest>): readonly string[] {
  return target.map(({ node }) => node);
}

describe("building a reconfiguration request", () => {
  it("adds the new member to the current set and requires the current epoch", () => {
    const request = buildReconfigureRequest({ kind: "add", name: "n4", peerUrl: "HTTP://n4.example:1/" }, plain, three);
    expect(targetNames(request)).toEqual(["n1", "n2", "n3", "n4"]);
    expect(request?.target.at(-1)?.address).toBe("http://n4.example:1");
    expect(request).toMatchObject({ replace: [], expectedEpoch: 5, dryRun: false });
  });

  it("recognizes an address that is stored in another spelling", () => {
    const [address, peerUrl] = ["http://[0:0:0:0:0:0:0:1]:1", "http://[::1]:1"];
    const current = { ...three, members: [{ ...memberNamed("n1"), address }] };
    const { target } = buildReconfigureRequest({ kind: "set", members: [{ name: "n1", peerUrl }] }, plain, current);
    expect(target).toEqual([{ node: "n1", address }]);
    expect(() => buildReconfigureRequest({ kind: "add", name: "n2", peerUrl }, plain, current)).toThrow("member n1");
  });

  it("removes the named member from the current set", () => {
    expect(targetNames(buildReconfigureRequest({ kind: "remove", name: "n2" }, plain, three))).toEqual(["n1", "n3"]);
  });

  it("requires a new store for a replacement with the same name and URL", () => {
    const { address } = memberNamed("n2");
    const request = buildReconfigureRequest(
      { kind: "replace", oldName: "n2", newName: "n2", peerUrl: address },
      plain,
      three,
    );
    expect(targetNames(request)).toEqual(["n1", "n2", "n3"]);
    expect(request.replace).toEqual(["n2"]);
  });

  it("puts a replacement with another name at the position of the old member", () => {
    const request = buildReconfigureRequest(
      { kind: "replace", oldName: "n2", newName: "n4", peerUrl: "http://n4:1" },
      plain,
      three,
    );
    expect(targetNames(request)).toEqual(["n1", "n4", "n3"]);
  });

  it("requires no epoch for an explicit member list unless the caller gives one", () => {
    const set = { kind: "set", members: [{ name: "n9", peerUrl: "http://n9:1" }] } as const;
    expect(buildReconfigureRequest(set, plain, three).expectedEpoch).toBeUndefined();
    expect(buildReconfigureRequest(set, { expectedEpoch: 4, dryRun: true }, three)).toMatchObject({
      expectedEpoch: 4,
      dryRun: true,
    });
  });

  it.each([
    [{ kind: "add", name: "n2", peerUrl: "http://x:1" }, "MEMBER_EXISTS"],
    [{ kind: "add", name: "n4", peerUrl: memberNamed("n3").address }, "MEMBER_EXISTS"],
    [{ kind: "add", name: "a/b", peerUrl: "http://x:1" }, "INVALID_ARGUMENT"],
    [{ kind: "add", name: "", peerUrl: "http://x:1" }, "INVALID_ARGUMENT"],
    [{ kind: "add", name: "n4", peerUrl: "x:1" }, "INVALID_ARGUMENT"],
    [{ kind: "add", name: "n4", peerUrl: "http://x:0" }, "INVALID_ARGUMENT"],
    [{ kind: "remove", name: "n9" }, "MEMBER_NOT_FOUND"],
    [{ kind: "replace", oldName: "n9", newName: "n4", peerUrl: "http://x:1" }, "MEMBER_NOT_FOUND"],
    [{ kind: "replace", oldName: "n1", newName: "n2", peerUrl: "http://x:1" }, "MEMBER_EXISTS"],
    [{ kind: "set", members: [] }, "INVALID_ARGUMENT"],
    [{ kind: "set", members: [{ name: "n1", peerUrl: "" }] }, "INVALID_ARGUMENT"],
  ] as const)("rejects %o with %s", (change, reason) => {
    expect(() => buildReconfigureRequest(change, plain, three)).toThrow(
      expect.objectContaining({ reason, outcome: "not-applied" }),
    );
  });

  it("rejects the removal of the last member", () => {
    const one = membershipOf(stableConfigurationOf(["n1"]));
    expect(() => buildReconfigureRequest({ kind: "remove", name: "n1" }, plain, one)).toThrow(
      expect.objectContaining({ reason: "LAST_MEMBER" }),
    );
  });

  it("skips validation during a joint configuration, so that the replica reports the change in progress", () => {
    const joint = enterJoint(stableConfigurationOf(["n1", "n2"], 5), [memberNamed("n1")], "c2" as Configuration["id"]);
    expect(() =>
      buildReconfigureRequest({ kind: "add", name: "n1", peerUrl: "http://x:1" }, plain, membershipOf(joint)),
    ).not.toThrow();
  });
});

describe("a membership change through a node that belongs to no cluster", () => {
  it("fails with NOT_READY, so that the client tries another node", async () => {
    const replica = new MemoryReplica();
    replica.overrides.configuration = undefined;
    for (const change of [
      { kind: "remove", name: "n1" },
      { kind: "add", name: "n2", peerUrl: "http://n2:1" },
    ] as const) {
      const rejected = changeMembers(memoryNode(replica), change, plain, () => {}, deadline);
      await expect(rejected).rejects.toMatchObject({ reason: "NOT_READY", outcome: "not-applied" });
    }
  });
});

describe("a membership change through a node with a stale configuration", () => {
  it("is retried with a request built from the newer configuration", async () => {
    const replica = new MemoryReplica();
    replica.overrides.configuration = stableConfigurationOf(["n1"], 1);
    const reconfigure = stubReconfigure(replica);
    let attempts = 0;
    replica.reconfigure = async (request, onProgress, at) => {
      expect(at).toBe(deadline);
      if (attempts++ > 0) return reconfigure(request, onProgress, at);
      replica.overrides.configuration = stableConfigurationOf(["n1", "n2"], 3);
      throw new OperationError("EPOCH_MISMATCH", "not-applied", "the configuration in force has epoch 3, not 1");
    };
    const change = { kind: "add", name: "n3", peerUrl: "http://n3:1" } as const;
    await changeMembers(memoryNode(replica), change, plain, () => {}, deadline);
    expect(reconfigure).toHaveBeenCalledOnce();
    const [request] = reconfigure.mock.calls[0] ?? [];
    expect(request?.target.map(({ node }) => node)).toEqual(["n1", "n2", "n3"]);
    expect(request?.expectedEpoch).toBe(3);
  });

  it("fails with the current epoch if the caller specified a different one", async () => {
    const replica = new MemoryReplica();
    replica.reconfigure = () => Promise.reject(new OperationError("EPOCH_MISMATCH", "not-applied", "epoch 1, not 7"));
    const options = { expectedEpoch: 7, dryRun: false };
    const change = changeMembers(
      memoryNode(replica),
      { kind: "add", name: "n3", peerUrl: "http://n3:1" },
      options,
      () => {},
      deadline,
    );
    await expect(change).rejects.toMatchObject({ reason: "EPOCH_MISMATCH", metadata: { epoch: "1" } });
  });
});
