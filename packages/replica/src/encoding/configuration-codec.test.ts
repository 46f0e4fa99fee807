import {
  type Configuration,
  type ConfigurationId,
  abortJoint,
  enterJoint,
  failOver,
  initialConfiguration,
  leaveJoint,
} from "@quorate/membership";
import { describe, expect, it } from "vitest";
import { buildGrowthHistory, memberOf } from "../test-support/acceptor.test-support.ts";
import {
  decodeConfiguration,
  decodeHistoryEntry,
  encodeConfiguration,
  encodeHistoryEntry,
} from "./configuration-codec.ts";
import { decodeText, encodeText } from "./text.ts";

const { first, joint, last } = buildGrowthHistory([memberOf("a"), memberOf("b"), memberOf("c")]);

/** The same data with the properties of every object in the opposite order. */
function reverseProperties<Value>(value: Value): Value {
  if (Array.isArray(value)) return value.map((each: unknown) => reverseProperties(each)) as Value;
  if (typeof value !== "object" || value === null) return value;
  const entries = Object.entries(value).toReversed();
  return Object.fromEntries(entries.map(([name, part]) => [name, reverseProperties(part)])) as Value;
}

describe("the configuration codec", () => {
  it.each([first, joint, last])("round-trips $configuration.kind@$configuration.epoch", (link) => {
    expect(decodeConfiguration(encodeConfiguration(link.configuration))).toEqual(link.configuration);
    expect(decodeHistoryEntry(encodeHistoryEntry(link))).toEqual(link);
  });

  it("produces the same bytes for any property order, so that a duplicate accept is recognized", () => {
    const made: readonly Configuration[] = [first, joint, last].map(({ configuration }) => configuration);
    for (const configuration of made) {
      expect(encodeConfiguration(reverseProperties(configuration))).toEqual(encodeConfiguration(configuration));
    }
  });

  it("preserves member roles, and rejects an unknown role", () => {
    const [a, b, w] = [memberOf("a"), memberOf("b"), { ...memberOf("w"), role: "witness" as const }];
    const growing = enterJoint(initialConfiguration(a, "c1" as ConfigurationId), [a, b, w], "c2" as ConfigurationId);
    const degraded = failOver(leaveJoint(growing, "c3" as ConfigurationId), a.store, "c4" as ConfigurationId);
    const bytes = encodeConfiguration(degraded);
    expect(decodeConfiguration(bytes)).toEqual(degraded);
    expect(() => decodeConfiguration(encodeText(decodeText(bytes).replace("witness", "learner")))).toThrow("role");
  });

  it("preserves the records of changes, and rejects an unknown cause", () => {
    const shrinking = enterJoint(last.configuration, [memberOf("a")], "c4" as ConfigurationId, {
      id: "x",
      digest: "d",
    });
    const aborted = abortJoint(shrinking, "c5" as ConfigurationId, { cause: "UNSAFE", detail: "because" });
    const bytes = encodeConfiguration(reverseProperties(aborted));
    expect(bytes).toEqual(encodeConfiguration(aborted));
    expect(decodeConfiguration(bytes)).toEqual(aborted);
    expect(() => decodeConfiguration(encodeText(decodeText(bytes).replace("UNSAFE", "OTHER")))).toThrow("cause");
  });

  it("rejects a configuration without members", () => {
    const empty = { ...last.configuration, members: [] };
    expect(() => encodeConfiguration(empty)).toThrow("at least one member");
  });
});
