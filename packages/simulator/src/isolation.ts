import { votersOf } from "@quorate/membership";
import type { Frame, Message } from "@quorate/replica";
import { isReserved, decodeEnvelope, isTombstone } from "@quorate/replica/internal";
import { type Ballot, sameBallot, zeroBallot } from "@quorate/synod";
import { withoutConditions } from "./invariants/proposed-values.ts";
import type { ActorOptions } from "./cluster.ts";
import { type ProposedValue, requestedBallotsOf } from "./invariants/proposed-values.ts";
import type { SimNode } from "./world/node.ts";

/** A `proposal` is a transaction in one accept, and a `commit` is the request that marks it committed (M3). */
type ValueKind = "proposal" | "commit" | "commit record" | "lock" | "tombstone" | "value";

/** The request that triggers an isolation. A transaction is represented by its first key. */
interface Accept extends Pick<ProposedValue, "key" | "ballot"> {
  readonly kind: ValueKind;
}

/** Transaction recovery starts at most 6.25 s after a store has accepted a lock or commit record, and tries for 5 s. */
const recoveryMs = 11_250;

/** An isolation ends before recovery starts, while it runs, or after it has given up. */
const longMs = [recoveryMs, 13_000] as const;
const durationsMs = [[100, 2_000], [5_000, 7_000], longMs, longMs] as const;

/** The kinds of value that an isolation waits for. Only a commit record causes writes to other keys. */
const kindsWithout: readonly ValueKind[] = ["tombstone", "value"];
const kindsWithLocks: readonly ValueKind[] = ["commit record", "commit record", "lock"];
const kindsWithRecords: readonly ValueKind[] = ["proposal", "proposal", "commit"];

/**
 * How long to wait for a node to propose the selected kind of value. After that, any proposal triggers the isolation.
 */
const selectiveMs = 1_500;

/**
 * Partitions a node just as it proposes a value, so that only a minority accepts that value. Unlike an ordinary
 * injected partition, this isolation can outlast the other faults and every recovery timer.
 */
export class Isolation {
  readonly #options: ActorOptions;
  #ended: Promise<void> = Promise.resolve();
  #isOver = false;

  constructor(options: ActorOptions) {
    this.#options = options;
  }

  /** Isolates one node after another until {@link stop} is called. */
  start(): void {
    const { plan, stream, time, cluster } = this.#options;
    if (!plan.isolation) return;
    const kindsWithTransactions = plan.locks > 0 ? kindsWithLocks : kindsWithRecords;
    const wanted = stream.pick(plan.transfers > 0 ? kindsWithTransactions : kindsWithout);
    const fromMs = time.nowMs + stream.below(5 * plan.thinkMs);
    cluster.onSend = (frame, sender) => {
      if (this.#isOver || time.nowMs < fromMs) return;
      const isSelective = time.nowMs < fromMs + selectiveMs;
      const accept = findAcceptRequests(frame).find(({ kind }) => !isSelective || kind === wanted);
      if (accept === undefined) return;
      cluster.onSend = undefined;
      this.#ended = this.#isolate(sender, accept).then(() => this.start());
    };
  }

  /** Starts no further isolation, and resolves when the current one has ended. */
  stop(): Promise<void> {
    this.#isOver = true;
    return this.#ended;
  }

  async #isolate(sender: SimNode, accept: Accept): Promise<void> {
    const { stream, time, cluster, watch } = this.#options;
    const minority = [sender, ...this.#pickCoIsolatedNodes(sender)];
    // Few runs use locks, and most have time for only one isolation.
    const outlastsRecovery = kindsWithLocks.includes(accept.kind) && stream.chance(0.6);
    const [leastMs, mostMs] = outlastsRecovery ? longMs : stream.pick(durationsMs);
    const forMs = stream.between(leastMs, mostMs);
    watch.fault("isolation", sender.name);
    // A connected majority resolves everything before the minority returns. After a total outage, their recoveries race.
    const others = stream.chance(0.6) ? cluster.nodes.filter((node) => !minority.includes(node)) : [];
    const sides = [minority, ...others.map((node) => [node])];
    const reconnects = sides.map((side) => cluster.network.isolate(side.map(({ address }) => address)));
    await time.sleep(forMs);
    await this.#runAtNextRound(sender, accept.key, () => {
      if (forMs >= recoveryMs && accept.kind !== "commit" && this.#hasUnchosenValue(sender, accept)) {
        watch.reach(`a node returned from a long isolation with an unchosen ${accept.kind}`);
      }
      for (const reconnect of reconnects) reconnect();
    });
  }

  /**
   * Calls `act` when a node starts a round on a key other than `key`, so that this round runs before the node has
   * learned the outcome for `key`. Calls it anyway after two round timeouts.
   */
  #runAtNextRound(node: SimNode, key: string, act: () => void): Promise<void> {
    const { plan, time, cluster } = this.#options;
    return new Promise((resolve) => {
      const end = (): void => {
        cancel();
        cluster.onSend = undefined;
        act();
        resolve();
      };
      const cancel = time.after(2 * plan.roundMs, end);
      cluster.onSend = ({ messages }, sender) => {
        const isPrepare = ({ body }: Message) => body.kind === "prepare" || body.kind === "prepareAll";
        const prepared =
          sender === node ? messages.filter(isPrepare).flatMap(({ body }) => requestedBallotsOf(body)) : [];
        if (prepared.some((each) => each.key !== key)) end();
      };
    });
  }

  /** With four or more voters, a second node may accept the value too. */
  #pickCoIsolatedNodes(sender: SimNode): readonly SimNode[] {
    const { stream, cluster, watch } = this.#options;
    const { latest } = watch.witness;
    const others = (latest === undefined ? [] : votersOf(latest)).filter(({ node }) => node !== sender.name);
    return others.length >= 3 && stream.chance(0.5) ? [cluster.node(stream.pick(others).node)] : [];
  }

  #hasUnchosenValue({ disk }: SimNode, { key, ballot }: Accept): boolean {
    const stored = disk.image.registers.get(key)?.accepted ?? zeroBallot;
    const chosen = this.#options.watch.witness.chosen.get(key) ?? zeroBallot;
    return sameBallot(stored, ballot) && !sameBallot(chosen, ballot);
  }
}

function findAcceptRequests({ messages }: Frame): readonly Accept[] {
  return messages.flatMap((message): readonly Accept[] => {
    const body = withoutConditions(message.body);
    if (body.kind === "accept") return isReserved(body.key) ? [] : [{ ...body, kind: valueKindOf(body.value) }];
    if (body.kind !== "acceptAll" && body.kind !== "commit") return [];
    const kind = body.kind === "commit" ? "commit" : "proposal";
    return [{ key: body.keys[0] as string, ballot: body.ballots[0] as Ballot, kind }];
  });
}

function valueKindOf(value: Uint8Array): ValueKind {
  const { transactionState } = decodeEnvelope(value);
  if (transactionState !== undefined) return transactionState.commitRecord === undefined ? "lock" : "commit record";
  return isTombstone(value) ? "tombstone" : "value";
}
