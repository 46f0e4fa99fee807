import type { StoreId } from "@quorate/synod";
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { type ConfigurationId, enterJoint, membersOf } from "../configuration.ts";
import { attemptOutcomeOf } from "./attempts.ts";
import { autopilotRequestOf, decideAutopilot } from "./decide.ts";
import type { AutopilotAction, AutopilotView } from "./types.ts";
import { type TestNode, toCandidate, parseNode, replaceAfterMs, createAutopilotView } from "./view.test-support.ts";

const seed = Number(process.env["SEED"]);

const deadNode = (text: string, unreachableMs = replaceAfterMs): TestNode => ({ ...parseNode(text), unreachableMs });
const storeIds = (...names: readonly string[]) => names as readonly StoreId[];
const witness: TestNode = { name: "w", role: "witness", zone: "c" };

function summarizeDecision(view: AutopilotView): string {
  const decision = decideAutopilot(view);
  const { cause, add, remove } = decision.next ?? {};
  const words = decision.state === "ready" ? [] : [decision.reason, decision.waitMs];
  return [...words, cause, remove && `-${remove.node}`, add && `+${add.node}`].filter(Boolean).join(" ");
}

function createFailedAttempt(node: string, ageMs: number): AutopilotView["attempts"][number] {
  return { action: { cause: "dead", add: toCandidate({ name: node }) }, epoch: 1, outcome: "failed", ageMs };
}

