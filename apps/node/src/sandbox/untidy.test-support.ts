import { defineMachine } from "@quorate/machine";
import { z } from "zod";

/** A machine with misbehaving transitions: asynchronous errors, endless loops and oversized outputs. */
const untidy: ReturnType<typeof defineTestMachine> = defineTestMachine();

export default untidy;

function defineTestMachine() {
  const transitions = {
    add: { apply: (count: number) => ({ state: count + 1, output: count + 1 }) },
    /** Accepts even numbers and converts strings to numbers. Validating 0 loops forever. */
    take: {
      input: z.preprocess((input) => {
        while (input === 0);
        return Number(input);
      }, z.number().multipleOf(2)),
      apply: (count: number) => ({ state: count }),
    },
    once: { apply: (count: number) => ({ state: count + 1 }) },
    leave: {
      apply: (count: number, _: unknown, { id }: { readonly id: string }) => ({
        state: count,
        delete: true as const,
        send: [{ machine: "untidy", id: `after ${id}`, transition: "add" }],
      }),
    },
    promiseInside: { apply: () => ({ state: Promise.reject(new Error("nobody waits for it")) as unknown as number }) },
    throwsLater: {
      apply: (count: number) => {
        queueMicrotask(() => {
          throw new Error("too late");
        });
        return { state: count + 1, output: "done" };
      },
    },
    loop: {
      apply: () => {
        for (;;);
      },
    },
    hugeOutput: { apply: (count: number) => ({ state: count, output: "x".repeat(17 * 1024 * 1024) }) },
  };
  return defineMachine({ name: "untidy", initial: 0, transitions });
}
