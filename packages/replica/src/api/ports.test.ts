import { expect, it, onTestFinished } from "vitest";
import { reconfigure } from "../test-support/cluster.test-support.ts";
import { startVirtualCluster } from "../test-support/virtual-cluster.test-support.ts";
import type { PeerConnection, ReplicaEvent, Transport } from "./ports.ts";

type Versions = Partial<Record<"protocol" | "localProtocol", number | undefined>>;

/** Starts the member a, and b, whose transport reports other versions on its outgoing and incoming connections. */
async function start(outgoing: Versions, incoming: Versions) {
  const cluster = await startVirtualCluster(["a"], 1);
  onTestFinished(() => cluster.close());
  const plain = cluster.network.transport("memory://b");
  const wrappers = new Map<PeerConnection, PeerConnection>();
  const wrap = (connection: PeerConnection, versions: Versions): PeerConnection => {
    const { protocol, localProtocol } = connection;
    const send: PeerConnection["send"] = (frame) => connection.send(frame);
    const wrapper = wrappers.get(connection) ?? Object.assign({ protocol, localProtocol, send }, versions);
    wrappers.set(connection, wrapper);
    return wrapper;
  };
  const transport: Transport = {
    connect: (address) => wrap(plain.connect(address), outgoing),
    listen: (receive) => plain.listen((frame, from) => receive(frame, wrap(from, incoming))),
    close: () => plain.close(),
  };
  const errors: string[] = [];
  const observe = (event: ReplicaEvent) => void (event.kind === "error" && errors.push(event.error.message));
  await cluster.start("b", { transport, observe });
  return { errors, addB: () => reconfigure(cluster.node("a"), cluster.nodes) };
}

it.each([undefined, 8])("a replica does not open on a transport whose localProtocol is %s", async (localProtocol) => {
  await expect(start({ localProtocol }, {})).rejects.toThrow(/its localProtocol is .*set localProtocol: 9/);
});

it.each<Versions>([{ protocol: 8 }, { protocol: undefined }, { localProtocol: undefined }])(
  "a replica ignores the frames of a connection with %o, and reports that once",
  async (versions) => {
    const { errors, addB } = await start({}, versions);
    await expect(addB()).rejects.toMatchObject({ reason: "MEMBER_UNREACHABLE" });
    expect(errors).toEqual([expect.stringMatching(/^ignoring the frames of a: .* peer protocol version 9, but/)]);
  },
);

it.each<Versions>([{ protocol: 10 }, { localProtocol: 10 }])(
  "a replica works with a later version: %o",
  async (later) => {
    const { errors, addB } = await start(later, later);
    await addB();
    expect(errors).toEqual([]);
  },
);
