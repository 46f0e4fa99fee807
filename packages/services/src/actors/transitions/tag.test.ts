import { describe, expect, it } from "vitest";
import { instanceFilter } from "../watches/watch-instances.ts";
import { alarmsInOrder } from "./due-alarm.ts";
import { deletionWrite, parseTag } from "./tag.ts";

describe("R26: malformed instance metadata in the store", () => {
  const payload = Buffer.from("[]");

  it.each([
    '{"outbox":null}',
    '{"outbox":5,"effects":null}',
    '{"outbox":[null,{}],"effects":[1,{"id":"x"}]}',
    '{"effects":{"length":1}}',
    '{"alarms":{"a":null}}',
    '{"alarms":null,"version":null}',
    '"text"',
  ])("is treated as having no pending work: %s", (tag) => {
    expect(deletionWrite(parseTag(tag))).toEqual({ kind: "delete" });
    expect(alarmsInOrder(tag)).toEqual([]);
    expect(instanceFilter.isRepeat({ payload, tag }, { payload, tag: undefined })).toBe(false);
  });

  it("keeps its valid parts", () => {
    const alarms = { wake: { at: 1, transition: "t" } };
    expect(parseTag(JSON.stringify({ version: 2, alarms: { ...alarms, bad: 1 }, outbox: null }))).toEqual({
      version: 2,
      alarms,
    });
  });
});
