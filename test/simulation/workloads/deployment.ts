import { type BackupEntry, QuorateError } from "@quorate/client";
import type { Stream } from "@quorate/simulator/services";
import { type ClientProcess, type Context, takeBackup, randomCallOptions, classifyFailure } from "../context.ts";
import { type Deployment, slowdownFactor } from "../dimensions.ts";
import { sleep } from "../globals.ts";
import type { Nodes } from "../nodes.ts";
import {
  type Books,
  type Money,
  type Version,
  labelOf,
  findAmountMismatch,
  paymentMachines,
  formatAmount,
  workKinds,
} from "../payments.ts";
import type { Workload } from "./workload.ts";

const workerNames = ["charger1", "charger2"];

/**
 * Deploys version 2 of the payment machines to one node or worker after another, rolls it back, and deploys it again.
 * Nodes get the code by a restart, by a reload of their own, or by a reload of the whole cluster.
 * Checks that every message, alarm and effect is read as its creator meant it, and is never lost or repeated.
 */
export class DeploymentWorkload implements Workload {
  readonly invariant = "all work finishes after a deployment";
  readonly #context: Context;
  readonly #deployment: Deployment;
  readonly #nodes: Nodes;
  readonly #createProcess: (name: string) => ClientProcess;
  readonly #stream: Stream;
  /**
   * The number of machine instances. Older code already refuses an instance whose state version 2 has written, so most
   * seeds use a new instance for each payment.
   */
  readonly #instances: number;
  readonly #workers = new Map<string, () => Promise<void>>();
  readonly #acknowledged: number[] = [];
  readonly #calls: Promise<unknown>[] = [];
  #processes: readonly ClientProcess[] = [];
  #payments = 0;

  constructor(context: Context, deployment: Deployment, nodes: Nodes, createProcess: (name: string) => ClientProcess) {
    this.#context = context;
    this.#deployment = deployment;
    this.#nodes = nodes;
    this.#createProcess = createProcess;
    this.#stream = context.simulation.stream.fork("deployment workload");
    this.#instances = this.#stream.pick([3, Infinity, Infinity]);
  }

