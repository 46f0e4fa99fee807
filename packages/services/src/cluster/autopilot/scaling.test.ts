import { services } from "@quorate/protos/codecs";
import { membersOf } from "@quorate/membership";
import { withPrefix } from "@quorate/replica/internal";
import { type Stream, streamOf } from "@quorate/simulator/services";
import { expect, it } from "vitest";
import { ServiceError } from "../../store/base/error.ts";
import { StandbyCluster } from "../../testing/standby-cluster.test-support.ts";

const firstSeed = Number(process.env["SEED"]);

/** The nodes of a service, each of which writes until it leaves. */
class Service {
  readonly written: string[] = [];
  readonly failures: string[] = [];
  /** The writing loop of each running node. */
  readonly running = new Map<string, Promise<void>>();
  readonly #stopping = new Set<string>();
  readonly #testbed: StandbyCluster;

  constructor(testbed: StandbyCluster) {
    this.#testbed = testbed;
  }

  /** Makes a node write, and resolves after its first write. */
  async start(name: string): Promise<void> {
    this.running.set(name, this.#keepWriting(name));
    await this.waitForWrite(name);
  }

  async startStandby(name: string, seed: string): Promise<void> {
    const url = `http://${name}:1`;
    const { role } = await this.#testbed.spawnStandby(name, seed, url, url);
    await this.#testbed.cluster.waitUntil(() => role.isServing);
    await this.start(name);
  }

  /** Stops a node as `close({ leave: true })` does. Resolves with false if it remains a member. */
  async stop(name: string): Promise<boolean> {
    const { role, relay, autopilot, clock } = this.#testbed.node(name);
    this.#stopping.add(name);
    await this.running.get(name);
    if (role.current === "standby") await relay.registration.withdraw(clock.now() + 1_000);
    const hasLeft = await autopilot.leave(clock.now() + 60_000);
    await this.#testbed.cluster.stop(name);
    this.running.delete(name);
    return hasLeft;
  }

  async waitForWrite(name: string): Promise<void> {
    const { length } = this.written;
    await this.#testbed.cluster.waitUntil(() => this.written.slice(length).some((key) => key.startsWith(`${name}/`)));
  }

  /** Like the client, repeats a request that a standby has rejected at the moment of its promotion. */
  #put(name: string, key: string): Promise<unknown> {
    const send = () => this.#testbed.call(name, services.KV.Put, { key, value: Buffer.of() }, this.#testbed.token);
    return send().catch((error: unknown) => {
      if (error instanceof ServiceError && error.reason === "NOT_READY" && error.outcome === "not-applied")
        return send();
      throw error;
    });
  }

  async #keepWriting(name: string): Promise<void> {
    for (let number = 1; !this.#stopping.has(name); number++) {
      const key = `${name}/${number}`;
      await this.#put(name, key).then(
        () => this.written.push(key),
        (error: unknown) => this.failures.push(`${key}: ${String(error)}`),
      );
      await this.#testbed.cluster.sleep(100);
    }
  }
}

function pick(stream: Stream, names: readonly string[], count: number): readonly string[] {
  const rest = [...names];
  return Array.from({ length: count }, () => rest.splice(stream.below(rest.length), 1)).flat();
}

it.each([firstSeed, firstSeed + 1, firstSeed + 2])(
  "autopilot keeps three voters while a service scales from 3 to 12 nodes and back (seed %i)",
  async (seed) => {
    const testbed = await StandbyCluster.of(["p1", "p2", "p3"]);
    const [{ cluster }, service, stream] = [testbed, new Service(testbed), streamOf(seed)];
    await testbed.enableAuthentication("p1");
    await Promise.all(["p1", "p2", "p3"].map((name) => service.start(name)));
    // The replacement timeout never expires, so the cluster stays available only if stopping voters hand over their role.
    await testbed.node("p1").autopilot.configure({ kind: "set", voters: 3, replaceAfterMs: 3_600_000 }, Infinity);
    const listVoters = (): readonly string[] => {
      const known = [...service.running.keys()].flatMap(
        (name) => testbed.node(name).replica().status().configuration ?? [],
      );
      const latest = known.reduce((a, b) => (a.epoch >= b.epoch ? a : b));
      return (latest.kind === "joint" ? latest.old : membersOf(latest)).map(({ node }) => node);
    };
    const sizes = new Set<number>();
    let isSampling = true;
    const sampled = (async () => {
      for (; isSampling; await cluster.sleep(10)) sizes.add(listVoters().length);
    })();

    const standbyNames = Array.from({ length: 9 }, (_, index) => `p${index + 4}`);
    await Promise.all(standbyNames.map((name) => service.startStandby(name, "p1")));
    await testbed.node("p1").directory.refresh();
    expect(testbed.listedStandbys("p1")).toHaveLength(9);

    for (const [voterCount, standbyCount] of [
      [3, 2],
      [1, 0],
      [2, 1],
    ] as const) {
      await cluster.waitUntil(() => listVoters().every((name) => service.running.has(name)));
      const voters = listVoters();
      const standbys = [...service.running.keys()].filter((name) => !voters.includes(name));
      const leaving = [...pick(stream, voters, voterCount), ...pick(stream, standbys, standbyCount)];
      expect(await Promise.all(leaving.map((name) => service.stop(name)))).not.toContain(false);
    }

    const remaining = [...service.running.keys()];
    const { autopilot, replica } = testbed.node(remaining.at(0)!);
    await Promise.all(remaining.map((name) => service.waitForWrite(name)));
    await cluster.waitUntil(async () => (await autopilot.status(Infinity)).reason === "healthy");
    expect(listVoters().toSorted()).toEqual(remaining.toSorted());
    isSampling = false;
    await sampled;
    expect([...sizes]).toEqual([3]);
    const { history } = await autopilot.status(Infinity);
    expect(history.filter(({ action }) => action.cause !== "leaving" || !action.add)).toEqual([]);
    expect(service.failures).toEqual([]);
    const acknowledged = [...service.written];
    const query = { ...withPrefix("kv/"), entriesMax: 100_000, bytesMax: 10_000_000, keysOnly: true };
    const stored = new Set((await replica().list(query, Infinity)).entries.map(({ key }) => key));
    expect(acknowledged.filter((key) => !stored.has(`kv/${key}`))).toEqual([]);
    // No standby is left, so these voters stop without handing over their role.
    expect(await Promise.all(remaining.map((name) => service.stop(name)))).not.toContain(true);
  },
);
