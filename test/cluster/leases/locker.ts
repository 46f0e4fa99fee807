import { type Lock, connect } from "@quorate/client";

// A process whose clients acquire locks and update the values that the locks protect. The parent process owns the
// values: `read` returns one and `write` replaces it, each with the holder's fencing token. A process that is frozen
// between the two continues later.

/** A request to the process that owns the protected values. */
export interface GuardRequest {
  readonly id: number;
  readonly kind: "read" | "write";
  readonly name: string;
  readonly fence: number;
  /** The values to write, with and without the fencing check. */
  readonly values: Values;
}

export interface Values {
  readonly checked: number;
  readonly unchecked: number;
}

export interface GuardResponse {
  readonly id: number;
  readonly values: Values;
}

const [endpoints = "", clients = "1", names = "1", ttlMs = "2000"] = process.argv.slice(2);
const waiting = new Map<number, (values: Values) => void>();
let lastId = 0;
let isStopped = false;

process.on("message", (message: GuardResponse | "stop") => {
  if (message === "stop") isStopped = true;
  else {
    waiting.get(message.id)?.(message.values);
    waiting.delete(message.id);
  }
});

function sendRequest(request: Omit<GuardRequest, "id">): Promise<Values> {
  const id = ++lastId;
  return new Promise((resolve) => {
    waiting.set(id, resolve);
    process.send?.({ id, ...request } satisfies GuardRequest);
  });
}

async function runLockClient(index: number): Promise<void> {
  const urls = endpoints.split(",");
  const client = connect({ endpoints: [...urls.slice(index % urls.length), ...urls.slice(0, index % urls.length)] });
  while (!isStopped) {
    const name = `lock-${Math.floor(Math.random() * Number(names))}`;
    let lock: Lock;
    try {
      lock = await client.lock(name, { ttlMs: Number(ttlMs), timeoutMs: 20_000 });
    } catch {
      continue;
    }
    const { fence } = lock;
    const seen = await sendRequest({ kind: "read", name, fence, values: { checked: 0, unchecked: 0 } });
    await new Promise((resolve) => setTimeout(resolve, 150 * Math.random()));
    const values = { checked: seen.checked + 1, unchecked: seen.unchecked + 1 };
    await sendRequest({ kind: "write", name, fence, values });
    await lock.release().catch(() => undefined);
  }
  client.close();
}

await Promise.all(Array.from({ length: Number(clients) }, (_, index) => runLockClient(index)));
process.disconnect?.();
