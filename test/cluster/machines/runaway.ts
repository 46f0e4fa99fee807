import { defineMachine, reject } from "@quorate/machine";

const transitions = {
  add: { apply: (count: number) => ({ state: count + 1, output: count + 1 }) },
  refuse: { apply: (count: number) => reject("FULL", { count }, "no seat is left") },
  loop: misbehavingTransition(() => {
    for (;;);
  }),
  arrays: misbehavingTransition(() => {
    const all: number[][] = [];
    for (;;) all.push(Array.from({ length: 10_000 }, (_, index) => index));
  }),
  buffers: misbehavingTransition(() => {
    const all: Buffer[] = [];
    for (;;) all.push(Buffer.alloc(1024 * 1024, 1));
  }),
  promises: misbehavingTransition(() => {
    void (async () => {
      for (;;) await Promise.resolve();
    })();
  }),
  exit: misbehavingTransition(() => process.exit(0)),
  kill: misbehavingTransition(() => process.kill(process.pid, "SIGKILL")),
  timer: misbehavingTransition(() => {
    setTimeout(() => {
      throw new Error("too late");
    }, 1);
  }),
  mistake: misbehavingTransition(() => (undefined as unknown as { length: number }).length),
  schemaLoops: {
    input: misbehavingSchema(() => {
      for (;;);
    }),
    apply: (count: number) => ({ state: count }),
  },
  schemaBlocks: {
    input: misbehavingSchema(() => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0)),
    apply: (count: number) => ({ state: count }),
  },
};

/** A counter machine with transitions that misbehave in the ways that their names describe. */
export default defineMachine({ name: "runaway", initial: 0, transitions });

function misbehavingTransition(act: () => unknown) {
  return {
    apply: (count: number) => {
      act();
      return { state: count + 1_000 };
    },
  };
}

function misbehavingSchema(act: () => unknown) {
  const validate = (value: unknown) => {
    act();
    return { value };
  };
  return { "~standard": { version: 1, vendor: "test", validate } } as const;
}
