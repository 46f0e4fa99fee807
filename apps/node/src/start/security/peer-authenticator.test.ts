import type { Current, ReplicaStatus, StoreId } from "@quorate/replica";
import { pino } from "pino";
import { expect, it } from "vitest";
import { Access } from "@quorate/services/store/auth/access";
import {
  type PeerKeys,
  type Users,
  accessRegister,
  decodeUsers,
  encodeUsers,
  emptyUsers,
} from "@quorate/services/store/auth/content";
import { PeerAuthenticator } from "./peer-authenticator.ts";
import {
  encodePeerKeys,
  decodePeerKeys,
  withKeyHolders,
  withPeerKeys,
  withoutPeerKeys,
} from "@quorate/services/store/auth/peer-keys";
import { systemClock } from "@quorate/transport-grpc/system";

const enabled: Users = { ...emptyUsers, isEnabled: true };

function createAuthenticator(stage: string, cluster: string | undefined, saved?: PeerKeys) {
  const log = pino({ level: "silent" });
  const read = () => Promise.resolve(undefined);
  const access = new Access({
    clock: systemClock,
    log,
    ignoreOperationError: () => undefined,
    read,
    isMember: () => false,
    askMs: 1,
  });
  const status = { cluster, stage: { kind: stage } as ReplicaStatus["stage"], configuration: undefined };
  const authenticator = new PeerAuthenticator({
    access,
    file: { read: () => saved, save: () => undefined },
    status: () => status,
    verified: "nothing",
    ownNames: () => [],
    onChange: () => undefined,
  });
  const callerWith = (credential?: string) => ({ address: "there", credential, commonNames: [] });
  const isAccepted = (credential?: string): boolean => authenticator.refusalOf(callerWith(credential)) === undefined;
  const acceptPeerWithKeys = (credential: string, from: string): void =>
    authenticator.accepted(callerWith(credential), from);
  return { access, status, authenticator, accepts: isAccepted, offer: acceptPeerWithKeys };
}

it("withPeerKeys never reuses a key", () => {
  const first = withPeerKeys(enabled, "ours", "a");
  expect(withPeerKeys(first, "ours", "b")).toBe(first);
  const second = withPeerKeys(
    { ...withPeerKeys({ ...first, isEnabled: false }, "ours", "b"), isEnabled: true },
    "ours",
    "c",
  );
  expect(second.peerKeys).toEqual({ cluster: "ours", current: "c", previous: ["a"] });
  const restored = withPeerKeys(second, "new", "d");
  expect(restored.peerKeys).toEqual({ cluster: "new", current: "d", previous: [] });
});

it("withPeerKeys keeps at most 64 previous keys, so that they fit in a credential", () => {
  let users = enabled;
  for (let round = 0; round <= 200; round++) {
    users = withPeerKeys({ ...users, isEnabled: round % 2 === 0 }, "ours", `key${round}`);
  }
  const keys = users.peerKeys as PeerKeys;
  expect(keys.previous).toHaveLength(64);
  expect(decodePeerKeys(encodePeerKeys(keys), "ours")).toEqual(keys);
});

it("withKeyHolders replaces the key when a node has left, but not for a new node or an outdated view", () => {
  const at = (epoch: number, ...stores: string[]) => ({ epoch, directoryVersion: 0, stores });
  const grown = withKeyHolders(
    withKeyHolders(withPeerKeys(enabled, "ours", "a"), at(1, "x"), "a"),
    at(3, "x", "y"),
    "b",
  );
  expect(grown.peerKeys).toMatchObject({ current: "a", previous: [] });
  expect(withKeyHolders(grown, at(1, "x"), "b")).toBe(grown);
  expect(withKeyHolders(grown, at(4, "y", "x"), "b")).toBe(grown);
  expect(withKeyHolders(grown, at(5, "x", "z"), "b").peerKeys).toMatchObject({ current: "b", previous: ["a"] });
  const unrecorded = withPeerKeys(enabled, "ours", "a");
  expect(withKeyHolders(unrecorded, at(1, "x"), "b").peerKeys?.current).toBe("b");
});

it("withoutPeerKeys removes the peer keys from a backup entry", () => {
  const payload = encodeUsers(withPeerKeys(enabled, "ours", "a"));
  expect(decodeUsers(withoutPeerKeys({ key: accessRegister, payload, version: 1 }).payload)).toEqual(enabled);
});

