import type { ManagedProcess } from "@quorate/harness";
import { eventually } from "@quorate/harness/wait";
import { expect } from "vitest";
import type { Fleet } from "./fleet.ts";
import type { StartExample } from "./programs.ts";

type Difference = Partial<Record<"added" | "removed" | "moved", readonly string[]>>;

/** Runs the example controller on a fleet, and acts on what it reports. */
export class Operator {
  readonly #start: StartExample;
  readonly #fleet: Fleet;
  readonly #env: Readonly<Record<string, string>>;
  /** What the controller has reported, by the id of the change. */
  readonly #results = new Map<string, string>();
  #controller: ManagedProcess;
  /** The members before the current change. A controller is given these and the file. */
  #endpoints: readonly string[];
  #crashes = 0;

  constructor(start: StartExample, fleet: Fleet, env: Readonly<Record<string, string>>) {
    [this.#start, this.#fleet, this.#env] = [start, fleet, { ...env, QUORATE_TOKEN_FILE: fleet.tokenFiles.admin }];
    this.#endpoints = fleet.urls;
    this.#controller = this.#startController();
  }

  /**
   * Runs `prepare`, and waits until the controller has converged and has reported `expected` as done, exactly once.
   * If the fleet has a failpoint, the controller and the coordinator are killed there.
   */
  async change(expected: Difference, prepare: () => Promise<void>): Promise<void> {
    const results = await this.#observe(
      expected,
      this.#fleet.step === undefined ? prepare : () => this.#crash(prepare),
    );
    expect(results.filter((result) => !result.startsWith("ABORTED"))).toEqual([describeResult("DONE", expected)]);
  }

  /** Adds a node that is killed at the failpoint, and returns the results that the controller reports. */
  addFailingNode(name: string): Promise<string[]> {
    return this.#observe({ added: [name] }, async () => {
      await this.#controller.kill();
      await this.#fleet.start(name);
      this.#fleet.desire([...this.#fleet.desired, name]);
      await this.#fleet.atFailpoint(
        () => this.#restartController(),
        () => this.#fleet.node(name).kill(),
      );
    });
  }

  async #observe(expected: Difference, action: () => Promise<void>): Promise<string[]> {
    await this.#waitUntil("converge", () => this.#hasConverged());
    this.#endpoints = this.#fleet.urls;
    const { size } = this.#results;
    const results = () => [...this.#results.values()].slice(size);
    await action();
    const done = describeResult("DONE", expected);
    await this.#waitUntil(`report ${done}, and converge`, () => results().includes(done) && this.#hasConverged());
    await this.#checkCluster();
    return results();
  }

  async #crash(prepare: () => Promise<void>): Promise<void> {
    const [members, { size }] = [this.#fleet.desired.map((name) => this.#fleet.node(name)), this.#results];
    // The next controller's first request is then the one that reaches the failpoint.
    await this.#controller.kill();
    await prepare();
    const restart = () => this.#restartController();
    const { name } = await this.#fleet.atFailpoint(restart, async (coordinator) => {
      // Either the controller sees its call break, or its successor finds the change running.
      if (this.#crashes++ % 2 === 0) {
        await coordinator.kill();
        await this.#controller.waitFor(/^members: failed/m);
        await restart();
      } else {
        await restart();
        // Outside the joint configuration, the successor's own request can be held on another node.
        const mayBeHeld = this.#fleet.step === "reconfig-probe" || this.#fleet.step === "reconfig-done";
        await this.#controller.waitFor(mayBeHeld ? /^change /m : /^members: /m);
        await coordinator.kill();
      }
    });
    // The coordinator stays down until there is a result, unless the others have no quorum without it.
    if (2 * members.filter((node) => node.running()).length > members.length)
      await this.#waitUntil(`report a result without ${name}`, () => this.#results.size > size);
    await this.#fleet.start(name);
  }

  /** Meanwhile it records the results, and empties the nodes of aborted changes, as the API requires. */
  async #waitUntil(what: string, isMet: () => boolean): Promise<void> {
    await eventually(`the controller to ${what}`, async () => {
      for (const [, id = "", result = "", added = ""] of this.#controller.stdout().matchAll(resultLine)) {
        if (this.#results.has(id)) continue;
        this.#results.set(id, result);
        if (result.startsWith("ABORTED")) for (const name of added.match(/\w+/g) ?? []) await this.#fleet.wipe(name);
      }
      return isMet();
    });
  }

  #hasConverged(): boolean {
    const statuses = this.#controller.stdout().match(/^members: .*/gm);
    return statuses?.at(-1) === `members: converged on ${this.#fleet.entries.join(" ")}`;
  }

  /** Checks that the running nodes are the members, and that the controller has reported the cluster's own record. */
  async #checkCluster(): Promise<void> {
    const nodes = await Promise.all(this.#fleet.desired.map((name) => this.#fleet.node(name).ready));
    await this.#fleet.withClient(async (client) => {
      await eventually(async () => {
        const { members } = await client.members();
        const actual = members.map(({ name, peerUrl, storeId }) => [name, peerUrl, storeId].join());
        expect(actual.toSorted()).toEqual(nodes.map(({ name, grpcUrl, storeId }) => [name, grpcUrl, storeId].join()));
        const { changes } = await client.reconfigurationStatus();
        const recorded = changes.map((change) => [change.id, describeResult(change.state, change)]);
        expect([...this.#results].slice(-8)).toEqual(recorded);
      });
    });
  }

  async #restartController(): Promise<void> {
    await this.#controller.kill();
    this.#controller = this.#startController();
  }

  #startController(): ManagedProcess {
    const { backups, membersFile, step } = this.#fleet;
    // A change starts again if a backup takes its epoch, and the abandoned attempt would be held at that failpoint.
    const backupFlags = step === "reconfig-done" ? [] : ["--backups", backups, "--backup-interval", "5"];
    const args = ["--interval", "0.5", ...backupFlags, membersFile];
    return this.#start("controller", args, { ...this.#env, QUORATE_ENDPOINTS: this.#endpoints.join() });
  }
}

const resultLine = /^change (\S+): (\w+ added=(\S*) removed=\S* moved=\S*) .*\n/gm;

function describeResult(state: string, { added = [], removed = [], moved = [] }: Difference): string {
  return `${state} added=${added.join()} removed=${removed.join()} moved=${moved.join()}`;
}
