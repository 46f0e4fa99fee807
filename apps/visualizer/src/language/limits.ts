/** Resource limits of a thread. A program that exceeds one fails with a message instead of freezing the page. */
export const limits = {
  /** The maximum work between two statement boundaries: instructions, plus elements processed by built-in functions. */
  instructionsPerStep: 1_000_000,
  /** The maximum number of compiled instructions in a program. */
  instructions: 200_000,
  /** The maximum call stack depth. */
  frames: 200,
  /** The maximum length of an array. */
  arrayLength: 10_000,
  /** The maximum length of a string. */
  textLength: 100_000,
  /** The maximum number of values that one thread retains. */
  threadSize: 50_000,
  /** The number of values allocated between two measurements of a thread's size. */
  allocationsPerSizeCheck: 50_000,
  /** The maximum nesting depth of a value that is copied, compared or converted to text. */
  valueDepth: 200,
} as const;
