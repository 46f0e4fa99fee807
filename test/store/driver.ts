import { rmSync } from "node:fs";
import { join } from "node:path";
import { messageOf } from "@quorate/primitives";
import { openLevelStore } from "@quorate/store-level";
import type { WrappedBinding } from "./binding.ts";
import { compareHead, requireMatch } from "./compare.ts";
import type { Situation } from "./coverage.ts";
import { takeCrashImage } from "./crash-image.ts";
import type { Fault } from "./faults.ts";
import { type Changes, History, type State, applyChanges, emptyState } from "./model.ts";
import { type ModeledSnapshot, type ModeledStore, type Store, checkGet, checkGetIndex, checkScans } from "./reads.ts";
import { Violation } from "./violation.ts";
import type { Workload } from "./workload.ts";

export interface DriverOptions {
  readonly binding: WrappedBinding;
  readonly workload: Workload;
  /** An empty directory for the store and its crash images. */
  readonly root: string;
}

/** Applies each change to both a store and its model, and carries the model across failures and restarts. */
export class Driver implements ModeledStore {
  readonly binding: WrappedBinding;
  readonly workload: Workload;
  readonly reached: Set<Situation> = new Set();
  /** The open snapshots, oldest first. */
  readonly snapshots: ModeledSnapshot[] = [];
  store: Store;
  history: History = new History(emptyState);
  directory: string;
  readonly #options: DriverOptions;
  #images = 0;
  /** The crash image from which the next start continues, and the states that it may hold. */
  #image: { readonly directory: string; readonly states: readonly State[] } | undefined;

  constructor(options: DriverOptions) {
    this.#options = options;
    this.binding = options.binding;
    this.workload = options.workload;
    this.directory = join(options.root, "store");
    this.store = this.#createStore();
  }

  async write(changes: Changes): Promise<void> {
    const state = applyChanges(this.history.latest, changes);
    const acknowledge = this.history.submit(state);
    const sequence = await this.store.write({ ...changes, registersTotal: state.registers.size });
    if (sequence !== state.sequence)
      throw new Violation("wrong head", `write returned ${sequence}, expected ${state.sequence}`);
    acknowledge();
  }

  async erase(): Promise<void> {
    const acknowledge = this.history.submit(emptyState);
    await this.store.erase();
    acknowledge();
    this.reached.add("erase");
  }

  takeSnapshot(): void {
    const mayBeLost = this.store.room() !== "ample";
    this.snapshots.push({ snapshot: this.store.snapshot(), state: this.history.latest, mayBeLost });
  }

  /** Makes the next restart continue from the files as they are now. */
  crash(): void {
    this.continueFrom(this.takeImage());
  }

  /** Copies the files of the open store, and returns the copy's directory. */
  takeImage(): string {
    const directory = this.newImagePath();
    takeCrashImage(this.directory, directory);
    return directory;
  }

  newImagePath(): string {
    return join(this.#options.root, `image-${++this.#images}`);
  }

  /** Makes the next restart continue from a copy of the files, which has the current state. */
  continueFrom(directory: string): void {
    this.#image = { directory, states: this.history.possibleStates() };
  }

  /** Opens the closed store, without a comparison with the model. */
  async openUnchecked(): Promise<void> {
    this.store = this.#createStore();
    await this.store.open();
  }

  /** Runs operations concurrently under a fault. Resolves with whether the store may have failed or crashed. */
  async runUnder(fault: Fault | undefined, start: () => readonly Promise<unknown>[]): Promise<boolean> {
    // A snapshot survives neither a reopen of LevelDB nor an error of its own.
    if (fault !== undefined) for (const snapshot of this.snapshots) snapshot.mayBeLost = true;
    this.binding.interceptor = fault;
    const results = await Promise.allSettled(start());
    this.binding.interceptor = undefined;
    if (fault?.hasFired === true) this.reached.add(fault.name);
    const mayHaveFailed = fault !== undefined && fault.hasFired && fault.isFatal;
    const errors = results.flatMap((result) => (result.status === "rejected" ? [result.reason as Error] : []));
    // An injected error must never be reported as damage, which would make an operator discard the store.
    const isAllowed = (error: Error) =>
      mayHaveFailed && "code" in error && ["FAILED", "NOSPACE"].includes(String(error.code));
    const unexpected = errors.find((error) => !isAllowed(error));
    if (unexpected !== undefined) throw unexpected;
    if (errors.length > 0 && (await this.store.get([]).catch(() => undefined)) !== undefined) {
      throw new Violation("hidden failure", `the store serves reads after: ${messageOf(errors[0])}`);
    }
    return mayHaveFailed;
  }

  /** Closes and opens the store, first under a fault if there is one, and checks all of its contents. */
  async restart(createFault?: (directory: string) => Fault): Promise<void> {
    await this.close();
    const states = this.#image?.states ?? this.history.possibleStates();
    if (this.#image !== undefined) {
      rmSync(this.directory, { recursive: true });
      this.directory = this.#image.directory;
      this.#image = undefined;
    }
    const open = async (): Promise<void> => {
      this.store = this.#createStore();
      const state = requireMatch(states, compareHead(await this.store.open()));
      if (states.length > 1) this.reached.add(`unacknowledged change ${state === states[0] ? "dropped" : "kept"}`);
      this.history = new History(state);
    };
    if (await this.runUnder(createFault?.(this.directory), () => [open()])) {
      await this.close();
      await open();
    }
    await checkGet(this, this.workload.keys);
    await checkGetIndex(this, this.workload.keys);
    await checkScans(this);
  }

  /** Closes the store, and only then its snapshots, as a node does when it stops during a backup. */
  async close(): Promise<void> {
    await this.store.close();
    for (const { snapshot } of this.snapshots.splice(0)) await snapshot.close();
  }

  #createStore(): Store {
    const options = { directory: this.directory, writeBufferBytesMax: this.workload.writeBufferBytes };
    return openLevelStore(options) as Store;
  }
}
