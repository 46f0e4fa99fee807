import type {
  AcceptorStore,
  FreeSpace,
  Indexer,
  Register,
  StoreBatch,
  StoreHead,
  StorePage,
  StoreSnapshot,
} from "@quorate/replica";
import { compareKeys, MemoryIndexRecords } from "@quorate/replica/internal";
import type { Faults } from "../plan.ts";
import type { Stream } from "../random.ts";
import { bytesOf, textOf } from "../text.ts";
import type { Owner, VirtualTime } from "./virtual-time.ts";

/** The durable content of a disk. */
export interface Image {
  readonly registers: Map<string, Register>;
  readonly meta: Map<string, Uint8Array>;
  readonly index: MemoryIndexRecords;
  /** The indexer of the last process that wrote to the disk, for the invariants. */
  indexer?: Indexer | undefined;
  sequence: number;
  counter: number;
  registersTotal: number;
  level: number;
}

/** A register before and after a batch. */
export type Write = readonly [key: string, before: Register | undefined, after: Register | undefined];

export interface DurableBatch {
  readonly writes: readonly Write[];
  readonly meta: StoreBatch["meta"];
}

/** The ways in which a disk becomes unusable, so that its member must be replaced. */
export type Loss = "wiped" | "older" | "torn" | "corrupt" | "misdirected";

/** The disk of a node, which outlives its processes. In a crash, an unsynced batch is lost or kept atomically. */
export class Disk {
  readonly node: string;
  image: Image = emptyImage();
  /** An earlier state for a rollback, which is an unsupported operation. */
  snapshot: Image | undefined;
  loss: Loss | undefined;
  /** Registers that fail their integrity check (R19). */
  readonly badKeys: Set<string> = new Set();
  /** The writes that are not durable yet, in order. */
  readonly pending: (StoreBatch | "erase")[] = [];
  /** When the last pending write becomes durable. Writes complete in order. */
  busyUntilMs = 0;
  /** The free space that the store reports. */
  room: FreeSpace = "ample";
  /** While set, every sync takes this long. */
  slowSyncMs?: number;
  /** The indexer of the running process. */
  indexer?: Indexer | undefined;
  readonly #onDurable: (disk: Disk, batch: DurableBatch) => void;

  constructor(node: string, onDurable: (disk: Disk, batch: DurableBatch) => void) {
    this.node = node;
    this.#onDurable = onDurable;
  }

  /** Makes a batch durable. */
  apply({ registers, meta, index, counter, registersTotal, level }: StoreBatch): number {
    const { image } = this;
    const writes = registers.map(([key, after]): Write => [key, image.registers.get(key), after]);
    for (const [key, register] of registers) {
      if (register === undefined) image.registers.delete(key);
      else image.registers.set(key, register);
    }
    for (const [name, value] of meta) {
      if (value === undefined) image.meta.delete(name);
      else image.meta.set(name, value);
    }
    image.index.apply(index);
    image.indexer = this.indexer;
    image.counter = counter;
    image.registersTotal = registersTotal;
    image.level = level ?? image.level;
    image.sequence++;
    this.#onDurable(this, { writes, meta });
    return image.sequence;
  }

  /** Stores a register that predates the run. Its writer kept no index, so the next process rebuilds it (R46). */
  preload(key: string, register: Register): void {
    const { image } = this;
    image.registers.set(key, register);
    image.registersTotal = image.registers.size;
    // A process that maintains the index ends this record with a line break.
    const starts = image.meta.get("opening");
    if (starts !== undefined) image.meta.set("opening", bytesOf(textOf(starts).trimEnd()));
    image.sequence++;
  }

  /** Replaces the content with an empty image. References to the old image stay valid. */
  wipe(): void {
    this.image = emptyImage();
    this.snapshot = undefined;
    this.badKeys.clear();
  }

  /** Syncs the oldest pending write or erasure, which makes it durable. */
  settle(): number {
    const first = this.pending.shift();
    if (first === "erase") this.wipe();
    return first === undefined || first === "erase" ? 0 : this.apply(first);
  }

