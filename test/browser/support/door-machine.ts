import { fromXState } from "@quorate/xstate";
import { createMachine } from "xstate";

const states = { closed: { on: { OPEN: "open" } }, open: { after: { 3_600_000: "closed" } } };

export const door: unknown = fromXState(createMachine({ id: "door", initial: "closed", states }), { history: true });