describe("autopilot decisions", () => {
  const three = ["n1", "n2", "n3"];
  const broken = ["n1", "n2", deadNode("n3")];
  const shrink = { settings: { mayShrink: true } };
  it.each<[string, AutopilotView, string]>([
    ["does nothing in a healthy cluster", createAutopilotView(three, ["s1"]), "healthy"],
    [
      "waits until members have reported their observations",
      createAutopilotView(three, ["s1"], { observations: [] }),
      "observing",
    ],
    ["replaces a dead voter", createAutopilotView(broken, ["s1"]), "dead -n3 +s1"],
    [
      "does not replace a voter that has been unreachable for less than replaceAfterMs",
      createAutopilotView(["n1", "n2", deadNode("n3", 59_000)], ["s1"]),
      "voter-unreachable 1000 dead -n3 +s1",
    ],
    [
      "does not replace a voter that only a minority cannot reach",
      createAutopilotView(["n1", "n2", { ...deadNode("n3"), unreachableFrom: ["n1"] }], ["s1"]),
      "degraded",
    ],
    [
      "does nothing while a majority of the voters is down",
      createAutopilotView(["n1", deadNode("n2"), deadNode("n3")], ["s1"]),
      "observing",
    ],
    ["keeps a dead voter if no standby is available", createAutopilotView(broken, []), "no-standby dead -n3"],
    [
      "keeps a dead voter if no standby is available, even with more voters than the target",
      createAutopilotView([...broken, "n4"], []),
      "no-standby dead -n3",
    ],
    [
      "skips a standby that a majority cannot reach",
      createAutopilotView(broken, [{ ...deadNode("s1"), unreachableFrom: ["n2"] }, "s2"]),
      "dead -n3 +s2",
    ],
    [
      "skips a standby that does not run the required state machines",
      createAutopilotView(broken, ["s1"], { machines: ["m"] }),
      "no-standby dead -n3",
    ],
    [
      "postpones a replacement that follows a recent membership change",
      createAutopilotView(broken, ["s1"], { settledMs: 1_000 }),
      "rate-limited 59000 dead -n3 +s1",
    ],
    [
      "reports the planned action without starting it while paused",
      createAutopilotView(broken, ["s1"], { settings: { isPaused: true } }),
      "paused dead -n3 +s1",
    ],
    [
      "prefers a standby in a zone that has no voter",
      createAutopilotView(["n1@a", "n2@b", deadNode("n3@c")], ["s1@a", "s2", "s3@d"]),
      "dead -n3 +s3",
    ],
    [
      "doubles the backoff after each consecutive failed promotion",
      createAutopilotView(broken, ["s1"], {
        attempts: [createFailedAttempt("s1", 1e6), createFailedAttempt("s1", 1_000)],
      }),
      "backoff 19000 dead -n3",
    ],
    [
      "tries another standby after a failed promotion",
      createAutopilotView(broken, ["s1", "s2"], { attempts: [createFailedAttempt("s1", 1_000)] }),
      "dead -n3 +s2",
    ],
    [
      "backs off after consecutive failures with different standbys",
      createAutopilotView(broken, ["s3"], {
        attempts: [createFailedAttempt("s1", 1e6), createFailedAttempt("s2", 100)],
      }),
      "backoff 400 dead -n3 +s3",
    ],
    [
      "replaces a leaving voter without waiting for the rate limit",
      createAutopilotView(three, ["s1"], { leaving: storeIds("n2"), settledMs: 0 }),
      "leaving -n2 +s1",
    ],
    [
      "keeps a leaving voter if no standby is available",
      createAutopilotView(three, [], { leaving: storeIds("n2") }),
      "no-standby leaving -n2",
    ],
    [
      "replaces a dead voter before a leaving one",
      createAutopilotView(broken, ["s1"], { leaving: storeIds("n1") }),
      "dead -n3 +s1",
    ],
    [
      "adds a voter if the cluster is below the target size",
      createAutopilotView(["n1@a"], ["s1@a", "s2@b"]),
      "grow +s2",
    ],
    ["does not grow to an even number of voters", createAutopilotView(["n1"], ["s1"]), "too-few-standbys grow +s1"],
    [
      "keeps voters that an operator added beyond the target",
      createAutopilotView([...three, "n4"], []),
      "above-target",
    ],
    [
      "removes a voter from the most crowded zone when shrinking",
      createAutopilotView(["n1@a", "n2@a", "n3@b", "n4@c"], [], shrink),
      "shrink -n2",
    ],
    ["removes a dead voter first when shrinking", createAutopilotView([...broken, "n4"], ["s1"], shrink), "shrink -n3"],
    [
      "swaps a voter for a standby to improve the spread over zones",
      createAutopilotView(["n1@a", "n2@a", "n3@b"], ["s1@b", "s2@c"]),
      "spread -n2 +s2",
    ],
    [
      "makes no swap that leaves the zone spread equally uneven",
      createAutopilotView(["n1@a", "n2@a", "n3@b"], ["s1@b"]),
      "healthy",
    ],
    ["does not move a voter that has no zone", createAutopilotView(three, ["s1@a"]), "healthy"],
    [
      "keeps two voters in a cluster with a witness, regardless of the target",
      createAutopilotView(["n1", "n2", witness], ["s1", "s2"], { settings: { voters: 5 } }),
      "healthy",
    ],
    [
      "avoids promoting a standby in the witness's zone",
      createAutopilotView(["n1@a", { ...deadNode("n2@b"), role: "suspended" }, witness], ["s1@c", "s2@d"]),
      "dead -n2 +s2",
    ],
    [
      "never replaces the only active voter",
      createAutopilotView([deadNode("n1"), { name: "n2", role: "suspended" }, witness], ["s1"]),
      "degraded",
    ],
    [
      "skips a standby that the remaining voter cannot reach",
      createAutopilotView(["n1", "n2", witness], [{ ...deadNode("s1"), unreachableFrom: ["n1"] }, "s2"], {
        leaving: storeIds("n2"),
      }),
      "leaving -n2 +s2",
    ],
    [
      "reports an unreachable witness",
      createAutopilotView(["n1", "n2", { ...witness, unreachableMs: 1e6 }], ["s1"]),
      "witness-unreachable",
    ],
  ])("%s", (_, view, expected) => {
    expect(summarizeDecision(view)).toBe(expected);
  });

  it("starts no change while another one is in progress", () => {
    const view = createAutopilotView(broken, ["s1"]);
    const joint = enterJoint(
      { ...view.configuration, joined: [1, 1, 1] },
      membersOf(view.configuration).slice(1),
      "j" as ConfigurationId,
    );
    expect(summarizeDecision({ ...view, configuration: joint })).toBe("change-in-progress");
    expect(summarizeDecision({ ...view, attempts: [{ ...createFailedAttempt("s2", 0), outcome: "running" }] })).toBe(
      "change-in-progress dead +s2",
    );
  });

  it("builds a change request that is valid only in the epoch of the decision", () => {
    const view = createAutopilotView(broken, ["s1"]);
    const request = autopilotRequestOf(decideAutopilot(view).next as AutopilotAction, view.configuration);
    expect(request).toMatchObject({ expectedEpoch: 1, allowDegraded: false, replace: ["s1"] });
    expect(request.target.map(({ node }) => node)).toEqual(["n1", "n2", "s1"]);
  });

  it("infers whether a membership change succeeded from the configuration if its coordinator recorded no outcome", () => {
    const attempt = { ...createFailedAttempt("s1", 0), outcome: "running" } as const;
    const [before, after] = [
      createAutopilotView(three, []).configuration,
      createAutopilotView(["n1", "s1"], []).configuration,
    ];
    expect(attemptOutcomeOf(attempt, before, 1_000)).toBe("running");
    expect(attemptOutcomeOf(attempt, before, 20_000)).toBe("failed");
    expect(attemptOutcomeOf(attempt, { ...before, epoch: 3, since: 3 }, 0)).toBe("failed");
    expect(attemptOutcomeOf(attempt, { ...after, epoch: 3, since: 3 }, 0)).toBe("done");
  });
});

