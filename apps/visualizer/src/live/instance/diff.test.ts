import { expect, it } from "vitest";
import { diffStates } from "./diff.ts";

it.each<[unknown, unknown, unknown[]]>([
  [{ a: 1, b: [2] }, { b: [2], a: 1 }, []],
  [0, null, [["", 0, null]]],
  [{ a: { b: [1] } }, { a: { b: [1, 2] } }, [["a.b[1]", undefined, 2]]],
  [{ a: [] }, { a: {} }, [["a", [], {}]]],
  [{ "a.b": null }, {}, [['["a.b"]', null, undefined]]],
  [{}, { constructor: 1 }, [["constructor", undefined, 1]]],
])("the changes from %j to %j are %j", (old, next, changes) => {
  expect(diffStates(old, next).map(({ path, before, after }) => [path, before, after])).toEqual(changes);
});
