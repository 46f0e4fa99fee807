import { describe, expect, it } from "vitest";
import { type Configuration, enterJoint, membersOf } from "./configuration.ts";
import {
  type Condition,
  type FailoverState,
  awaitsHandover,
  failoverLimits,
  initialFailoverState,
  stepFailover,
} from "./failover.ts";
import { toConfigurationId, parseMembers, createStableConfig, storeOf } from "./roles.test-support.ts";

const limits = failoverLimits(1_000);
const pair = createStableConfig("a b w:witness");
const degraded = createStableConfig("a b:suspended w:witness");
const createJointConfig = (from: string, to: string) =>
  enterJoint(createStableConfig(from), parseMembers(to), toConfigurationId("c8"));
const returning = createJointConfig("a b:suspended w:witness", "a b w:witness");

type Conditions = Readonly<Record<string, Condition | "silent">>;

const createConditionLookup = (conditions: Conditions) => (store: string) => {
  const condition = conditions[store] ?? "ready";
  return condition === "silent" ? "ready" : condition;
};

/** The failover policy of one node, advanced in steps of 100 ms. */
class Policy {
  #state: FailoverState = initialFailoverState(0);
  readonly #self: string;
  /** Whether members that do not answer heartbeats still send other messages. */
  isSending = false;

  constructor(self = "a") {
    this.#self = self;
  }

  /** Runs until the first action, and describes it with its delay. Undefined if there is none within `forMs`. */
  run(configuration: Configuration, conditions: Conditions, forMs = 100_000, stepMs = 100): string | undefined {
    const answering = membersOf(configuration).filter(({ store }) => conditions[store] !== "silent");
    const answered = new Set(answering.map(({ store }) => store));
    const input = {
      self: storeOf(this.#self),
      configuration,
      answered,
      isSending: () => this.isSending,
      isCoordinating: false,
    };
    for (let ms = stepMs; ms <= forMs; ms += stepMs) {
      const nowMs = this.#state.atMs + stepMs;
      const { state, action } = stepFailover(
        this.#state,
        { ...input, nowMs, conditionOf: createConditionLookup(conditions) },
        limits,
      );
      this.#state = state;
      if (action !== undefined) return `${action.kind} ${action.peer.node} after ${ms}`;
    }
    return undefined;
  }
}

describe("the failover policy", () => {
  it.each([
    ["a", "b"],
    ["b", "a"],
  ])(
    "on %s, gives %s a full timeout after a voter's return, despite missed heartbeats during the copy",
    (self, peer) => {
      const policy = Object.assign(new Policy(self), { isSending: true });
      expect(policy.run(returning, { [peer]: "silent" }, 3_000)).toBeUndefined();
      expect(policy.run(pair, { [peer]: "silent" })).toBe(`fail-over ${peer} after 1100`);
    },
  );

  it("fails over without a second timeout after aborting a change for the same unresponsive peer", () => {
    const policy = new Policy();
    expect(policy.run(createJointConfig("a b w:witness", "a b x:witness"), { b: "silent" })).toBe("abort b after 1000");
    expect(policy.run(pair, { b: "silent" })).toBe("fail-over b after 100");
  });

  it.each<[string, Configuration, Conditions, string]>([
    ["an unresponsive peer", pair, { b: "silent" }, "fail-over b after 1000"],
    ["a peer with a full disk", pair, { b: "full" }, "fail-over b after 100"],
    ["a leaving peer, even without the witness", pair, { b: "leaving", w: "silent" }, "fail-over b after 100"],
    [
      "an unresponsive peer, even if the local disk is full",
      pair,
      { a: "full", b: "silent" },
      "fail-over b after 1000",
    ],
    ["an unresponsive returning voter", returning, { b: "silent" }, "abort b after 1000"],
    [
      "an unresponsive voter during a conversion to a witness layout",
      createJointConfig("a b c", "a b w:witness"),
      { b: "silent" },
      "abort b after 1000",
    ],
  ])("fails over or aborts the change because of %s", (_, configuration, conditions, action) => {
    expect(new Policy().run(configuration, conditions)).toBe(action);
  });

  it.each<[string, string, Configuration, Conditions]>([
    ["all members answer", "a", pair, {}],
    ["only the witness is unresponsive", "a", pair, { w: "silent" }],
    ["this node is isolated", "a", pair, { b: "silent", w: "silent" }],
    ["this node is leaving", "a", pair, { a: "leaving", b: "silent" }],
    ["both disks are full", "a", pair, { a: "full", b: "full" }],
    ["this node is the witness", "w", pair, { b: "silent" }],
    ["this node is suspended", "b", degraded, { a: "silent" }],
    ["this node is returning", "b", returning, { a: "silent" }],
    ["this node is not the sole voter", "w", degraded, {}],
    ["there is no witness", "a", createStableConfig("a b"), { b: "leaving" }],
    ["a change keeps its data quorum", "a", createJointConfig("a b w:witness", "a b c"), { c: "silent" }],
    ["the suspended voter is unresponsive", "a", degraded, { b: "silent" }],
    ["the suspended voter's disk is full", "a", degraded, { b: "full" }],
  ])("does nothing if %s", (_, self, configuration, conditions) => {
    expect(new Policy(self).run(configuration, conditions, 5_000)).toBeUndefined();
  });

  it("does not count its own pause toward its peer's timeout", () => {
    expect(new Policy().run(pair, { b: "silent" }, 60_000, 60_000)).toBeUndefined();
  });

  it("doubles the delay before each attempt to restore a voter up to the limit, and resets it after a healthy period", () => {
    const policy = new Policy();
    const delays = Array.from({ length: 7 }, () => policy.run(degraded, {}));
    expect(delays).toEqual([2, 4, 8, 16, 32, 60, 60].map((seconds) => `return b after ${seconds}000`));
    policy.run(pair, {}, limits.returnAfterMaxMs);
    expect(policy.run(degraded, {})).toBe("return b after 2000");
  });

  it("restarts the delay before restoring a voter if contact with it is interrupted", () => {
    const policy = new Policy();
    expect([policy.run(degraded, {}, 1_500), policy.run(degraded, { b: "silent" }, 500)]).toEqual([
      undefined,
      undefined,
    ]);
    expect(policy.run(degraded, {})).toBe("return b after 2000");
  });
});

describe("a node that is shutting down", () => {
  it.each<[string, string, Configuration, Conditions, boolean]>([
    ["one of two voters", "b", pair, {}, true],
    ["a returning voter", "b", returning, {}, true],
    ["the witness", "w", pair, {}, false],
    ["a suspended voter", "b", degraded, {}, false],
    ["the sole voter", "a", degraded, {}, false],
    ["the sole voter during a return", "a", returning, {}, false],
    ["a voter whose peer is leaving", "b", pair, { a: "leaving" }, false],
    ["a voter whose peer is unresponsive", "b", pair, { a: "silent" }, false],
  ])("waits for another voter to take over only if one can: %s", (_, self, configuration, conditions, waits) => {
    const unreachable = Object.keys(conditions).filter((store) => conditions[store] === "silent");
    const input = { self: storeOf(self), configuration, conditionOf: createConditionLookup(conditions) };
    expect(awaitsHandover(input, unreachable.map(storeOf))).toBe(waits);
  });
});
