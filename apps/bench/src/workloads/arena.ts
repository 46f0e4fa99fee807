import type { StoreCluster } from "../clusters/cluster.ts";
import { startEtcd } from "../clusters/etcd.ts";
import { startQuorate } from "../clusters/quorate.ts";
import { type DriverKind } from "../generators/driver.ts";
import { type Generator, startGenerator } from "../generators/generator.ts";
import type { Filling, Keys } from "../generators/load.ts";

/** Two clusters of three nodes that stand side by side, one of quorate and one of etcd, with keys of every size asked for. */
export interface Arena {
  readonly quorate: () => Promise<StoreCluster>;
  readonly etcd: () => Promise<StoreCluster>;
  /** The generator process of this kind, connected to where such a client goes now. */
  readonly generator: (kind: DriverKind) => Promise<Generator>;
  /**
   * Keys that hold values of this size, for puts, gets and read-modify-writes alike, written by a client of the kind that
   * will use them. Each kind has its own, as applications have: what one does to a key is not measured with another.
   */
  readonly keys: (valueBytes: number, user: DriverKind) => Promise<Keys>;
  /** The same for puts and gets alone, with these names in place of the usual ones. */
  readonly named: (keys: Keys, valueBytes: number, user: DriverKind) => Promise<Keys>;
  /** Whether this is asked for the first time since these clusters stand. */
  readonly isFirst: (what: string) => boolean;
  readonly close: () => Promise<void>;
}

const MEMBERS = 3;
/** Fewer keys of large values, so that preparing them takes seconds. */
const KEYS_BYTES_MAX = 64 * 1024 ** 2;
const FILL_IN_FLIGHT_MAX = 128;
const FILL_IN_FLIGHT_BYTES_MAX = 4 * 1024 ** 2;
const FILL_MS = 600_000;

/** An arena in which nothing stands yet; there will be at most `keysMax` keys of each size. */
export function createArena(keysMax: number, say: (line: string) => void): Arena {
  const clusters = new Map<string, Promise<StoreCluster>>();
  const generators = new Map<DriverKind, { readonly goal: string; readonly generator: Promise<Generator> }>();
  const filled = new Map<string, Promise<Keys>>();
  const asked = new Set<string>();

  const quorate = () => once(clusters, "quorate", () => startQuorate({ members: MEMBERS }));
  const etcd = () => once(clusters, "etcd", () => startEtcd({ members: MEMBERS }));

  const generator = async (kind: DriverKind): Promise<Generator> => {
    const cluster = await (kind === "etcd" || kind === "etcd3" ? etcd() : quorate());
    const endpoints = kind === "etcd" ? [(await cluster.leader()).endpoint] : endpointsOf(cluster);
    const goal = endpoints.join();
    const known = generators.get(kind);
    if (known?.goal === goal) return known.generator;
    // etcd has another leader.
    await (await known?.generator)?.close();
    const isPerNode = kind === "clients" || kind === "etcd3";
    const started = startGenerator(
      isPerNode ? endpoints.map((endpoint) => ({ kind, endpoints: [endpoint] })) : [{ kind, endpoints }],
    );
    generators.set(kind, { goal, generator: started });
    return started;
  };

  const write = async (what: Filling["what"], keys: Keys, valueBytes: number, user: DriverKind): Promise<void> => {
    const inFlight = Math.min(FILL_IN_FLIGHT_MAX, Math.ceil(FILL_IN_FLIGHT_BYTES_MAX / valueBytes));
    await (await generator(user)).preload({ what, keys, valueBytes, inFlight, withinMs: FILL_MS });
  };

  const fill = async (keys: Keys, valueBytes: number, user: DriverKind): Promise<Keys> => {
    say(`writing ${keys.count} keys of ${valueBytes} B with ${user}`);
    await write("put", keys, valueBytes, user);
    return keys;
  };

  const fillForAll = async (valueBytes: number, user: DriverKind): Promise<Keys> => {
    const count = Math.min(keysMax, Math.floor(KEYS_BYTES_MAX / valueBytes));
    const keys = await fill({ prefix: `${user}/${valueBytes}`, count }, valueBytes, user);
    if (user !== "etcd") await write("prepare", keys, valueBytes, user);
    return keys;
  };

  return {
    quorate,
    etcd,
    generator,
    keys: (valueBytes, user) => once(filled, `${user} ${valueBytes}`, () => fillForAll(valueBytes, user)),
    named: (keys, valueBytes, user) => once(filled, `${user} ${keys.prefix}`, () => fill(keys, valueBytes, user)),
    isFirst(what) {
      const isFirst = !asked.has(what);
      asked.add(what);
      return isFirst;
    },
    async close() {
      const running = await Promise.allSettled([...generators.values()].map(({ generator }) => generator));
      const standing = await Promise.allSettled(clusters.values());
      const open = [...running, ...standing].filter((one) => one.status === "fulfilled");
      await Promise.all(open.map(({ value }) => value.close()));
    },
  };
}

/** The endpoints of all nodes. */
export function endpointsOf({ nodes }: StoreCluster): readonly string[] {
  return nodes.map(({ endpoint }) => endpoint);
}

function once<Key, Value>(known: Map<Key, Promise<Value>>, key: Key, make: () => Promise<Value>): Promise<Value> {
  const value = known.get(key) ?? make();
  known.set(key, value);
  return value;
}
