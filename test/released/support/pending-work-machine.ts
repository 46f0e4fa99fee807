import { defineMachine, reject } from "@quorate/machine";

const any = {
  "~standard": { version: 1, vendor: "test", validate: (value: unknown) => ({ value: value as string }) },
} as const;

/** An instance with this many effects cannot start another, so a message to it stays in its sender's outbox. */
const effectsMax = 100;

function fillEffectSlots<Effect>(effect: Effect): Record<string, Effect> {
  return Object.fromEntries(Array.from({ length: effectsMax }, (_, index) => [`slot${index}`, effect]));
}

/** A machine with messages, an effect and failures that stay pending until the test releases them. */
export default defineMachine({
  name: "desk",
  initial: { received: [] as string[] },
  transitions: {
    fill: { apply: (state) => ({ state, effects: fillEffectSlots({ type: "idle" }) }) },
    empty: { apply: (state) => ({ state, effects: fillEffectSlots(null) }) },
    take: {
      input: any,
      apply: ({ received }, item) => ({
        state: { received: [...received, item] },
        effects: { last: { type: "idle" } },
      }),
    },
    refuse: { apply: () => reject("CLOSED") },
    start: {
      apply: (state) => ({
        state,
        send: [
          { machine: "desk", id: "full", transition: "take", input: "first" },
          { machine: "desk", id: "full", transition: "take", input: "second" },
          { machine: "desk", id: "closed", transition: "refuse" },
        ],
        effects: { mail: { type: "mail", input: { to: "a@example.org" }, onDone: "take" } },
      }),
    },
  },
});
