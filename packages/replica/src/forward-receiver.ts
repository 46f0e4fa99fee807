import type { ConfigurationId } from "@quorate/membership";
import type { ProposerId, StoreId } from "@quorate/synod";
import type { AcceptorHost } from "./acceptor/acceptor-host.ts";
import type { Ballots } from "./acceptor/ballots.ts";
import { type Batch, type BatchOperation, batchMax } from "./operations/batch.ts";
import { type Bounded, type Bounds, boundChange } from "./operations/bounded-change.ts";
import type { Change } from "./api/change.ts";
import type { Commands } from "./api/command.ts";
import { stageOf } from "./content/durable-state.ts";
import type { ForwardBody, ForwardedOperation, ForwardReply, FrameHeader } from "./api/frame.ts";
import type { ConfigurationInForce } from "./membership/configuration-in-force.ts";
import { checkKey } from "./content/keys.ts";
import type { Proposer } from "./proposer/proposer.ts";

export interface ForwardReceiverOptions {
  readonly self: StoreId;
  readonly host: AcceptorHost;
  readonly inForce: ConfigurationInForce;
  readonly ballots: Ballots;
  readonly proposer: Pick<Proposer, "join" | "mayJoin">;
  /** Undefined on a node that knows no commands: it declines everything. */
  readonly commands: Commands | undefined;
  readonly keyBytesMax: number;
  readonly bounds: Bounds;
}

/** Receives forwarded operations: accepts those that this node may and can apply, and declines the rest at once. */
export class ForwardReceiver {
  readonly #options: ForwardReceiverOptions;

  constructor(options: ForwardReceiverOptions) {
    this.#options = options;
  }

  /** Takes operations of `origin`, the process that sent the frame; `reply` is called with their fate. */
  receive(header: FrameHeader, origin: ProposerId, body: ForwardBody, reply: (reply: ForwardReply) => void): void {
    const { proposer } = this.#options;
    const isIn = this.#isForUs(header) && this.#isSound(header, body);
    // Asked before the changes are made: declined operations need none.
    const mayJoin = isIn && proposer.mayJoin(body.key, body.operations.length);
    const batch = mayJoin ? this.#batchOf(header, origin, body, reply) : undefined;
    if (batch === undefined || !proposer.join(body.key, batch)) reply({ kind: "declined" });
  }

  /** Whether the frame names this store, and the cluster and configuration in force here (R2, R12). */
  #isForUs({ cluster, to, epoch, configuration }: FrameHeader): boolean {
    const { self, host, inForce, commands } = this.#options;
    if (commands === undefined) return false;
    const context = inForce.context();
    const isOurs = to === self && cluster === context.cluster && context.epoch > 0;
    if (!isOurs || epoch !== context.epoch || configuration !== context.configuration) return false;
    return stageOf(host.state).kind === "member";
  }

  #isSound({ epoch }: FrameHeader, { key, birth, operations }: ForwardBody): boolean {
    if (operations.length === 0 || operations.length > batchMax || !areAscending(operations)) return false;
    try {
      checkKey(key, this.#options.keyBytesMax);
    } catch {
      return false;
    }
    // Meeting the birth makes every ballot drawn from here on higher (R17); an absurd counter is refused (R20).
    return birth.epoch === epoch && this.#options.ballots.meet(birth);
  }

  #batchOf(
    { configuration }: FrameHeader,
    origin: ProposerId,
    { birth, operations }: ForwardBody,
    reply: (reply: ForwardReply) => void,
  ): Batch | undefined {
    const made: BatchOperation[] = [];
    for (const { number, command } of operations) {
      const change = command === undefined ? undefined : this.#changeOf(command);
      if (command !== undefined && change === undefined) return undefined;
      made.push({ number, change });
    }
    return { origin, birth, operations: made, configuration: configuration as ConfigurationId, reply };
  }

  #changeOf(command: Uint8Array): Change<Bounded<Uint8Array>> | undefined {
    try {
      const change = this.#options.commands?.(command);
      return change && boundChange(change, this.#options.bounds);
    } catch {
      return undefined;
    }
  }
}

/** Whether each change has a number, above that of the change before it. */
function areAscending(operations: readonly ForwardedOperation[]): boolean {
  let last = 0;
  return operations.every(({ number, command }) => {
    if (command === undefined) return true;
    const isAbove = number > last;
    last = number;
    return isAbove;
  });
}
