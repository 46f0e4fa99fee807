import { type CallOptions, type Client, type Member, type Members, QuorateError } from "@quorate/client";
import { idOf, rosterKey } from "../gateway/namespace.ts";

/** A member that `etcdctl member add` has announced. etcd adds a member before it starts, and quorate afterwards. */
export interface Admission {
  /** The member's ID, in decimal. */
  readonly id: string;
  readonly peerUrl: string;
  readonly isLearner: boolean;
  /** The node's name, set once it has joined. From then on, the admission only maps that name to the member's ID. */
  readonly name?: string;
  /** The name of the node that runs as this learner, by which it finds its admission from a new URL. */
  readonly learnerName?: string;
}

/** A member as etcd's clients see it. */
export interface Seat {
  readonly id: bigint;
  readonly peerUrl: string;
  /** Undefined until it has started. */
  readonly node: Member | undefined;
  /** Undefined for an initial member, or one that `quorate member add` added. */
  readonly admission: Admission | undefined;
  readonly hasJoined: boolean;
}

export interface RosterView {
  readonly cluster: Members;
  readonly seats: readonly Seat[];
  readonly revision: string | undefined;
}

type RosterClient = Pick<Client, "members" | "get" | "compareAndSet">;

const attemptsMax = 10;

/** Combines the cluster's configuration with the admissions, which one native key holds as JSON. */
export class Roster {
  readonly #client: RosterClient;
  readonly #namespace: string;

  constructor(client: RosterClient, namespace: string) {
    this.#client = client;
    this.#namespace = namespace;
  }

  async read(options?: CallOptions): Promise<RosterView> {
    const { clusterId } = await this.#client.members(options);
    const entry = await this.#client.get(rosterKey(this.#namespace, clusterId), options);
    // The configuration is the node's own view, which the read has brought up to date.
    const cluster = await this.#client.members(options);
    const admissions = entry === undefined ? [] : (JSON.parse(Buffer.from(entry.value).toString()) as Admission[]);
    return { cluster, seats: seatsOf(cluster, admissions), revision: entry?.revision };
  }

  /** Changes the admissions atomically, and drops those of former members. */
  async update(change: (admissions: readonly Admission[], view: RosterView) => readonly Admission[]): Promise<void> {
    for (let attempt = 1; ; attempt++) {
      const view = await this.read();
      const { cluster, seats, revision } = view;
      const admissions = seats.flatMap(({ admission, node, hasJoined }) =>
        admission && node && hasJoined ? { ...admission, name: node.name } : (admission ?? []),
      );
      const [key, value] = [rosterKey(this.#namespace, cluster.clusterId), JSON.stringify(change(admissions, view))];
      try {
        await this.#client.compareAndSet(key, revision === undefined ? { absent: true } : { revision }, value);
        return;
      } catch (error) {
        const isConflict = error instanceof QuorateError && ["REVISION_MISMATCH", "KEY_EXISTS"].includes(error.reason);
        if (!isConflict || attempt === attemptsMax) throw error;
      }
    }
  }
}

function seatsOf({ clusterId, members, standbys = [] }: Members, admissions: readonly Admission[]): readonly Seat[] {
  const pending = admissions.filter(({ name }) => name === undefined);
  const joined = members.map((node): Seat => {
    const admission =
      pending.find(({ peerUrl }) => peerUrl === node.peerUrl) ?? admissions.find(({ name }) => name === node.name);
    const id = admission === undefined ? idOf(`${clusterId}/members/${node.name}`) : BigInt(admission.id);
    return { id, peerUrl: node.peerUrl, node, admission, hasJoined: true };
  });
  const waiting = pending
    .filter((admission) => !joined.some((seat) => seat.admission === admission))
    .map((admission): Seat => {
      const node = standbys.find(({ peerUrl }) => peerUrl === admission.peerUrl);
      return { id: BigInt(admission.id), peerUrl: admission.peerUrl, node, admission, hasJoined: false };
    });
  return [...joined, ...waiting];
}

/** A cluster with a witness has at most two voters. */
export function hasRoomForVoter({ members }: Members): boolean {
  return members.length < 3 || members.every(({ role }) => role !== "witness");
}
