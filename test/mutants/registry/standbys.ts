import { type Mutant, byTest } from "../mutant.ts";

const folder = "packages/services/src";
const [content, directory] = [`${folder}/cluster/directory/content.ts`, `${folder}/cluster/directory/directory.ts`];
const [identity, retirement] = [`${folder}/cluster/standby/identity.ts`, `${folder}/cluster/standby/retirement.ts`];
const directoryTest = `${folder}/cluster/directory/directory.test.ts`;
const registrationTest = `${folder}/cluster/standby/registration.test.ts`;
const relayTest = `${folder}/cluster/standby/voter-proxy.test.ts`;
const retirementTest = `${folder}/cluster/standby/retirement.test.ts`;

/** Mutants of the standby directory, of request proxying, and of the return of a removed member. */
export const standbys: readonly Mutant[] = [
  {
    name: "directory-survives-a-restore",
    rule: "G1",
    breaks: "a restored cluster lists the standbys of the original one, and accepts their tokens",
    rewrites: [{ file: content, from: "stored.cluster === cluster ? stored.entries : []", to: "stored.entries" }],
    killer: byTest(directoryTest, "ignores the entries of a restored backup"),
  },
  {
    name: "one-voter-drops-a-standby",
    rule: "G1",
    breaks: "one bad link takes a running standby off the list, which rejects its clients",
    rewrites: [
      {
        file: directory,
        from: "entry.isSuspect === true && missed(entry) > 2 * missedSweepsMax",
        to: "missed(entry) > missedSweepsMax",
      },
    ],
    killer: byTest(directoryTest, "keeps one that reaches only some voters"),
  },
  {
    name: "anyone-registers-a-standby",
    rule: "G1",
    breaks: "a client registers a token, and gets the rights of a node",
    rewrites: [
      {
        file: `${folder}/api/operations/standby.ts`,
        from: "if (!isFromClusterNode(context, request))",
        to: "if (false)",
      },
    ],
    killer: byTest(directoryTest, "admits a new standby only for an administrator"),
  },
  {
    name: "relay-repeats-an-unknown-outcome",
    rule: "G2",
    breaks: "a proxied write whose outcome is unknown goes to a second voter, and is applied twice",
    rewrites: [{ file: `${folder}/cluster/standby/voters.ts`, from: 'outcome === "not-applied" && ', to: "" }],
    killer: byTest(relayTest, "is not repeated after"),
  },
  {
    name: "relay-treats-a-write-as-a-read",
    rule: "G2",
    breaks: "a proxied write whose response is lost is applied twice",
    rewrites: [
      { file: `${folder}/api/rpc/proxied-rpc.ts`, from: "isRead: readPathPattern.test(path)", to: "isRead: true" },
    ],
    killer: byTest(relayTest, "is not repeated after"),
  },
  {
    name: "relay-session-repeats-after-a-failure",
    rule: "G2",
    breaks: "the pending writes of a proxied session that fails are applied twice",
    rewrites: [
      {
        file: `${folder}/cluster/standby/session.ts`,
        from: 'how.kind === "ok" ? { kind: "unsent" } : how',
        to: '{ kind: "unsent" }',
      },
    ],
    killer: byTest(
      relayTest,
      "retries a read whose response is lost but not a write, and moves away from a draining voter",
    ),
  },
  {
    name: "relay-uses-its-own-token",
    rule: "G2",
    breaks: "every client of a standby has the rights of a node",
    rewrites: [{ file: identity, from: "    caller === system\n", to: "    true\n" }],
    killer: byTest(relayTest, "has the rights of its client"),
  },
  {
    name: "anyone-vouches-for-a-client",
    rule: "G2",
    breaks: "a client claims the certificate of another user or of a node",
    rewrites: [{ file: identity, from: "this.hasTrustedRelay ? super.known : undefined", to: "super.known" }],
    killer: byTest(
      relayTest,
      "loses its identity when its proxy is no longer an authenticated node, even on an open stream",
    ),
  },
  {
    name: "store-erased-on-one-confirmation",
    rule: "G8",
    breaks: "a removed store is erased while a majority of the new members does not know the decision",
    rewrites: [
      { file: retirement, from: "confirming.length >= majority(members.length)", to: "confirming.length > 0" },
    ],
    killer: byTest(retirementTest, "mayErase for a removed store returns"),
  },
  {
    name: "store-erased-during-the-joint-epoch",
    rule: "G8",
    breaks: "members that have not adopted a removal count as confirming it",
    rewrites: [{ file: retirement, from: " && view.epoch >= removal.epoch", to: "" }],
    killer: byTest(retirementTest, "mayErase for a removed store returns"),
  },
  {
    name: "standby-confirms-a-removal",
    rule: "G8",
    breaks: "a promoted standby that has not adopted a removal counts as confirming it",
    rewrites: [{ file: `${folder}/api/operations/standby.ts`, from: 'role.current === "standby" ? "" : ', to: "" }],
    killer: byTest(
      retirementTest,
      "a promoted standby that knows of a removal only from a heartbeat does not count toward erasing the store",
    ),
  },
  {
    name: "removed-member-registers-as-a-standby",
    rule: "G8",
    breaks: "a removed member regains the rights of a node, and loses its invitation to return",
    rewrites: [{ file: content, from: "if (isMember) throw", to: "if (false) throw" }],
    killer: byTest(
      registrationTest,
      "a proxying member that has not learned of its removal does not overwrite the entry that lets it return as a standby",
    ),
  },
  {
    name: "voter-keeps-a-foreign-token",
    rule: "R27",
    breaks: "a token that a client registered for a voter's store has the rights of a node after `auth enable`",
    rewrites: [
      {
        file: `${folder}/cluster/standby/registration.ts`,
        from: " && entry?.tokenHash === this.#ownTokenHash",
        to: "",
      },
    ],
    killer: byTest(registrationTest, "is revoked by the voter"),
  },
];
