import { type ConfigurationId, type Member, enterJoint, initialConfiguration } from "@quorate/membership";
import { describe, expect, it } from "vitest";
import { type Membership, membershipOf } from "./host.ts";
import { type ChangeOptions, type MembershipChange, buildReconfigureRequest, parseChangeOptions } from "./requests.ts";

const plain = { expectedEpoch: undefined, dryRun: false };
const memberNamed = (node: string) => ({ node, store: `store-${node}`, address: `http://${node}:1` }) as Member;
const three = { epoch: 5, joint: false, members: ["n1", "n2", "n3"].map(memberNamed), joining: [] };
const first = initialConfiguration(memberNamed("n1"), "c1" as ConfigurationId);

const host = {
  parseAddress: (text: string) => new URL(text).origin,
  isSameAddress: (one: string, other: string) => new URL(one).href === new URL(other).href,
};

function build(change: MembershipChange, options: ChangeOptions, current: Membership) {
  return buildReconfigureRequest(host, change, options, current);
}

function targetNames({ target }: ReturnType<typeof build>): readonly string[] {
  return target.map(({ node }) => node);
}

describe("building a reconfiguration request", () => {
  it("adds the new member to the current set and requires the current epoch", () => {
    const request = build({ kind: "add", name: "n4", peerUrl: "HTTP://n4.example:1/" }, plain, three);
    expect(targetNames(request)).toEqual(["n1", "n2", "n3", "n4"]);
    expect(request?.target.at(-1)?.address).toBe("http://n4.example:1");
    expect(request).toMatchObject({ replace: [], expectedEpoch: 5, dryRun: false });
  });

  it("recognizes an address that is stored in another spelling", () => {
    const [address, peerUrl] = ["http://[0:0:0:0:0:0:0:1]:1", "http://[::1]:1"];
    const current = { ...three, members: [{ ...memberNamed("n1"), address }] };
    const { target } = build({ kind: "set", members: [{ name: "n1", peerUrl }] }, plain, current);
    expect(target).toEqual([{ node: "n1", address }]);
    expect(() => build({ kind: "add", name: "n2", peerUrl }, plain, current)).toThrow("member n1");
  });

  it("removes the named member from the current set", () => {
    expect(targetNames(build({ kind: "remove", name: "n2" }, plain, three))).toEqual(["n1", "n3"]);
  });

  it("requires a new store for a replacement with the same name and URL", () => {
    const { address } = memberNamed("n2");
    const request = build({ kind: "replace", oldName: "n2", newName: "n2", peerUrl: address }, plain, three);
    expect(targetNames(request)).toEqual(["n1", "n2", "n3"]);
    expect(request.replace).toEqual(["n2"]);
  });

  it("puts a replacement with another name at the position of the old member", () => {
    const request = build({ kind: "replace", oldName: "n2", newName: "n4", peerUrl: "http://n4:1" }, plain, three);
    expect(targetNames(request)).toEqual(["n1", "n4", "n3"]);
  });

  it("requires no epoch for an explicit member list unless the caller gives one", () => {
    const set = { kind: "set", members: [{ name: "n9", peerUrl: "http://n9:1" }] } as const;
    expect(build(set, plain, three).expectedEpoch).toBeUndefined();
    expect(build(set, { expectedEpoch: 4, dryRun: true }, three)).toMatchObject({
      expectedEpoch: 4,
      dryRun: true,
    });
  });

  it.each([
    [{ kind: "add", name: "n2", peerUrl: "http://x:1" }, "MEMBER_EXISTS"],
    [{ kind: "add", name: "n4", peerUrl: memberNamed("n3").address }, "MEMBER_EXISTS"],
    [{ kind: "add", name: "a/b", peerUrl: "http://x:1" }, "INVALID_ARGUMENT"],
    [{ kind: "add", name: "", peerUrl: "http://x:1" }, "INVALID_ARGUMENT"],
    [{ kind: "remove", name: "n9" }, "MEMBER_NOT_FOUND"],
    [{ kind: "replace", oldName: "n9", newName: "n4", peerUrl: "http://x:1" }, "MEMBER_NOT_FOUND"],
    [{ kind: "replace", oldName: "n1", newName: "n2", peerUrl: "http://x:1" }, "MEMBER_EXISTS"],
    [{ kind: "set", members: [] }, "INVALID_ARGUMENT"],
  ] as const)("rejects %o with %s", (change, reason) => {
    expect(() => build(change, plain, three)).toThrow(expect.objectContaining({ reason, outcome: "not-applied" }));
  });

  it("rejects the removal of the last member", () => {
    const one = membershipOf(first);
    expect(() => build({ kind: "remove", name: "n1" }, plain, one)).toThrow(
      expect.objectContaining({ reason: "LAST_MEMBER" }),
    );
  });

  it("skips validation during a joint configuration, so that the replica reports the change in progress", () => {
    const joint = enterJoint(first, three.members, "c2" as ConfigurationId);
    expect(() => build({ kind: "add", name: "n1", peerUrl: "http://x:1" }, plain, membershipOf(joint))).not.toThrow();
  });
});

describe("the options of a change", () => {
  const [a, b] = [
    { name: "a", peerUrl: "http://a:1" },
    { name: "b", peerUrl: "http://b:1" },
  ];
  const identityOf = (change: MembershipChange, dryRun = false) =>
    parseChangeOptions(change, { changeId: "x", dryRun }).identity;

  it("give a member list the same digest in any order, and another list a different one", () => {
    expect(identityOf({ kind: "set", members: [a, b] })).toEqual(identityOf({ kind: "set", members: [b, a] }));
    expect(identityOf({ kind: "set", members: [a, b] })).not.toEqual(identityOf({ kind: "set", members: [a] }));
  });

  it("give a dry run no identity", () => {
    expect(identityOf({ kind: "add", ...a }, true)).toBeUndefined();
  });

  it.each([{ changeId: "a b" }, { changeId: "x".repeat(65) }, { expectedEpoch: "9007199254740992" }])(
    "reject %o",
    (options) => {
      expect(() => parseChangeOptions({ kind: "add", ...a }, options)).toThrow(
        expect.objectContaining({ reason: "INVALID_ARGUMENT" }),
      );
    },
  );
});
