import { levelFields } from "@quorate/membership/internal";
import { assertCount } from "@quorate/primitives";
import type { Register } from "@quorate/synod";
// The main entry point exports its class as a CommonJS `default`, which Node.js and bundlers import differently.
import { BTreeEx } from "sorted-btree/extended/index.js";
import type {
  AcceptorStore,
  IndexRecord,
  MetaName,
  StoreBatch,
  StoreHead,
  StorePage,
  StoreSnapshot,
} from "../api/ports.ts";
import { compareKeys } from "../encoding/keys.ts";
import { MemoryIndexRecords } from "./index-records.ts";

/**
 * The simulated disk of an in-memory store. It outlives the stores opened on it, which lets tests simulate restarts.
 */
export interface MemoryDisk {
  /** Returns an independent disk with the same content. */
  clone(): MemoryDisk;
}

/** Creates an empty in-memory disk. */
export function createMemoryDisk(): MemoryDisk {
  return new Disk();
}

/**
 * Creates an in-memory {@link AcceptorStore}. Opening it takes over the disk: any store that was already open on it
 * rejects all further calls, as if its process had been killed.
 */
export function createMemoryStore(disk: MemoryDisk): AcceptorStore {
  if (!(disk instanceof Disk)) throw new TypeError("`disk` must be a value returned by createMemoryDisk()");
  return new MemoryStore(disk);
}

/** The approximate size of a register's ballots in a page. */
const ballotsBytes = 64;

/** The header of a blank disk. Headers are replaced, never modified, so disks can share them. */
const blankHeader = { sequence: 0, registersTotal: 0, counter: 0, level: 1, isUnfinished: false };

class Disk implements MemoryDisk {
  readonly registers: Map<string, Register> = new Map();
  readonly keys = new BTreeEx<string, undefined>(undefined, compareKeys);
  readonly meta: Map<MetaName, Uint8Array> = new Map();
  index = new MemoryIndexRecords();
  header: typeof blankHeader = blankHeader;
  owner: MemoryStore | undefined;

  clone(): MemoryDisk {
    const copy = new Disk();
    // Stored registers and bytes are never modified in place, so disks can share them.
    for (const [key, register] of this.registers) copy.set(key, register);
    for (const [name, value] of this.meta) copy.meta.set(name, value);
    copy.index = this.index.clone();
    copy.header = this.header;
    return copy;
  }

  erase(): void {
    for (const key of this.registers.keys()) this.set(key, undefined);
    this.meta.clear();
    this.index = new MemoryIndexRecords();
    this.header = blankHeader;
  }

  set(key: string, register: Register | undefined): void {
    if (register === undefined) {
      if (this.registers.delete(key)) this.keys.delete(key);
      return;
    }
    if (!this.registers.has(key)) this.keys.set(key, undefined);
    this.registers.set(key, register);
  }
}

class MemoryStore implements AcceptorStore {
  readonly #disk: Disk;
  #state: "new" | "open" | "closed" = "new";

  constructor(disk: Disk) {
    this.#disk = disk;
  }

  async open(): Promise<StoreHead> {
    if (this.#state !== "new")
      throw new Error("a store instance can be opened only once; create a new instance on the same disk");
    this.#state = "open";
    const disk = this.#disk;
    disk.owner = this;
    if (disk.header.isUnfinished) disk.erase();
    const meta = new Map([...disk.meta].map(([name, value]) => [name, value.slice()]));
    const { sequence, registersTotal, counter, level } = disk.header;
    return { sequence, registers: registersTotal, counter, meta, ...levelFields(level) };
  }

  async get(keys: readonly string[]): Promise<readonly (Register | undefined)[]> {
    const { registers } = this.#requireOpenDisk();
    return keys.map((key) => {
      const register = registers.get(requireWellFormed(key));
      return register === undefined ? undefined : cloneRegister(register);
    });
  }

  async list(after: string | undefined, entriesMax: number, bytesMax: number): Promise<StorePage> {
    const { keys, registers } = this.#requireOpenDisk();
    assertCount("entriesMax", entriesMax, 1);
    assertCount("bytesMax", bytesMax, 0);
    const entries: (readonly [string, Register])[] = [];
    let bytes = 0;
    for (const key of keys.keys(after === undefined ? undefined : requireWellFormed(after))) {
      if (key === after) continue;
      const register = registers.get(key) as Register;
      bytes += key.length + (register.value?.length ?? 0) + ballotsBytes;
      const isFull = entries.length === entriesMax || bytes > bytesMax;
      if (isFull && entries.length > 0) return { entries, last: false };
      entries.push([key, cloneRegister(register)]);
    }
    return { entries, last: true };
  }

  async listIndex(from: string, end: string | undefined, entriesMax: number): Promise<readonly IndexRecord[]> {
    assertCount("entriesMax", entriesMax, 1);
    return this.#requireOpenDisk().index.listIndex(requireWellFormed(from), end, entriesMax);
  }

  async getIndex(keys: readonly string[]): Promise<readonly (string | undefined)[]> {
    return this.#requireOpenDisk().index.getIndex(keys.map(requireWellFormed));
  }

  snapshot(): StoreSnapshot {
    // The snapshot is a store on a private copy of the disk, so that no other store can take it over.
    const store = new MemoryStore(this.#requireOpenDisk().clone() as Disk);
    const opened = store.open();
    return {
      list: async (after, entriesMax, bytesMax) => {
        await opened;
        return store.#state === "open" ? await store.list(after, entriesMax, bytesMax) : undefined;
      },
      close: () => store.close(),
    };
  }

  async write(batch: StoreBatch): Promise<number> {
    const disk = this.#requireOpenDisk();
    const { header } = disk;
    const { registers, meta, counter, registersTotal } = batch;
    assertCount("counter", counter, 0);
    assertCount("registersTotal", registersTotal, 0);
    // Validate everything before changing anything, so that the batch is atomic.
    for (const [key] of registers) requireWellFormed(key);
    for (const [name] of meta) requireWellFormed(name);
    for (const [key] of batch.index ?? []) requireWellFormed(key);
    disk.index.apply(batch.index);
    for (const [key, register] of registers) disk.set(key, register && cloneRegister(register));
    for (const [name, value] of meta) {
      if (value === undefined) disk.meta.delete(name);
      else disk.meta.set(name, value.slice());
    }
    const { level = header.level, isUnfinished = header.isUnfinished } = batch;
    disk.header = { sequence: header.sequence + 1, registersTotal, counter, level, isUnfinished };
    return disk.header.sequence;
  }

  async erase(): Promise<void> {
    this.#requireOpenDisk().erase();
  }

  async close(): Promise<void> {
    this.#state = "closed";
    if (this.#disk.owner === this) this.#disk.owner = undefined;
  }

  #requireOpenDisk(): Disk {
    if (this.#state === "new") throw new Error("the store is not open yet: await open() first");
    if (this.#state === "closed") throw new Error("the store is closed; create a new store instance on the same disk");
    if (this.#disk.owner !== this)
      throw new Error("this store instance is no longer usable because another instance was opened on its disk");
    return this.#disk;
  }
}

/** Bytes are copied in and out, so that callers cannot mutate the stored data. */
function cloneRegister({ promised, accepted, value }: Register): Register {
  return { promised: { ...promised }, accepted: { ...accepted }, value: value?.slice() };
}

function requireWellFormed(key: string): string {
  if (key.isWellFormed()) return key;
  throw new TypeError(`key must be well-formed Unicode, but ${JSON.stringify(key)} has an unpaired surrogate`);
}
