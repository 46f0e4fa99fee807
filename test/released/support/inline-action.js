// An XState machine with an inline action, as written for release 0.2.0. It prints the state after one event.
import { open } from "@quorate/node";
import { fromXState } from "@quorate/xstate";
import { createMachine } from "xstate";

const door = fromXState(
  createMachine({
    id: "door",
    initial: "closed",
    states: { closed: { on: { OPEN: { target: "open", actions: () => console.log("creak") } } }, open: {} },
  }),
);
const node = await open({ name: "a", dir: "data", listen: "http://127.0.0.1:0", machines: [door] });
await node.machine(door, "front").execute("send", { type: "OPEN" });
console.log((await node.machine(door, "front").get()).state.value);
await node.close();
