/** The measured heap use of a request until its response, and what each register that it names adds. */
const requestBytes = 6 * 1024;
const registerBytes = 2 * 1024;
/** A name is copied into the register's key, into maps and into the frames for peers. */
const bytesPerCharacter = 8;
/** A value is in the received message, the change, the register and a frame at the same time. */
const copiesPerValue = 4;

/** The fields by which requests name registers. */
type NameField = "key" | "id" | "keys" | "machine" | "execute" | "txn" | "compare" | "success" | "failure";
type Names = Partial<Record<NameField, unknown>>;

/**
 * Estimates the memory that a request needs while it runs, from the registers that it names and the size of
 * the values that no other budget counts. The input has not been validated.
 */
export function estimateRequestMemory(input: unknown, valueBytes: number): number {
  return requestBytes + bytesOfNames(input) + copiesPerValue * valueBytes;
}

/** Whether a request, or a step of its transaction, names a state machine. */
export function namesMachine(input: unknown): boolean {
  if (typeof input !== "object" || input === null) return false;
  if (Array.isArray(input)) return input.some(namesMachine);
  const names: Names = input;
  if (typeof names.key === "string") return false;
  return (
    typeof names.machine === "string" || [names.execute, names.txn, names.success, names.failure].some(namesMachine)
  );
}

function bytesOfNames(input: unknown): number {
  if (typeof input === "string") return registerBytes + bytesPerCharacter * input.length;
  if (typeof input !== "object" || input === null) return 0;
  if (Array.isArray(input))
    return input.reduce((sum: number, each) => sum + Math.max(registerBytes, bytesOfNames(each)), 0);
  const names: Names = input;
  if (typeof names.key === "string" && names.key !== "") return bytesOfNames(names.key);
  if (typeof names.id === "string") return bytesOfNames(names.id);
  // Only one branch of a transaction runs, and it usually writes the keys that it compares.
  return Math.max(...[names.keys, names.txn, names.compare, names.success, names.failure].map(bytesOfNames));
}
