import { type Configuration, type Member, type NodeId, initialConfiguration } from "@quorate/membership";
import type { ProposerId, StoreId } from "@quorate/synod";
import { expect, it } from "vitest";
import { WallClocks } from "./wall-clocks.ts";

const member = (name: string): Member => ({ node: name as NodeId, store: name as StoreId, address: name });
const members = (...names: readonly string[]): Configuration => ({
  ...initialConfiguration(member("a"), "c" as Configuration["id"]),
  members: names.map(member),
});

function createClocks(start: number) {
  const state = { steady: 0, wall: start, members: members("a") };
  const clock = { now: () => state.steady, wall: () => state.wall, after: () => () => {}, defer: () => {} };
  const clocks = new WallClocks("a" as StoreId, clock, () => state.members);
  const receiveTime = (store: string, wallMs: number, agreedMs?: number) =>
    clocks.recordFrame(
      store as StoreId,
      `${store}1` as ProposerId,
      agreedMs === undefined ? { wallMs } : { wallMs, agreedMs },
    );
  return { state, clocks, receiveTime };
}

it("R74: the cluster time is the time that a majority of the members' clocks has reached", () => {
  const { state, clocks, receiveTime } = createClocks(1_000_000);
  expect(clocks.time()).toBe(1_000_000);
  state.members = members("a", "b", "c");
  expect(clocks.time()).toBeUndefined();
  receiveTime("b", 1_000_010);
  expect([clocks.time(), clocks.timeAtMost()]).toEqual([1_000_000, 1_000_010]);
  // One clock is an hour ahead, then an hour behind.
  receiveTime("c", 4_600_000);
  expect([clocks.time(), clocks.timeAtMost()]).toEqual([1_000_010, 1_000_010]);
  receiveTime("c", -2_600_000);
  expect(clocks.time()).toBe(1_000_000);
  // The local clock jumps, while the other clocks advance normally.
  state.steady += 500;
  state.wall = 9_000_000;
  expect(clocks.time()).toBe(1_000_510);
});

it("R74: a restarted node adopts the cluster time from a member that knows all clocks", () => {
  const knowing = createClocks(1_000_000);
  knowing.state.members = members("a", "b", "c");
  knowing.receiveTime("b", 1_600_000);
  expect(knowing.clocks.timeFieldsFor("b" as StoreId)).toEqual({ wallMs: 1_000_000 });
  knowing.receiveTime("c", 1_000_000);
  expect(knowing.clocks.timeFieldsFor("c" as StoreId)).toEqual({ wallMs: 1_000_000, agreedMs: 1_000_000 });
  // The member with the wrong clock restarts while the third member is down.
  const { state, clocks, receiveTime } = createClocks(1_600_000);
  state.members = members("a", "b", "c");
  receiveTime("b", 1_000_000, 1_000_000);
  state.steady += 700;
  expect([clocks.time(), clocks.timeAtMost()]).toEqual([1_000_700, 1_000_700]);
});

it("the cluster time ignores members that never report their time", () => {
  const { state, clocks } = createClocks(1_000_000);
  state.members = members("a", "b", "c");
  const receiveTime = () => {
    for (const store of ["b", "c"]) clocks.recordFrame(store as StoreId, `${store}1` as ProposerId, {});
  };
  receiveTime();
  state.steady += 4_000;
  receiveTime();
  expect(clocks.time()).toBeUndefined();
  state.steady += 2_000;
  expect(clocks.time()).toBe(1_000_000);
});

it("a node sends its wall-clock time to each member once a second, and immediately after that member restarts", () => {
  const { state, clocks } = createClocks(5);
  const timeSentTo = (store: string) => clocks.timeFieldsFor(store as StoreId).wallMs;
  const receiveFromProcess = (process: string) => clocks.recordFrame("b" as StoreId, process as ProposerId, {});
  receiveFromProcess("b1");
  expect([timeSentTo("b"), timeSentTo("b"), timeSentTo("c"), timeSentTo("")]).toEqual([5, undefined, 5, undefined]);
  receiveFromProcess("b1");
  expect(timeSentTo("b")).toBeUndefined();
  receiveFromProcess("b2");
  expect(timeSentTo("b")).toBe(5);
  state.steady = 1_000;
  expect(timeSentTo("b")).toBe(5);
});
