import type { Current, Watch, WatchEvent, WatchQuery } from "@quorate/replica";

/** Who watches the registers of a fake replica: each is told what there is, and then every change. */
export class FakeWatches {
  readonly #registers: ReadonlyMap<string, Current>;
  readonly #told = new Set<(key: string) => void>();
  #position = 0;

  constructor(registers: ReadonlyMap<string, Current>) {
    this.#registers = registers;
  }

  changed(key: string): void {
    for (const tell of this.#told) tell(key);
  }

  watch({ from, end, after }: WatchQuery): Watch {
    let events: WatchEvent[] = after === undefined ? [] : [{ kind: "reset", position: this.#next() }];
    let isClosed = false;
    let wake: () => void = () => {};
    const push = (event: WatchEvent): void => {
      events.push(event);
      wake();
    };
    const tell = (key: string): void => {
      if (key < from || (end !== undefined && key >= end)) return;
      const current = this.#registers.get(key);
      const position = this.#next();
      push(current === undefined ? { kind: "delete", key, position } : { kind: "put", key, current, position });
    };
    for (const key of [...this.#registers.keys()].toSorted()) tell(key);
    push({ kind: "synced", position: this.#next() });
    this.#told.add(tell);
    return {
      next: async () => {
        while (events.length === 0 && !isClosed) {
          await new Promise<void>((resolve) => {
            wake = resolve;
          });
        }
        if (isClosed) return undefined;
        const taken = events;
        events = [];
        return taken;
      },
      progress: () => push({ kind: "progress", position: this.#next() }),
      close: () => {
        isClosed = true;
        this.#told.delete(tell);
        wake();
      },
    };
  }

  #next(): string {
    return `p${++this.#position}`;
  }
}
