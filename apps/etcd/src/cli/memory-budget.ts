const mebibyte = 2 ** 20;
/** The memory that does not depend on the limit: code, idle heaps, a password hash and a checkpoint. */
const fixedMebibytes = { member: 208, standalone: 128 };
const minimumMebibytes = { member: 384, standalone: 256 };
/** The part of a member's fixed memory that its node also accounts for. */
const nodeFixedBytes = 80 * mebibyte;
/** The memory for each byte of the quota, including garbage. */
const dataOverhead = 1.5;

/** How a process divides its memory between the gateway and the node. */
export interface MemoryBudget {
  readonly totalBytes: number;
  readonly minimumBytes: number;
  /** The limit from which a member's node derives its own budgets. */
  readonly nodeBytes: number;
  readonly calls: number;
  /** Unanswered requests and unsent responses. */
  readonly bufferedBytes: number;
  /** Writes that wait for the log. */
  readonly queuedBytes: number;
  /** The largest quota that fits. */
  readonly capacityBytes: number;
}

/** Below the minimum, the parts keep the sizes that they have at the minimum. */
export function divideMemory(totalBytes: number, mode: "member" | "standalone"): MemoryBudget {
  const minimumBytes = minimumMebibytes[mode] * mebibyte;
  const available = Math.max(totalBytes, minimumBytes) - fixedMebibytes[mode] * mebibyte;
  const nodeShare = mode === "member" ? Math.floor(available / 4) : 0;
  const bufferedBytes = Math.min(512 * mebibyte, Math.floor(available / 8));
  const queuedBytes = Math.floor(bufferedBytes / 2);
  // A request exists as network chunks, as a message and as a command.
  const dataBytes = available - nodeShare - 3 * bufferedBytes;
  const capacityBytes = Math.floor(dataBytes / dataOverhead / mebibyte) * mebibyte;
  return {
    totalBytes,
    minimumBytes,
    nodeBytes: nodeFixedBytes + nodeShare,
    calls: Math.min(100_000, Math.floor(available / 32_768)),
    bufferedBytes,
    queuedBytes,
    capacityBytes,
  };
}

/** Describes why the process could run out of memory with this much data, if it could. */
export function findMemoryShortage(
  { totalBytes, minimumBytes, capacityBytes }: MemoryBudget,
  dataBytes: number,
): string | undefined {
  const [total, minimum, capacity, data] = [totalBytes, minimumBytes, capacityBytes, dataBytes].map(
    (bytes) => `${Math.ceil(bytes / mebibyte)} MiB`,
  );
  if (totalBytes < minimumBytes) return `the process has ${total} of memory but needs at least ${minimum}`;
  return dataBytes > capacityBytes ? `${total} of memory can hold ${capacity} of data, but not ${data}` : undefined;
}
