// Three registers hold one item each. Lee swaps a and b, and Ross swaps b and c.
interface State {
  readonly thing: string;
  /** The general that has locked the register, or "" if it is unlocked. */
  readonly heldBy: string;
  /** The commit record: the item still to be written to the other register. */
  readonly owed: string;
}
const things: Record<string, string> = { a: "apple", b: "bread", c: "cheese" };

// Locks a register if it is unlocked, and returns its item.
async function hold(place: string, name: string): Promise<string | undefined> {
  const laid: State = { thing: things[place], heldBy: "", owed: "" };
  const take = (now: State = laid, who: string) => (now.heldBy === "" ? { ...now, heldBy: who } : now);
  const state = await execute(place, take, name);
  return state !== "unknown" && state.heldBy === name ? state.thing : undefined;
}

async function lay(place: string, thing: string, owed: string): Promise<void> {
  const put = (): State => ({ thing, heldBy: "", owed });
  await execute(place, put, thing);
}

async function swap(name: string, first: string, second: string): Promise<boolean> {
  const one = await hold(first, name);
  if (one === undefined) return false;
  const two = await hold(second, name);
  if (two === undefined) {
    await lay(first, one, "");
    return false;
  }
  // This write commits the swap: it stores the new item and the commit record.
  await lay(first, two, one);
  await lay(second, one, "");
  return true;
}

async function general(name: string): Promise<string> {
  const [first, second] = name === "Lee" ? ["a", "b"] : ["b", "c"];
  let isDone = await swap(name, first, second);
  while (!isDone) {
    isDone = await swap(name, first, second);
  }
  return "swapped";
}
