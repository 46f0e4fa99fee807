import { EventEmitter } from "node:events";
import { type Unsent, sliceBytes } from "@quorate/services/internal";
import { expect, it } from "vitest";
import { trackWrites } from "./sliced-writes.ts";

function openStream(session: object) {
  const pending: (() => void)[] = [];
  const state = { slices: 0, isDone: false, isClosed: false };
  const write = (_: Buffer, done: () => void) => pending.push(done);
  const stream = Object.assign(new EventEmitter(), { session, writable: true, write });
  const unsent = { progress: () => state.slices++, close: () => (state.isClosed = true) };
  trackWrites(stream as never, unsent as unknown as Unsent);
  stream.write(Buffer.alloc(3 * sliceBytes), () => (state.isDone = true));
  return { stream, state, finishSlice: () => pending.shift()?.() };
}

it("R85: a written slice is progress for the calls that wait behind it, but not for one that it has overtaken", () => {
  const session = {};
  const [stalled, reading, behind] = [openStream(session), openStream(session), openStream(session)];
  for (let slice = 0; slice < 3; slice++) reading.finishSlice();
  stalled.stream.emit("close");
  expect([stalled, reading, behind].map(({ state }) => state)).toEqual([
    { slices: 0, isDone: false, isClosed: true },
    { slices: 3, isDone: true, isClosed: false },
    { slices: 1, isDone: false, isClosed: false },
  ]);
});
