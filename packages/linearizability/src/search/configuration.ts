/** One linearized operation, in a linked list that holds the order so far in reverse. */
export interface Path<State> {
  readonly kind: "required" | "optional";
  readonly number: number;
  /** The object's state after this operation. */
  readonly state: State;
  readonly before: Path<State> | undefined;
}

/**
 * A partial linearization, at the point where the search must place the next completed (required) operation. It
 * includes every operation that returned earlier.
 */
export interface Configuration<State> {
  readonly state: State;
  /** The numbers of the completed operations that were linearized ahead of their return, in ascending order. */
  readonly ahead: readonly number[];
  /** The numbers of the operations with an unknown outcome that were linearized, in ascending order. */
  readonly spent: readonly number[];
  readonly path: Path<State> | undefined;
}

/** Returns the configuration after linearizing one more completed (required) operation. */
export function linearizeRequired<State>(
  from: Configuration<State>,
  number: number,
  state: State,
): Configuration<State> {
  const path = { kind: "required", number, state, before: from.path } as const;
  return { state, ahead: insertSorted(from.ahead, number), spent: from.spent, path };
}

/** Returns the configuration after linearizing the given read-only required operations, in order. */
export function linearizeReadOnly<State>(from: Configuration<State>, numbers: readonly number[]): Configuration<State> {
  const [only] = numbers;
  if (only === undefined) return from;
  if (numbers.length === 1) return linearizeRequired(from, only, from.state);
  let { path } = from;
  for (const number of numbers) path = { kind: "required", number, state: from.state, before: path };
  const ahead = [...from.ahead, ...numbers].toSorted((a, b) => a - b);
  return { state: from.state, ahead, spent: from.spent, path };
}

/** Returns the configuration after linearizing one more optional operation, whose outcome is unknown. */
export function linearizeOptional<State>(
  from: Configuration<State>,
  number: number,
  state: State,
): Configuration<State> {
  const path = { kind: "optional", number, state, before: from.path } as const;
  return { state, ahead: from.ahead, spent: insertSorted(from.spent, number), path };
}

/** Advances a configuration past the returns of the next `count` operations, which must already be linearized. */
export function advanceDecisions<State>(from: Configuration<State>, count: number): Configuration<State> {
  return { state: from.state, ahead: from.ahead.slice(count), spent: from.spent, path: from.path };
}

/** Whether a sorted array contains a number. */
export function contains(numbers: readonly number[], number: number): boolean {
  let low = 0;
  let high = numbers.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if ((numbers[middle] ?? number) < number) low = middle + 1;
    else high = middle;
  }
  return numbers[low] === number;
}

/**
 * The partial linearizations visited at one point of the search. Of two with the same state and the same completed
 * operations, one subsumes the other if it used a subset of the other's operations of unknown outcome.
 */
export class Visited {
  readonly #spent = new Map<string, (readonly number[])[]>();
  readonly #charge: (work: number) => void;

  /** `charge` receives the number of elements examined. */
  constructor(charge: (work: number) => void) {
    this.#charge = charge;
  }

  /** Records a configuration. Returns false if an earlier one subsumes it. */
  add(stateKey: string | number, { ahead, spent }: Configuration<unknown>): boolean {
    const key = `${typeof stateKey === "number" ? stateKey : JSON.stringify(stateKey)}|${ahead.join()}`;
    const others = this.#spent.get(key);
    this.#charge(ahead.length + (others?.length ?? 0) * (1 + spent.length));
    if (others === undefined) {
      this.#spent.set(key, [spent]);
      return true;
    }
    if (others.some((other) => isSubset(other, spent))) return false;
    others.push(spent);
    return true;
  }
}

function insertSorted(numbers: readonly number[], number: number): readonly number[] {
  const last = numbers.at(-1);
  if (last === undefined || last < number) return [...numbers, number];
  const at = numbers.findIndex((other) => other > number);
  return numbers.toSpliced(at, 0, number);
}

function isSubset(some: readonly number[], all: readonly number[]): boolean {
  if (some.length > all.length) return false;
  let at = 0;
  for (const number of some) {
    while (at < all.length && (all[at] ?? 0) < number) at++;
    if (all[at] !== number) return false;
    at++;
  }
  return true;
}