  /** Simulates a crash: only a prefix of the pending writes becomes durable. Returns true if all of them did. */
  crash(stream: Stream): boolean {
    const kept = stream.below(this.pending.length + 1);
    for (let step = 0; step < kept; step++) this.settle();
    const isKept = this.pending.length === 0;
    this.pending.length = 0;
    this.busyUntilMs = 0;
    return isKept;
  }
}

/** Copies an image for a later rollback. Registers and bytes are immutable, so they are shared. */
export function copyImage({ registers, meta, index, ...rest }: Image): Image {
  return { ...rest, registers: new Map(registers), meta: new Map(meta), index: index.clone() };
}

function emptyImage(): Image {
  return {
    registers: new Map(),
    meta: new Map(),
    index: new MemoryIndexRecords(),
    sequence: 0,
    counter: 0,
    registersTotal: 0,
    level: 1,
  };
}

/** The result of I/O that a crashed process starts while finishing its task: it never completes. */
function pendingForever(): Promise<never> {
  return new Promise(() => {});
}

export interface DiskStoreOptions {
  readonly disk: Disk;
  readonly time: VirtualTime;
  readonly owner: Owner;
  readonly stream: Stream;
  readonly syncMs: number;
  /** Returns the current fault probabilities, which change when fault injection stops. */
  readonly faults: () => Pick<Faults, "writeDeath" | "slowSync" | "eio" | "fullDisk">;
  readonly onFault: (kind: string) => void;
  /** Kills the process immediately. */
  readonly die: (why: string) => void;
}

/** A process's view of its disk. After the first error, every call rejects. */
export class DiskStore implements AcceptorStore {
  readonly #options: DiskStoreOptions;
  #error: Error | undefined;

  constructor(options: DiskStoreOptions) {
    this.#options = options;
  }

  async listIndex(
    ...range: Parameters<MemoryIndexRecords["listIndex"]>
  ): ReturnType<NonNullable<AcceptorStore["listIndex"]>> {
    return this.#readIndex().listIndex(...range);
  }

  async getIndex(keys: readonly string[]): ReturnType<NonNullable<AcceptorStore["getIndex"]>> {
    return this.#readIndex().getIndex(keys);
  }

