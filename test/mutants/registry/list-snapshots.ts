import { type Killer, type Mutant, type Rewrite, byExplorer, bySimulator, byTest } from "../mutant.ts";

const folder = "packages/replica/src/list-snapshots";

const inFile = (name: string, from: string, to: string): Rewrite => ({ file: `${folder}/${name}.ts`, from, to });
const byComparison = (test: string): Killer => byTest(`${folder}/comparison.test.ts`, test);
const byPause = (test: string): Killer => byTest(`${folder}/pauses.test.ts`, test);
const byView = (test: string): Killer => byTest(`${folder}/views.test.ts`, test);

const byDistant = (test: string): Killer => byTest(`${folder}/distant.test.ts`, test);
const byOpenList = (test: string): Killer => byTest(`${folder}/open-lists.test.ts`, test);

/** Mutants of the snapshots of ranges. */
export const listSnapshots: readonly Mutant[] = [
  {
    name: "list-scans-before-subscription",
    rule: "L1",
    breaks: "a comparison scans before the stores report their accepts to it",
    rewrites: [
      inFile(
        "subscribed-quorum",
        "[streams.runs(number), currentConfiguration.dataQuorumContext()]",
        "[new Map(currentConfiguration.dataQuorumContext().members.map(({ store }) => [store, 0])), currentConfiguration.dataQuorumContext()]",
      ),
      inFile("subscribed-quorum", "this.stores.every((store) => this.hasAcknowledged(store, 0))", "true"),
    ],
    killer: byComparison("scans only after"),
  },
  {
    name: "list-survives-gap",
    rule: "L1",
    breaks: "a comparison continues after it has missed a notification",
    rewrites: [
      inFile("subscribed-quorum", "this.#runs.get(store) ?? 0", "this.#options.streams.runs(0).get(store) ?? 0"),
    ],
    killer: byComparison("on a renewed subscription"),
  },
  {
    name: "one-report-settles",
    rule: "L2",
    breaks: "a key is settled although some store of the quorum lacks its highest ballot",
    rewrites: [inFile("unsettled-keys", "entry.holders.length === stores", "entry.holders.length > 0")],
    killer: byExplorer("L independent", 20_000),
  },
  {
    name: "list-ignores-scanned-difference",
    rule: "L2",
    breaks: "a comparison takes the local value of a key on which the pages differ",
    rewrites: [inFile("comparison", "if (value !== undefined && !hasLock(value)) {", "if (!hasLock(value)) {")],
    killer: byComparison("its own store has missed"),
  },
  {
    name: "untrusted-ballot-settles",
    rule: "L2, R8",
    breaks: "a ballot that reads do not trust settles a key",
    rewrites: [inFile("unsettled-keys", " && isTrusted(ballot)", "")],
    killer: byComparison("only as a copy"),
  },
  {
    name: "reported-lock-settles",
    rule: "L3",
    breaks: "a key that is locked during a comparison counts as settled",
    rewrites: [inFile("comparison", "stores.includes(self) && hasLock(value)", "false")],
    killer: byComparison("locked its keys"),
  },
  {
    name: "view-not-confirmed",
    rule: "L4",
    breaks: "a view is served before the stores have confirmed it",
    rewrites: [inFile("comparison", "!attempt.isSpoiled && findSilent().length > 0", "false")],
    killer: byComparison("discards a view"),
  },
  {
    name: "view-survives-report",
    rule: "L4",
    breaks: "a view is served although a store accepted another value before it confirmed the view",
    rewrites: [inFile("comparison", "attempt.isSpoiled = true;", "")],
    killer: byComparison("discards a view"),
  },
  {
    name: "list-gets-earlier-view",
    rule: "L4",
    breaks: "a list gets a view that was fixed before its call",
    rewrites: [inFile("compared-range", "for (const waiter of served)", "for (const waiter of this.#waiters)")],
    killer: byComparison("fixed after its call"),
  },
  {
    name: "single-scan-ignores-local-write",
    rule: "L5",
    breaks: "one scan counts as a snapshot although the local store accepted a value meanwhile",
    rewrites: [inFile("quiet-pages", "if (this.isListing) for", "if (false) for")],
    killer: byComparison("if the local store accepts a value meanwhile"),
  },
  {
    name: "single-scan-of-five",
    rule: "L5",
    breaks: "one scan counts as a snapshot although it read several peers",
    rewrites: [inFile("quiet-pages", "stores.length - 1, 0) <= 1", "stores.length - 1, 0) >= 0")],
    killer: byComparison("for five voters"),
  },
  {
    name: "common-state-of-a-quorum",
    rule: "L9",
    breaks: "a list shows a state that only a quorum has passed through",
    rewrites: [
      inFile(
        "subscribed-quorum",
        "asked, all, runs, true",
        "asked, all.filter((store) => (peers.roundTripMsOf(store) ?? 0) <= peers.quorumRoundTripMs(asked.quorum)), runs, true",
      ),
    ],
    killer: byDistant("only a quorum has passed through"),
  },
  {
    name: "common-state-before-call",
    rule: "L9",
    breaks: "a list shows a state that the stores had left before its call",
    rewrites: [inFile("common-state", "isRecent: false", "isRecent: true")],
    killer: byDistant("ended before the call"),
  },
  {
    name: "view-stays-behind-common-state",
    rule: "L9",
    breaks: "a view lacks the writes that led the local store to the common state",
    rewrites: [inFile("comparison", "search.localWrites.values()", "[]")],
    killer: byDistant("ended before the call"),
  },
  {
    name: "distant-list-waits-for-quiet",
    rule: "L9",
    breaks: "a list at a distant voter waits for a round trip without a write",
    rewrites: [inFile("subscribed-quorum", "nearestMs >= distantMsMin", "false")],
    killer: byDistant("a near pair"),
  },
  {
    name: "saved-values-exceed-page",
    rule: "L8",
    breaks: "a page has all saved values of its range, and exceeds a frame",
    rewrites: [inFile("view", " || bytes >= this.#owner.pageBytesMax", "")],
    killer: byView("pages of a bounded size"),
  },
  {
    name: "last-page-ends-list",
    rule: "L10",
    breaks: "a last page whose response is lost cannot be repeated",
    rewrites: [inFile("open-lists", "{ finished: 60_000,", "{ finished: 0,")],
    killer: byOpenList("repeats its last page"),
  },
  {
    name: "slow-list-goes-first",
    rule: "L10",
    breaks: "a list that is being read is dropped before those that never asked for a second page",
    rewrites: [inFile("open-lists", "if (idle.length < candidates.length) return;", "")],
    killer: byOpenList("never asked for a second page"),
  },
  {
    name: "writes-never-pause",
    rule: "L6",
    breaks: "transactions ignore a pause, so a list of a busy range never ends",
    rewrites: [inFile("pauses", "heldWrites.add(pause);", "heldWrites.end(pause);")],
    killer: byPause("never quiet"),
  },
  {
    name: "pause-of-all-keys",
    rule: "L6",
    breaks: "a pause delays writes outside its range",
    rewrites: [inFile("pauses", "isInRange(key, range)", "true")],
    killer: byPause("neither reads nor other writes"),
  },
  {
    name: "pause-without-limit",
    rule: "L7",
    breaks: "a pause is renewed for as long as its list waits",
    rewrites: [inFile("pause-request", "nowMs >= this.#running.untilMs", "false")],
    killer: byPause("ends at its limit"),
  },
  {
    name: "pause-outlives-its-node",
    rule: "L7",
    breaks: "a pause that is not renewed stays in force",
    rewrites: [inFile("pauses", "Math.min(ttlMs, ttlMsMax)", "ttlMsMax")],
    killer: bySimulator("lists"),
  },
  {
    name: "range-never-rests",
    rule: "L7",
    breaks: "one pause follows another, so continuous lists starve the writers",
    rewrites: [inFile("pauses", "const restFactor = 3;", "const restFactor = 0;")],
    killer: byPause("followed by a rest"),
  },
  {
    name: "pause-not-passed-on",
    rule: "L7",
    breaks: "a voter that the list's node cannot reach keeps writing",
    rewrites: [inFile("pauses", "if (body.shouldPassOn)", "if (false)")],
    killer: byPause("cannot reach"),
  },
  {
    name: "pause-waits-for-lost-message",
    rule: "L7",
    breaks: "writes stay paused while a copy or a rewrite waits for its timeout",
    rewrites: [inFile("pause-request", " || this.#comparison.isStuckFor(ttlMs)", "")],
    killer: byPause("waits for a lost message"),
  },
  {
    name: "pause-waits-for-silent-store",
    rule: "L7",
    breaks: "writes stay paused while a store of the quorum does not answer",
    rewrites: [inFile("stalled-keys", "clock.now());\n      void this.#settle", "Infinity);\n      void this.#settle")],
    killer: byPause("quorum is silent"),
  },
  {
    name: "slow-page-restarts-scan",
    rule: "L1",
    breaks: "one slow page discards a long scan",
    rewrites: [inFile("comparison", "Math.max(this.quorum.silenceMs, this.#scanMs)", "this.quorum.silenceMs")],
    killer: byTest(`${folder}/stalled-keys.test.ts`, "a long scan survives"),
  },
  {
    name: "abandoned-list-rewrites",
    rule: "L2, R54",
    breaks: "a comparison rewrites the values that a store lacks although no request waits for it",
    rewrites: [inFile("compared-range", "isAwaited: () => this.#waiters.size > 0", "isAwaited: () => true")],
    killer: byTest(`${folder}/stalled-keys.test.ts`, "no request waits"),
  },
  {
    name: "stalled-key-fetches-value",
    rule: "L2, R54",
    breaks: "a store that is asked for its ballot sends its value too, outside any window",
    rewrites: [{ file: "packages/replica/src/ranges/fetch.ts", from: ", omitsValue: true", to: "" }],
    killer: byTest(`${folder}/stalled-keys.test.ts`, "for its ballots"),
  },
  {
    name: "view-reads-live-store",
    rule: "L8",
    breaks: "a later page shows values that were written after the view was fixed",
    rewrites: [inFile("view", "if (saved.length === 0) return entries;", "return entries;")],
    killer: bySimulator("lists"),
  },
  {
    name: "view-misses-its-snapshot",
    rule: "L8",
    breaks: "a page is taken from the live store although the view stopped saving during the read",
    rewrites: [inFile("view", "if (generation.snapshot !== snapshot) continue;", "")],
    killer: byView("during the read"),
  },
  {
    name: "limited-snapshot-ends-early",
    rule: "L8",
    breaks: "a snapshot has fewer entries than its limit, so its client continues in another one",
    rewrites: [inFile("range-snapshots", "return missing <= 0;", "return true;")],
    killer: byView("as many entries as its limit"),
  },
];
