import { type Mutant, byTest } from "../mutant.ts";

const nodesOnly = byTest("apps/node/src/grpc/peer-only.io.test.ts", "a client certificate cannot make peer RPCs");

const peerTransport = "packages/transport-grpc/src/transport.ts";
const rotationTest = "packages/transport-grpc/src/rotation.io.test.ts";
const peerRules = "apps/node/src/start/security/peer-authenticator.test.ts";
const admission = "apps/node/src/net/tls/peer-admission.io.test.ts";
const toggled = byTest(
  "apps/node/src/start/security/peer-authentication.io.test.ts",
  "requires the peer key on new and open peer streams",
);
const userCertificates = byTest(
  "apps/node/src/net/tls/user-certificates.io.test.ts",
  "restricted or deleted user is not accepted as a node's certificate",
);

/** Mutants of peer authentication. */
export const tls: readonly Mutant[] = [
  {
    name: "client-calls-as-node",
    rule: "R27",
    breaks: "peer calls are accepted from any admitted client",
    rewrites: [
      {
        file: "apps/node/src/grpc/server.ts",
        from: "separate ? [rejectPeerCalls(peerPaths)] : [];",
        to: "[rejectPeerCalls([])];",
      },
    ],
    killer: nodesOnly,
  },
  {
    name: "client-called-a-node",
    rule: "R27",
    breaks: "any certificate from an authority that nodes and clients share is treated as a node's certificate",
    rewrites: [
      { file: "apps/node/src/net/tls/verify-caller.ts", from: "if (lack !== undefined)", to: 'if (lack === "")' },
    ],
    killer: nodesOnly,
  },
  {
    name: "open-peer-stream-stays-trusted",
    rule: "R27",
    breaks: "a peer stream that was opened before authentication was enabled is still served",
    rewrites: [
      {
        file: "packages/transport-grpc/src/transport.ts",
        from: "if (rejection !== undefined) link.revoke(rejection);",
        to: 'if (rejection === "") link.revoke(rejection);',
      },
    ],
    killer: toggled,
  },
  {
    name: "peer-key-reused",
    rule: "R27",
    breaks: "a peer key that was readable while authentication was disabled is required again",
    rewrites: [
      {
        file: "packages/services/src/store/auth/peer-keys.ts",
        from: "current: freshKey, previous",
        to: "current: previous[0] ?? freshKey, previous",
      },
    ],
    killer: byTest(peerRules, "withPeerKeys never reuses a key"),
  },
  {
    name: "removed-node-keeps-peer-key",
    rule: "R27",
    breaks: "a removed member can still connect as a peer",
    rewrites: [{ file: "packages/services/src/store/auth/peer-keys.ts", from: "...(!isKept && rotated), ", to: "" }],
    killer: byTest(
      peerRules,
      "withKeyHolders replaces the key when a node has left, but not for a new node or an outdated view",
    ),
  },
  {
    name: "rotation-cuts-member-stream",
    rule: "R27",
    breaks: "a new peer key ends the streams of members, and loses their frames",
    rewrites: [{ file: peerTransport, from: "link.awaitRenewal(check)", to: "check()" }],
    killer: byTest(rotationTest, "loses, repeats or reorders no frame"),
  },
  {
    name: "old-peer-key-never-expires",
    rule: "R27",
    breaks: "a stream that claims to be a member's keeps the old peer key forever",
    rewrites: [{ file: peerTransport, from: "link.awaitRenewal(check)", to: "link.awaitRenewal(() => {})" }],
    killer: byTest(rotationTest, "does not renew its stream in time"),
  },
  {
    name: "removed-node-renews-stream",
    rule: "R27",
    breaks: "the stream of a removed member outlasts its peer key",
    rewrites: [
      { file: "apps/node/src/start/security/peer-authenticator.ts", from: "return isMember && ", to: "return " },
    ],
    killer: byTest(peerRules, "lets only a member's stream outlast a key"),
  },
  {
    name: "new-key-sent-to-removed-node",
    rule: "R27",
    breaks: "a member with an old configuration sends the new peer key to a removed node",
    rewrites: [{ file: "apps/node/src/start/security/peer-authenticator.ts", from: " || isRemoved ?", to: " ?" }],
    killer: byTest(peerRules, "withholds a new key from a removed node"),
  },
  {
    name: "unchosen-peer-key-required",
    rule: "R27",
    breaks: "a member requires a peer key that only its own store has accepted, and is locked out",
    rewrites: [
      {
        file: "apps/node/src/start/security/peer-authenticator.ts",
        from: "access.isConfirmed && this.#adoptKeys(",
        to: "this.#adoptKeys(",
      },
    ],
    killer: byTest(peerRules, "requires a key only once a quorum has confirmed it"),
  },
  {
    name: "user-certificate-joins",
    rule: "R27",
    breaks: "a restricted user's certificate with serverAuth may change the members",
    rewrites: [
      {
        file: "packages/services/src/store/auth/caller.ts",
        from: " && userIndex.restrictedAmong(this.#unlessUser) === undefined)",
        to: ")",
      },
    ],
    killer: userCertificates,
  },
  {
    name: "user-certificate-opens-peer-stream",
    rule: "R27",
    breaks: "a restricted user's certificate with serverAuth may use the peer service",
    rewrites: [
      {
        file: "apps/node/src/start/security/peer-authenticator.ts",
        from: "user === undefined || this.#isMember(caller, user)",
        to: 'user !== ""',
      },
    ],
    killer: userCertificates,
  },
  {
    name: "revoked-peer-stays-connected",
    rule: "R27",
    breaks: "a connection stays open after its certificate is revoked",
    rewrites: [
      { file: "apps/node/src/net/tls/peer-admission.ts", from: "() => this.#closeRevoked()", to: "() => undefined" },
    ],
    killer: byTest(admission, "closes and refuses the connections of a revoked peer"),
  },
  {
    name: "revoked-peer-is-dialed",
    rule: "R27",
    breaks: "a node opens a stream to a peer whose certificate is revoked",
    rewrites: [
      {
        file: "apps/node/src/net/tls/peer-admission.ts",
        from: "return this.track(socket);",
        to: "return void this.track(socket);",
      },
    ],
    killer: byTest(admission, "closes and refuses the connections of a revoked peer"),
  },
  {
    name: "revoked-client-acts-as-peer",
    rule: "R27",
    breaks: "the clients' revocation list does not apply to the peer port",
    rewrites: [
      { file: "apps/node/src/net/tls/peer-admission.ts", from: 'this.clientCaRelation !== "same-name"', to: "false" },
    ],
    killer: byTest(admission, "list, unless it is missing"),
  },
  {
    name: "peer-address-unchecked",
    rule: "R27",
    breaks: "any certificate is exempt from the address check once a peer was dialed",
    rewrites: [
      {
        file: "apps/node/src/net/tls/peer-admission.ts",
        from: "fingerprint === certificate.fingerprint256",
        to: 'fingerprint !== ""',
      },
    ],
    killer: byTest(admission, "admits a caller from another address only if"),
  },
];
