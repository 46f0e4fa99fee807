import { defineMachine } from "@quorate/machine";
import { z } from "zod";

/** A machine whose transitions leave something behind, or answer what nobody could take. */
const untidy: ReturnType<typeof define> = define();

export default untidy;

function define() {
  const transitions = {
    add: { apply: (count: number) => ({ state: count + 1, output: count + 1 }) },
    /** Takes even numbers, makes texts to numbers, and never ends with 0. */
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