  async run(processes: readonly ClientProcess[]): Promise<void> {
    this.#processes = processes;
    for (const name of workerNames) this.#startWorker(name, 1);
    const units = this.#shuffledProcesses();
    const isAborted = this.#stream.chance(this.#deployment.aborts);
    const upgraded = units.slice(0, isAborted ? this.#stream.between(1, units.length) : undefined);
    await this.#rollOut(2, upgraded);
    await this.#rollOut(1, this.#stream.shuffled(upgraded));
    const auditor = this.#stream.pick(processes);
    await auditor.spawn(() => this.findUnfinishedWork(auditor));
    // A migration cannot be undone, so only version 2 can finish all the work.
    this.#nodes.deploy(undefined, 2);
    if (this.#stream.chance(0.5)) await this.#reloadCluster(auditor);
    for (const unit of this.#shuffledProcesses()) await this.#deploy(unit, 2);
    await Promise.all(this.#calls);
  }

  async findUnfinishedWork(auditor: ClientProcess): Promise<string | undefined> {
    const acknowledged = [...this.#acknowledged];
    const entries = await takeBackup(this.#context, auditor);
    return entries === undefined ? "no backup succeeds" : this.#audit(entries, acknowledged);
  }

  async stop(): Promise<void> {
    await Promise.all([...this.#workers.values()].map((close) => close()));
  }

  #shuffledProcesses(): readonly string[] {
    return this.#stream.shuffled([...this.#context.simulation.cluster.nodes.map(({ name }) => name), ...workerNames]);
  }

  /**
   * Updates each node or worker as soon as one payment of a burst has ended, so that messages, alarms and effects are
   * all pending.
   */
  async #rollOut(version: Version, units: readonly string[]): Promise<void> {
    const { plan, simulation, count } = this.#context;
    for (const unit of units) {
      await simulation.time.sleep(this.#stream.between(0, this.#deployment.stepMs * slowdownFactor(plan)));
      const burst = Array.from({ length: this.#stream.between(1, 3) }, () => this.#pay());
      this.#calls.push(...burst);
      await Promise.race(burst);
      await this.#deploy(unit, version);
      count(version === 2 ? "deployment step" : "deployment rollback");
    }
  }

  /** Reloads version 2 on all nodes during a burst of payments, and compares the result with what they run. */
  async #reloadCluster(operator: ClientProcess): Promise<void> {
    const { simulation, count } = this.#context;
    const running = simulation.cluster.nodes.filter(({ owner }) => owner.alive);
    const before = running
      .map(({ name }) => this.#nodes.servicesOf(name).code)
      .map((code) => [code, code.generation] as const);
    for (const { name } of simulation.cluster.nodes) this.#nodes.deploy(name, 2);
    this.#calls.push(this.#pay(), this.#pay(), this.#pay());
    const skipUnreachable = this.#stream.chance(0.5);
    try {
      for (const { node, error } of await operator.spawn(() => operator.client.machines.reload({ skipUnreachable }))) {
        if (error === undefined && this.#nodes.servicesOf(node).machines.get("ledger")?.version !== 2)
          this.#reportViolation("a reloaded node runs the new code", node);
      }
      count("reload of all nodes");
    } catch (error) {
      if (!(error instanceof QuorateError)) throw error;
      if (error.outcome === "not-applied" && before.some(([code, generation]) => code.generation !== generation))
        this.#reportViolation("a reload that is not applied changes no node", error.message);
      count("reload that failed");
    }
  }

  async #deploy(unit: string, version: Version): Promise<void> {
    if (workerNames.includes(unit)) return this.#startWorker(unit, version);
    const { cluster, time } = this.#context.simulation;
    const node = cluster.node(unit);
    this.#nodes.deploy(unit, version);
    // A node that is down gets the code when it starts.
    if (!node.owner.alive) return;
    const { code } = this.#nodes.servicesOf(unit);
    if (this.#stream.chance(0.5)) {
      this.#context.count("reload of one node");
      return await code.reload({ force: true });
    }
    cluster.crash(node, `to run version ${version}`);
    await time.sleep(this.#stream.between(1, 100));
    cluster.start(node);
  }

  #pay(): Promise<unknown> {
    const [context, stream] = [this.#context, this.#stream];
    const [process, number] = [stream.pick(this.#processes), ++this.#payments];
    const id = `i${number % this.#instances}`;
    const input = { number, ledger: id, afterMs: stream.between(0, 3 * this.#deployment.stepMs) };
    return process.spawn(() =>
      process.client
        .machine("payer", id)
        .execute("pay", input, randomCallOptions(context, stream, process))
        .then(
          () => this.#acknowledged.push(number),
          (error: unknown) => classifyFailure(context, error),
        ),
    );
  }

  /** Replaces the worker of this name. The old one finishes its attempts meanwhile. */
  #startWorker(name: string, deployed: Version): void {
    const closing = this.#workers.get(name)?.();
    if (closing !== undefined) this.#calls.push(closing);
    const process = this.#createProcess(name);
    const { payer, payerVersion } = paymentMachines(this.#context.plan, deployed);
    const charge = async (money: Money): Promise<Money> => {
      this.#checkDecodedSum(money.reference, formatAmount(payerVersion, money));
      await sleep(this.#stream.between(0, this.#deployment.stepMs));
      return money;
    };
    const worker = process.spawn(() => process.client.work(payer, { charge }, { onError: () => {} }));
    this.#workers.set(name, () => process.spawn(() => worker.close().finally(() => process.client.close())));
  }

  #checkDecodedSum(reference: string, sum: string): void {
    const detail = findAmountMismatch(reference, sum);
    if (detail !== undefined) this.#reportViolation("work is read as the code that created it meant it", detail);
  }

  /** Describes a piece of work that has not been applied yet; undefined if there is none. */
  #audit(entries: readonly BackupEntry[], acknowledged: readonly number[]): string | undefined {
    const textOf = ({ value }: BackupEntry): string => Buffer.from(value).toString();
    const instances = entries.filter(({ key }) => /^machine\/(payer|ledger)\//.test(key));
    const books = instances.map((entry) => JSON.parse(textOf(entry)) as Books);
    const [started, booked] = [books.flatMap((each) => each.started), books.flatMap((each) => each.booked)];
    const locations = [
      ...booked.map(({ reference }) => ["applied", reference] as const),
      ...instances.map(({ tag = "" }) => ["pending", tag] as const),
      ...entries.filter(({ key }) => key.startsWith("failure/")).map((entry) => ["failed", textOf(entry)] as const),
    ];
    for (const { reference, sum } of booked) this.#checkDecodedSum(reference, sum);
    const lost = acknowledged.find((number) => !started.includes(number));
    if (lost !== undefined) this.#reportViolation("no acknowledged payment is lost", `payment ${lost}`);
    let unfinished: string | undefined;
    for (const label of started.flatMap((number) => workKinds.map((kind) => labelOf(kind, number)))) {
      const found = locations.filter(([, text]) => text.includes(label));
      const detail = `${label} is ${found.map(([state]) => state).join(" and ") || "lost"}`;
      if (found.length !== 1)
        this.#reportViolation("work is either applied once, pending or listed as a failure", detail);
      else if (found[0]?.[0] !== "applied") unfinished = `${detail}: ${found[0]?.[1]}`;
    }
    if (unfinished !== undefined) this.#context.count("deployment with pending work");
    return unfinished;
  }

  #reportViolation(invariant: string, detail: string): void {
    this.#context.report(invariant, "R30, R33, R34", detail);
  }
}
