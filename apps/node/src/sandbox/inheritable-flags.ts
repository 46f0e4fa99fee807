/** Heap sizes, profilers, the inspector port, and a program that would run in place of the child's. */
const uninherited =
  /^(--((max|initial)[-_](semi|old|heap)[-_]|inspect|debug-port|no-allocation-site|heap-growing|retain-maps|cpu-prof|heap-prof|eval|print|input-type)|-(e|p|pe)$)/;

/** Selects the flags of Node.js that a machine process inherits from the node. */
export function inheritableFlags(execArgv: readonly string[]): string[] {
  let isInherited = true;
  return execArgv.filter((argument) => {
    // A value may be a separate argument. Without its flag, Node.js would take it for the program.
    if (argument.startsWith("-")) isInherited = !uninherited.test(argument);
    return isInherited;
  });
}
