const mebibyte = 1024 * 1024;
/** From here on there is room for everything at once, and large values have the shares that they always had. */
export const plentyBytes: number = 1024 * mebibyte;

/** What a node is in any case: its code, what it loaded, and what the libraries below it keep. */
const programBytes = 48 * mebibyte;
/** Two processes for the code of machines, one of them a spare, while they hold little. */
const machinesBytes = 80 * mebibyte;

/** Tens of millions of small registers. */
const packedBytesMax = 8 * 1024 * mebibyte;

/**
 * How often a large value is there while it is written: in pieces, as a message, as it is stored, as a record, in the
 * store's batch, which grows by doubling, in its table, and as it is sent to two others.
 */
const copiesWritten = 8;
/** The same for an answer: as it was read, as a record, as a message, and in the connection. */
const copiesRead = 4;

/** How a node divides its memory, in bytes. Below a gibibyte the parts and the reserve add up to no more than there is. */
export interface Budget {
  /** For what the system counts beside, such as the buffers of connections. */
  readonly reserve: number;
  readonly program: number;
  readonly machines: number;
  /** One half of the young generation of the heap, which takes three. */
  readonly young: number;
  /** Small operations under way. */
  readonly operations: number;
  readonly cachedRegisters: number;
  /** More of them, packed. */
  readonly packedRegisters: number;
  readonly cachedPromises: number;
  /** The store holds this twice. */
  readonly writeBuffer: number;
  /** Questions that wait for the disk, most of them from other nodes. */
  readonly waiting: number;
  /** What nobody uses any more and V8 has not given back. */
  readonly unused: number;
  /** Large values on their way in, and as much on their way out, each counted once. */
  readonly values: number;
}

export function budgetOf(memory: number, hasMachines: boolean): Budget {
  const share = (part: number, bytesMax: number): number => shareOf(memory, part, bytesMax);
  const parts = {
    reserve: share(1 / 10, Number.POSITIVE_INFINITY),
    program: programBytes,
    machines: hasMachines ? machinesBytes : 0,
    young: mebibyte * Math.min(64, 2 ** Math.floor(Math.log2(Math.max(32, memory / mebibyte) / 32))),
    operations: share(1 / 16, 64 * mebibyte),
    cachedRegisters: share(1 / 20, 48 * mebibyte),
    packedRegisters: Math.min(packedBytesMax, Math.max(0, Math.floor((memory - plentyBytes) / 8))),
    cachedPromises: share(1 / 32, 32 * mebibyte),
    writeBuffer: share(1 / 32, 32 * mebibyte),
    waiting: share(1 / 16, 64 * mebibyte),
    unused: share(1 / 16, 64 * mebibyte),
  };
  const most = share(1 / 16, 256 * mebibyte);
  const left = memory - bytesIn({ ...parts, values: 0 });
  const values = memory >= plentyBytes ? most : Math.min(most, left / (copiesWritten + copiesRead));
  return { ...parts, values: Math.max(mebibyte, Math.floor(values)) };
}

/** What all parts take when each is full. */
export function bytesIn({ young, writeBuffer, values, ...others }: Budget): number {
  const once = Object.values(others).reduce((sum, bytes) => sum + bytes, 0);
  return once + 3 * young + 2 * writeBuffer + (copiesWritten + copiesRead) * values;
}

/** The least memory in which a node can take values of this length, one at a time. */
export function leastMemory(valueBytesMax: number, hasMachines: boolean): number {
  const lacks = (memory: number): boolean => {
    const budget = budgetOf(memory, hasMachines);
    return bytesIn({ ...budget, values: Math.max(budget.values, valueBytesMax) }) > memory;
  };
  let memory = 32 * mebibyte;
  while (memory < plentyBytes && lacks(memory)) memory += 32 * mebibyte;
  return memory;
}

/** A share of the memory for something that needs no more than `bytesMax` even where there is plenty. */
function shareOf(memory: number, share: number, bytesMax: number): number {
  return Math.max(mebibyte, Math.min(bytesMax, Math.floor(memory * share)));
}