  #readIndex(): MemoryIndexRecords {
    this.#beginRead();
    return this.#options.disk.image.index;
  }

  async open(): Promise<StoreHead> {
    const { disk } = this.#options;
    this.#options.time.stir();
    if (disk.loss === "torn") throw this.#markFailed("the sequence of batches has a gap");
    if (disk.loss === "corrupt" && disk.badKeys.size === 0) throw this.#markFailed("a table fails its check");
    const { sequence, registersTotal, counter, meta, level } = disk.image;
    return { sequence, registers: registersTotal, counter, meta: new Map(meta), level };
  }

  async get(keys: readonly string[]): Promise<readonly (Register | undefined)[]> {
    const { disk } = this.#options;
    this.#beginRead();
    const bad = keys.find((key) => disk.badKeys.has(key));
    if (bad !== undefined) throw this.#markFailed(`the record of ${JSON.stringify(bad)} is of another key or damaged`);
    return keys.map((key) => disk.image.registers.get(key));
  }

  async list(
    after: string | undefined,
    entriesMax: number,
    bytesMax: number = Number.POSITIVE_INFINITY,
  ): Promise<StorePage> {
    return this.#listPage(this.#options.disk.image.registers, after, entriesMax, bytesMax);
  }

  room(): FreeSpace {
    return this.#options.disk.room;
  }

  snapshot(): StoreSnapshot {
    const registers = new Map(this.#options.disk.image.registers);
    return {
      list: async (after, entriesMax, bytesMax) => this.#listPage(registers, after, entriesMax, bytesMax),
      close: () => Promise.resolve(),
    };
  }

  #listPage(
    registers: ReadonlyMap<string, Register>,
    after: string | undefined,
    entriesMax: number,
    bytesMax: number,
  ): StorePage {
    const { disk } = this.#options;
    this.#beginRead();
    if (disk.badKeys.size > 0) throw this.#markFailed("a record of the listing is damaged");
    const keys = [...registers.keys()].toSorted(compareKeys);
    const above = after === undefined ? keys : keys.filter((key) => compareKeys(key, after) > 0);
    let bytes = 0;
    const entries = above
      .slice(0, entriesMax)
      .map((key) => [key, registers.get(key) as Register] as const)
      .filter(([key, { value }], index) => (bytes += key.length + (value?.length ?? 0)) <= bytesMax || index === 0);
    return { entries, last: entries.length === above.length };
  }

  write(batch: StoreBatch): Promise<number> {
    const { owner, stream, syncMs, faults, onFault } = this.#options;
    if (this.#error !== undefined) return Promise.reject(this.#error);
    if (!owner.alive) return pendingForever();
    const { slowSync, eio, fullDisk } = faults();
    if (stream.chance(fullDisk)) return this.#failWrite("full-disk", "no space left on the device", undefined);
    if (stream.chance(eio)) return this.#failWrite("eio", "input/output error", batch);
    const isSlow = stream.chance(slowSync);
    if (isSlow) onFault("slow-sync");
    return this.#syncAfter(batch, isSlow ? stream.between(20, 400) : stream.between(Math.min(1, syncMs), syncMs));
  }

  async probe(): Promise<void> {
    const { disk, time, owner } = this.#options;
    if (disk.slowSyncMs !== undefined)
      await new Promise<void>((resolve) => time.after(this.#scheduleSync(0), resolve, owner));
  }

  async erase(): Promise<void> {
    const { owner, stream, syncMs } = this.#options;
    if (this.#error !== undefined) throw this.#error;
    if (!owner.alive) return pendingForever();
    await this.#syncAfter("erase", stream.between(0, syncMs));
  }

  /** Makes a write durable after a delay. The process may die before that, or immediately after. */
  #syncAfter(what: StoreBatch | "erase", delayMs: number): Promise<number> {
    const { disk, time, owner, stream, faults, onFault, die } = this.#options;
    const death = stream.chance(faults().writeDeath) ? stream.pick(["before-sync", "after-sync"] as const) : undefined;
    disk.pending.push(what);
    if (death === "before-sync") {
      onFault("death-before-sync");
      time.after(stream.between(0, delayMs), () => die("before its batch was durable"));
    }
    return new Promise((resolve) => {
      const settle = () => {
        const sequence = disk.settle();
        if (death !== "after-sync") return resolve(sequence);
        onFault("death-after-sync");
        die("after its batch was durable, before any answer");
      };
      time.after(this.#scheduleSync(delayMs), settle, owner);
    });
  }

  /** Returns the delay until a write that takes `delayMs` is durable, after all earlier writes. */
  #scheduleSync(delayMs: number): number {
    const { disk, time } = this.#options;
    disk.busyUntilMs = Math.max(disk.busyUntilMs, time.nowMs + (disk.slowSyncMs ?? delayMs));
    return disk.busyUntilMs - time.nowMs;
  }

  close(): Promise<void> {
    this.#options.time.stir();
    return Promise.resolve();
  }

  /** The batch may have reached the disk despite the error. */
  #failWrite(kind: string, detail: string, batch: StoreBatch | undefined): Promise<never> {
    const { disk, time, owner, onFault } = this.#options;
    onFault(kind);
    if (batch !== undefined) disk.pending.push(batch);
    const error = this.#markFailed(detail);
    return new Promise((_, reject) => {
      time.after(0, () => reject(error), owner);
    });
  }

  /** Throws if the store has failed, or if an I/O error is injected into this read. */
  #beginRead(): void {
    const { time, stream, faults, onFault } = this.#options;
    if (this.#error !== undefined) throw this.#error;
    time.stir();
    if (!stream.chance(faults().eio)) return;
    onFault("eio");
    throw this.#markFailed("input/output error");
  }

  #markFailed(detail: string): Error {
    this.#error ??= new Error(`${this.#options.disk.node}: ${detail}`);
    return this.#error;
  }
}
