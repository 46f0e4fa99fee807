import type { StoreCluster } from "../clusters/cluster.ts";
import { startEtcd } from "../clusters/etcd.ts";
import { startQuorate } from "../clusters/quorate.ts";
import { type DriverKind } from "../generators/driver.ts";
import { type Generator, startGenerator } from "../generators/generator.ts";
import type { Preload, Keys } from "../generators/load.ts";

/** The three-node clusters of quorate and etcd that the cells share. Clusters and keys are created on demand. */
export interface Testbed {
  /** The cluster that this kind of client connects to. */
  readonly cluster: (kind: DriverKind) => Promise<StoreCluster>;
  /** The endpoints that this kind of client should use now. */
  readonly endpoints: (kind: DriverKind) => Promise<readonly string[]>;
  /** The generator process for this kind of client, connected to its current endpoints. */
  readonly generator: (kind: DriverKind) => Promise<Generator>;
  /**
   * Preloads keys with values of this size for puts, gets and read-modify-writes, using the kind of client that will
   * use them. Each kind has its own keys, as applications do, so that one client's effect on a key is not attributed to
   * another.
   */
  readonly keys: (valueBytes: number, user: DriverKind) => Promise<Keys>;
  /** Like {@link keys}, with the given key names and only for puts and gets. */
  readonly preloadNamedKeys: (keys: Keys, valueBytes: number, user: DriverKind) => Promise<Keys>;
  /** Whether this is the first call with this label since the testbed was created. */
  readonly isFirstUse: (what: string) => boolean;
  readonly close: () => Promise<void>;
}

const MEMBERS = 3;
/** Limits the number of keys with large values, so that the preload takes only seconds. */
const KEYS_BYTES_MAX = 64 * 1024 ** 2;
const FILL_IN_FLIGHT_MAX = 128;
const FILL_IN_FLIGHT_BYTES_MAX = 4 * 1024 ** 2;
const FILL_MS = 600_000;

/** Creates an empty testbed, which will hold at most `keysMax` keys of each value size. */
export function createTestbed(keysMax: number, log: (line: string) => void): Testbed {
  const clusters = new Map<string, Promise<StoreCluster>>();
  const generators = new Map<DriverKind, { readonly goal: string; readonly generator: Promise<Generator> }>();
  const filled = new Map<string, Promise<Keys>>();
  const usedLabels = new Set<string>();

  const clusterFor = (kind: DriverKind): Promise<StoreCluster> =>
    kind === "etcd" || kind === "etcd3"
      ? getOrCreate(clusters, "etcd", () => startEtcd({ members: MEMBERS }))
      : getOrCreate(clusters, "quorate", () => startQuorate({ members: MEMBERS }));

  const endpointsFor = async (kind: DriverKind): Promise<readonly string[]> => {
    const cluster = await clusterFor(kind);
    return kind === "etcd" ? [(await cluster.leader()).endpoint] : endpointsOf(cluster);
  };

  const generator = async (kind: DriverKind): Promise<Generator> => {
    const endpoints = await endpointsFor(kind);
    const goal = endpoints.join();
    const known = generators.get(kind);
    if (known?.goal === goal) return known.generator;
    // The endpoints differ because etcd's leader has changed, so replace the load generator.
    await (await known?.generator)?.close();
    const isPerNode = kind === "clients" || kind === "direct" || kind === "etcd3";
    const started = startGenerator(
      isPerNode ? endpoints.map((endpoint) => ({ kind, endpoints: [endpoint] })) : [{ kind, endpoints }],
    );
    generators.set(kind, { goal, generator: started });
    return started;
  };

  const preload = async (what: Preload["what"], keys: Keys, valueBytes: number, user: DriverKind): Promise<void> => {
    const inFlight = Math.min(FILL_IN_FLIGHT_MAX, Math.ceil(FILL_IN_FLIGHT_BYTES_MAX / valueBytes));
    await (await generator(user)).preload({ what, keys, valueBytes, inFlight, withinMs: FILL_MS });
  };

  const preloadForPuts = async (keys: Keys, valueBytes: number, user: DriverKind): Promise<Keys> => {
    log(`writing ${keys.count} keys of ${valueBytes} B with ${user}`);
    await preload("put", keys, valueBytes, user);
    return keys;
  };

  const preloadForAllWorkloads = async (valueBytes: number, user: DriverKind): Promise<Keys> => {
    const count = Math.min(keysMax, Math.floor(KEYS_BYTES_MAX / valueBytes));
    const keys = await preloadForPuts({ prefix: `${user}/${valueBytes}`, count }, valueBytes, user);
    if (user !== "etcd") await preload("prepare", keys, valueBytes, user);
    return keys;
  };

  return {
    cluster: clusterFor,
    endpoints: endpointsFor,
    generator,
    keys: (valueBytes, user) =>
      getOrCreate(filled, `${user} ${valueBytes}`, () => preloadForAllWorkloads(valueBytes, user)),
    preloadNamedKeys: (keys, valueBytes, user) =>
      getOrCreate(filled, `${user} ${keys.prefix}`, () => preloadForPuts(keys, valueBytes, user)),
    isFirstUse(what) {
      const isFirstUse = !usedLabels.has(what);
      usedLabels.add(what);
      return isFirstUse;
    },
    async close() {
      const running = await Promise.allSettled([...generators.values()].map(({ generator }) => generator));
      const prepared = await Promise.allSettled(clusters.values());
      const open = [...running, ...prepared].filter((one) => one.status === "fulfilled");
      await Promise.all(open.map(({ value }) => value.close()));
    },
  };
}

export function endpointsOf({ nodes }: StoreCluster): readonly string[] {
  return nodes.map(({ endpoint }) => endpoint);
}

function getOrCreate<Key, Value>(
  known: Map<Key, Promise<Value>>,
  key: Key,
  make: () => Promise<Value>,
): Promise<Value> {
  const value = known.get(key) ?? make();
  known.set(key, value);
  return value;
}
