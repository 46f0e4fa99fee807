import { createRequire } from "node:module";

/** The native calls in which a fault can be injected. */
const callsByOperation = {
  open: ["db_open"],
  write: ["batch_write", "batch_do", "db_put", "db_del"],
  read: ["db_get", "db_get_many", "iterator_nextv"],
} as const;

type Operation = keyof typeof callsByOperation;
type Name = (typeof callsByOperation)[Operation][number] | "db_close" | "db_compact_range";
type Call = (handle: object, ...args: unknown[]) => Promise<unknown>;
type Binding = Record<Name, Call> & { db_get_property(database: object, name: string): string };

/** A native call that has not been made yet. */
export interface PendingCall {
  /** The database, batch or iterator on which it is made. */
  readonly handle: object;
  readonly name: string;
  readonly proceed: () => Promise<unknown>;
}

/** Replaces the native calls of one operation. It must call `proceed` to let one take effect. */
export interface Interceptor {
  readonly operation: Operation;
  readonly intercept: (call: PendingCall) => Promise<unknown>;
}

/** LevelDB raises a smaller size to this one. */
const tableBytes = 1024 ** 2;
const levels = [0, 1, 2, 3, 4, 5, 6];

/**
 * Wraps the native binding beneath a store, so that a test can shrink the tables, compact them and inject errors. It
 * affects the whole process until `restore` is called.
 */
export class WrappedBinding {
  interceptor: Interceptor | undefined;
  readonly #binding: Binding;
  readonly #original: Binding;
  #database: object | undefined;

  constructor() {
    const storeManifest = createRequire(import.meta.url).resolve("@quorate/store-level/package.json");
    this.#binding = createRequire(storeManifest)("classic-level/binding") as Binding;
    this.#original = { ...this.#binding };
    for (const operation of ["write", "read"] as const) {
      for (const name of callsByOperation[operation]) {
        this.#binding[name] = (handle, ...args) =>
          this.#dispatch(operation, { handle, name, proceed: () => this.#original[name](handle, ...args) });
      }
    }
    this.#binding.db_open = (handle, path, options) => this.#open(handle, path, options as object);
    this.#binding.db_close = (handle) => {
      if (handle === this.#database) this.#database = undefined;
      return this.#original.db_close(handle);
    };
  }

  /** Compacts a range of LevelDB keys. Does nothing while the store is reopening LevelDB. */
  async compactRange(start: Buffer, end: Buffer): Promise<void> {
    if (this.#database !== undefined) await this.#original.db_compact_range(this.#database, start, end);
  }

  /** Deletes LevelDB keys that the store does not use. */
  async writeDeletions(keys: readonly Buffer[]): Promise<void> {
    for (const key of keys) await this.#original.db_del(this.#database!, key, { sync: true });
  }

  /** Returns the number of tables in each level. */
  countTables(): number[] {
    return levels.map((level) => Number(this.#getProperty(`leveldb.num-files-at-level${level}`)));
  }

  /** Returns the key range of each table, by level. */
  describeTables(): string {
    return this.#getProperty("leveldb.sstables");
  }

  restore(): void {
    Object.assign(this.#binding, this.#original);
  }

  #getProperty(name: string): string {
    return this.#database === undefined ? "" : this.#original.db_get_property(this.#database, name);
  }

  async #open(handle: object, path: unknown, options: object): Promise<void> {
    const proceed = () => this.#original.db_open(handle, path, { ...options, maxFileSize: tableBytes });
    await this.#dispatch("open", { handle, name: "db_open", proceed });
    this.#database = handle;
  }

  #dispatch(operation: Operation, call: PendingCall): Promise<unknown> {
    return this.interceptor?.operation === operation ? this.interceptor.intercept(call) : call.proceed();
  }
}
