// Estimates the memory that a request needs while it runs. Pure.

/** A request whose values total more than this runs in a lane for large ones, where it delays no small request. */
export const smallBytes: number = 16 * 1024;

/** The fraction by which the requests of the lane `control` may exceed a limit that they share with others. */
export const reserveShare: number = 1 / 8;

/** The size limit of a page of a list. A single larger entry is returned alone. */
export const pageBytesMax: number = 1024 * 1024;

/** The measured heap use of a request until its response, and what each register that it names adds. */
export const requestBytes: number = 6 * 1024;
const registerBytes = 2 * 1024;
export const elementBytes = 256;
/** A name is copied into the register's key, into maps and into the frames for peers. */
const bytesPerCharacter = 8;
/** An entry of a page, apart from its value. */
const entryBytes = 100;

/** Copies of a value during a read: the stored bytes, the record, the message and the socket buffer. */
export const copiesPerRead = 4;

/** What the memory of a request depends on. It is derived from input that has not been validated. */
export interface Cost {
  /** The registers whose stored values it loads. */
  readonly registers: readonly string[];
  /** The total size of the values in the request. */
  readonly valueBytes: number;
  /** The most registers that it reads besides, as a list does. Their values total at most a page. */
  readonly entries: number;
  readonly isWrite: boolean;
  /** The number of elements in its lists, each of which is decoded into objects. */
  readonly elements: number;
}

const none: readonly string[] = [];

/** The cost of a request that carries no values, and loads none that can be large. */
export const leastCost: Cost = costOfWrite(none);

/** The cost of such a request with the elements of its lists. A few bytes of a message can decode to an object. */
export function costOfInput(input: unknown): Cost {
  const elements = Object.values(input ?? {}).reduce<number>(
    (sum, field) => sum + (Array.isArray(field) ? field.length : 0),
    0,
  );
  return elements === 0 ? leastCost : costOfWrite(none, 0, elements);
}

export function costOfRead(registers: readonly string[], entries = 0): Cost {
  return { registers, valueBytes: 0, entries, isWrite: false, elements: 0 };
}

export function costOfWrite(registers: readonly string[], valueBytes = 0, elements = 0): Cost {
  return { registers, valueBytes, entries: 0, isWrite: true, elements };
}

/** The cost of writing the registers of a page, whose names are not known yet. */
export function costOfPageWrite(entries: number): Cost {
  return { ...costOfRead(none, entries), isWrite: true };
}

/** The memory of a request apart from any values. */
export function overheadOf({ registers, elements }: Cost): number {
  const fixedBytes = requestBytes + elements * elementBytes;
  return registers.reduce((sum, { length }) => sum + registerBytes + bytesPerCharacter * length, fixedBytes);
}

/** The size of the page that a request reads from a store whose largest value has this size. */
export function pageBytesOf({ entries, isWrite }: Cost, largestBytes: number): number {
  // The result counts once for each copy of a read.
  const bytesPerEntry = isWrite ? registerBytes / copiesPerRead : entryBytes;
  return entries * bytesPerEntry + Math.min(pageBytesMax, entries * largestBytes);
}

/**
 * Copies of a value during a write: the payload, the record, the store's batch and its memtable, and for each peer a
 * frame and its message.
 */
export function copiesPerWrite(members: number): number {
  return 4 + 2 * Math.max(2, members - 1);
}

/**
 * The most that the values in a transaction may total. They travel and are stored as one record, and every voter may
 * run such a transaction at once, so they take six times the memory of values that are read. The largest value fits
 * beside some small ones.
 */
export function txnBytesMaxOf(requestValuesBytes: number, valueBytesMax: number): number {
  return Math.floor(Math.max(requestValuesBytes / 6, valueBytesMax + 16 * smallBytes));
}
