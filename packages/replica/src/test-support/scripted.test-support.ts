import type { ConfigurationEntry, Member, NodeId } from "@quorate/membership";
import type { ProposerId } from "@quorate/synod";
import {
  type ControlledStore,
  cluster,
  createControlledStore,
  buildGrowthHistory,
  memberOf,
} from "./acceptor.test-support.ts";
import { testLimits } from "./cluster.test-support.ts";
import type { Commands } from "../api/change.ts";
import type { ResponseBody, Frame, PeerRequest, RequestBody } from "../api/frame.ts";
import { ManualClock } from "./manual-clock.test-support.ts";
import type { MemoryDisk } from "../memory/index.ts";
import { openReplica } from "../open-replica.ts";
import type { FrameReceiver, PeerConnection, ReplicaEvent } from "../api/ports.ts";
import type { Replica, ReplicaLimits } from "../api/replica.ts";

/** A request that the replica sent, and the frame that contained it. */
export interface Sent {
  /** The destination address. */
  readonly to: string;
  readonly frame: Frame;
  readonly request: PeerRequest;
}

/** A real replica on a manual clock, whose peers are simulated by the test. */
export interface Scripted {
  readonly replica: Replica;
  readonly clock: ManualClock;
  readonly store: ControlledStore;
  readonly events: ReplicaEvent[];
  readonly self: Member;
  /** Runs pending tasks, and returns the requests of these kinds that were sent since the last call. */
  readonly take: (...kinds: readonly RequestBody["kind"][]) => Promise<readonly Sent[]>;
  /** Runs pending tasks, and returns the responses sent on the replica's outgoing connections since the last call. */
  readonly takeResponses: () => Promise<readonly ResponseBody[]>;
  /** Delivers a peer's response. `change` overrides fields of the frame. */
  readonly respond: (sent: Sent | undefined, body: ResponseBody, change?: Partial<Frame>) => void;
  /** Delivers a peer's request, and returns the array that will receive the responses. */
  readonly request: (
    from: Member,
    link: ConfigurationEntry,
    body: RequestBody,
    change?: Partial<Frame>,
  ) => ResponseBody[];
}

/** A member whose peers respond only when the test does so for them. */
export interface ScriptedMember extends Scripted, ReturnType<typeof buildGrowthHistory> {
  readonly b: Member;
  readonly c: Member;
}

const processOf = ({ node }: Member): ProposerId => `process-of-${node}` as ProposerId;

/** One sequence is shared by all replicas of a test, so that no two processes have the same id (R1). */
let drawn = 0;

const versions = { protocol: 9, localProtocol: 9 };

export async function startScriptedReplica(
  limits: Partial<ReplicaLimits> = {},
  disk?: MemoryDisk,
  commands?: Commands,
): Promise<Scripted> {
  const clock = new ManualClock();
  const store = createControlledStore(disk);
  const events: ReplicaEvent[] = [];
  let receive: FrameReceiver = () => {};
  let sent: { readonly frame: Frame; readonly to: string }[] = [];
  let responded: ResponseBody[] = [];
  const connections = new Map<string, PeerConnection>();
  const replica = await openReplica({
    node: "self" as NodeId,
    address: "memory://self",
    store,
    transport: {
      connect: (address) => {
        const connection = connections.get(address) ?? {
          ...versions,
          send: (frame) => {
            sent.push({ frame, to: address });
            for (const message of frame.messages) if (message.kind === "answer") responded.push(message.body);
          },
        };
        connections.set(address, connection);
        return connection;
      },
      listen: (receiver) => {
        receive = receiver;
      },
      close: () => Promise.resolve(),
    },
    clock,
    random: { uint32: () => ++drawn },
    // Membership monitoring and garbage collection are off by default, because their requests would interfere with the
    // script. Every promise is written, so that a script can delay the local vote by blocking the store.
    limits: { ...testLimits, watchMs: 1e9, settleMs: 1e9, volatilePromisesBytesMax: 0, ...limits },
    observe: (event) => events.push(event),
    failpoint: () => Promise.resolve(),
    ...(commands === undefined ? {} : { commands }),
  });
  const self: Member = { ...memberOf("self"), store: replica.status().store };
  const frameFrom = (from: Member, epoch: number, configuration: string): Omit<Frame, "messages"> => ({
    cluster: replica.status().cluster ?? cluster,
    from: { node: from.node, store: from.store, process: processOf(from) },
    to: self.store,
    epoch,
    configuration,
    durable: 1,
    seen: [],
  });
  return {
    replica,
    clock,
    store,
    events,
    self,
    take: async (...kinds) => {
      await clock.settle();
      const frames = sent;
      sent = [];
      return frames.flatMap(({ frame, to }) =>
        frame.messages.flatMap((message) =>
          message.kind === "question" && kinds.includes(message.body.kind) ? [{ to, frame, request: message }] : [],
        ),
      );
    },
    takeResponses: async () => {
      await clock.settle();
      const responses = responded;
      responded = [];
      return responses;
    },
    respond: (sent, body, change = {}) => {
      if (sent === undefined) throw new Error("there is no request to respond to");
      const { frame, request } = sent;
      const store = frame.to === "" ? memberOf("unknown").store : frame.to;
      const from: Member = { ...memberOf("peer"), store };
      const reply = { kind: "answer", attempt: request.attempt, process: frame.from.process, body } as const;
      receive(
        { ...frameFrom(from, frame.epoch, frame.configuration), messages: [reply], ...change },
        { ...versions, send: () => {} },
      );
    },
    request: (from, link, body, change = {}) => {
      const responses: ResponseBody[] = [];
      const back: PeerConnection = {
        ...versions,
        send: ({ messages }) => {
          for (const message of messages) if (message.kind === "answer") responses.push(message.body);
        },
      };
      const { epoch, id } = link.configuration;
      const messages = [{ kind: "question", attempt: 1, body }] as const;
      receive({ ...frameFrom(from, epoch, id), messages, ...change }, back);
      return responses;
    },
  };
}

/** Starts a replica that has formed a cluster and grown it to three members. */
export async function startScriptedMember(
  limits: Partial<ReplicaLimits> = {},
  disk?: MemoryDisk,
  commands?: Commands,
): Promise<ScriptedMember> {
  const scripted = await startScriptedReplica(limits, disk, commands);
  const { replica, self, clock, request } = scripted;
  const forming = replica.form();
  await clock.settle();
  await forming;
  const [b, c] = [memberOf("b"), memberOf("c")];
  const { configuration } = replica.status();
  if (configuration?.kind !== "stable") throw new Error("no cluster was formed");
  const growth = buildGrowthHistory([self, b, c], configuration.id);
  const adopted = request(b, growth.last, { kind: "adopt", links: [growth.first, growth.joint, growth.last] });
  await clock.settle();
  if (adopted[0]?.kind !== "adopted") throw new Error(`the configuration was not adopted: ${JSON.stringify(adopted)}`);
  return { ...scripted, ...growth, b, c };
}