describe("autopilot on randomly generated clusters", () => {
  const node = fc.record({
    zone: fc.constantFrom("a", "a", "b", "c", undefined),
    unreachableMs: fc.constantFrom(undefined, undefined, undefined, undefined, 1_000, replaceAfterMs),
  });
  const arbitraryNodes = (prefix: string, minLength: number, maxLength: number) =>
    fc
      .array(node, { minLength, maxLength })
      .map((nodes) => nodes.map((each, at): TestNode => ({ ...each, name: prefix + at })));
  const clusters = fc.record({
    members: arbitraryNodes("n", 1, 7),
    standbys: arbitraryNodes("s", 0, 6),
    settings: fc.record({ voters: fc.integer({ min: 1, max: 7 }), mayShrink: fc.boolean() }),
  });

  /** Applies decisions until there is none. A removed voter becomes a standby, so that it could be promoted again. */
  function applyUntilStable({
    members,
    standbys,
    settings,
  }: typeof clusters extends fc.Arbitrary<infer Value> ? Value : never) {
    const steps: { action: AutopilotAction; before: readonly TestNode[]; after: readonly TestNode[] }[] = [];
    const all = [...members, ...standbys];
    for (let voters: readonly TestNode[] = members; steps.length < 30;) {
      const others = all.filter((each) => !voters.includes(each));
      const decision = decideAutopilot(createAutopilotView(voters, others, { settings }));
      if (decision.state !== "ready") return { steps, voters, others, reason: decision.reason };
      const { add, remove } = decision.next;
      const after = all.filter(
        (each) => each.name === add?.node || (voters.includes(each) && each.name !== remove?.node),
      );
      steps.push({ action: decision.next, before: voters, after });
      voters = after;
    }
    throw new Error(`the voters oscillate: ${JSON.stringify(steps.slice(-2))}`);
  }

  const checkProperty = (
    property: (cluster: Parameters<typeof applyUntilStable>[0], end: ReturnType<typeof applyUntilStable>) => void,
  ): Promise<void> =>
    fc.assert(
      fc.property(clusters, (cluster) => property(cluster, applyUntilStable(cluster))),
      { seed, numRuns: 400 },
    );

  it("reduces the number of voters only if the target was lowered, and never below it", async () => {
    await checkProperty(({ settings }, { steps }) => {
      for (const { before, after } of steps) {
        const mayShrink = settings.mayShrink && before.length > settings.voters;
        expect(after.length).toBeGreaterThanOrEqual(before.length - (mayShrink ? 1 : 0));
      }
    });
  });

  it("acts only with a quorum, adds only live nodes, and removes no voter that may be rebooting", async () => {
    await checkProperty((_, { steps }) => {
      for (const { before, after } of steps) {
        expect(2 * before.filter(({ unreachableMs }) => unreachableMs === undefined).length).toBeGreaterThan(
          before.length,
        );
        expect(after.filter((each) => !before.includes(each) && each.unreachableMs !== undefined)).toEqual([]);
        expect(before.filter((each) => !after.includes(each) && each.unreachableMs === 1_000)).toEqual([]);
      }
    });
  });

  it("converges, leaving no zone with two more voters than a zone that has a standby", async () => {
    await checkProperty((_, { voters, others, reason }) => {
      if (reason !== "healthy") return;
      const zoneSizeOf = ({ zone }: TestNode): number => voters.filter((each) => each.zone === zone).length;
      const largest = Math.max(0, ...voters.filter(({ zone }) => zone !== undefined).map(zoneSizeOf));
      const usable = others.filter(({ zone, unreachableMs }) => zone !== undefined && unreachableMs === undefined);
      expect(usable.filter((standby) => zoneSizeOf(standby) + 2 <= largest)).toEqual([]);
    });
  });
});