it("PeerAuthenticator accepts a credential only if it contains the current key", () => {
  const { accepts: isAccepted } = createAuthenticator("member", "ours", {
    cluster: "ours",
    current: "b",
    previous: ["a"],
  });
  expect(["b", "b,a", "c,b,a", ",b,a"].map(isAccepted)).toEqual([true, true, true, true]);
  expect([undefined, "", ",", "a", "bb", "b;"].map(isAccepted)).toEqual([false, false, false, false, false, false]);
});

it("PeerAuthenticator requires a key only once a quorum has confirmed it", () => {
  const { access, accepts: isAccepted } = createAuthenticator("member", "ours");
  const current = { payload: encodeUsers(withPeerKeys(enabled, "ours", "a")), version: 1 } as Current;
  access.stored(current);
  expect(isAccepted()).toBe(true);
  access.heardOf(current, systemClock.now());
  expect([isAccepted(), isAccepted("a")]).toEqual([false, true]);
});

it("PeerAuthenticator lets only a member's stream outlast a key, and none outlast `auth enable`", () => {
  const { access, status, authenticator } = createAuthenticator("member", "ours");
  const [store, removed] = ["member", "removed"] as [StoreId, StoreId];
  const members = [{ node: "n2", store, address: "http://n2" }];
  Object.assign(status, { configuration: { kind: "stable", members } });
  let version = 0;
  const adopt = (credential: string): void => {
    const peerKeys = decodePeerKeys(credential, "ours") as PeerKeys;
    access.heardOf({ payload: encodeUsers({ ...enabled, peerKeys }), version: ++version }, 0);
  };
  const mayRenew = (credential: string | undefined, from = store) =>
    authenticator.mayRenew({ address: "there", credential, commonNames: [] }, from);
  for (const keys of ["a", ",a", "b,a"]) adopt(keys);
  expect([mayRenew(undefined), mayRenew("a")]).toEqual([false, false]);
  for (const keys of ["c,b,a", "d,c,b,a"]) adopt(keys);
  expect([mayRenew("c,b,a"), mayRenew("b,a"), mayRenew("a")]).toEqual([true, true, false]);
  expect(mayRenew("c,b,a", removed)).toBe(false);
  expect(authenticator.isTrustedAt("http://n2", store)).toBe(true);
  expect(authenticator.isTrustedAt("http://n2", removed)).toBe(false);
  expect(authenticator.isTrustedAt("http://elsewhere", store)).toBe(false);
});

it("PeerAuthenticator withholds a new key from a removed node that its configuration still lists", () => {
  const { access, status, authenticator } = createAuthenticator("member", "ours");
  const members = ["n2", "n3"].map((node) => ({ node, store: node as StoreId, address: `http://${node}` }));
  const holders = { epoch: 5, directoryVersion: 0, stores: ["n2"] };
  const peerKeys = { cluster: "ours", current: "b", previous: ["a"], holders };
  access.heardOf({ payload: encodeUsers({ ...enabled, peerKeys }), version: 1 }, 0);
  const credentialsAt = (epoch: number) => {
    Object.assign(status, { configuration: { kind: "stable", epoch, members } });
    return members.map(({ address }) => authenticator.credential(address));
  };
  expect(credentialsAt(3)).toEqual(["b,a", undefined]);
  expect(authenticator.isTrustedAt("http://n3", "n3" as StoreId)).toBe(false);
  // A member that joined after the holders were recorded needs the key.
  expect(credentialsAt(6)).toEqual(["b,a", "b,a"]);
});

it("a joining node adopts a received peer key only for the sender's cluster, and a voter adopts none", () => {
  const joining = createAuthenticator("blank", undefined);
  const { access, status, authenticator, accepts: isAccepted, offer: offerKeys } = joining;
  offerKeys("a", "ours");
  expect([isAccepted(), authenticator.credential()]).toEqual([true, undefined]);
  status.cluster = "other";
  expect([isAccepted(), authenticator.credential()]).toEqual([true, undefined]);
  status.cluster = "ours";
  offerKeys("b,a", "ours");
  expect([isAccepted(), authenticator.credential()]).toEqual([false, "b,a"]);
  // Once it has read the users, only they change its keys.
  const peerKeys = { cluster: "ours", current: "b", previous: ["a"] };
  access.heardOf({ payload: encodeUsers({ ...enabled, peerKeys }), version: 1 }, 0);
  offerKeys("c,b,a", "ours");
  expect(authenticator.credential()).toBe("b,a");

  const member = createAuthenticator("member", "ours");
  member.offer("a", "ours");
  expect(member.accepts()).toBe(true);
});
