import { Server, ServerCredentials, type ServerWritableStream } from "@grpc/grpc-js";
import { eventually } from "@quorate/harness/wait";
import { type ChangeOptionsReceived, services } from "@quorate/protos";
import { expect, it } from "vitest";
import { Slot } from "../fleet/slot.ts";
import type { View } from "../fleet/view.ts";
import { createSeededRandom } from "../random.ts";
import { Administrator } from "./administrator.ts";
import { FaultLog } from "./fault-log.ts";

const seed = Number(process.env["SEED"]);

it(`the administrator keeps a joining node running while the outcome of its membership change is unknown (seed ${seed})`, async () => {
  const requestEpochs: string[] = [];
  const nodes = await startSilentNodes((epoch) => requestEpochs.push(epoch));
  const slots = ["n1", "n2", "n3", "n4"].map((name) => createSlot(name, nodes.port));
  const newcomer = slots[3];
  const members = slots.slice(0, 3).map(({ name }) => ({ name, storeId: `store of ${name}` }));
  let epoch = 5;
  let dismissed = 0;
  const fleet = {
    slots,
    slot: (name: string) => slots.find((slot) => slot.name === name) as Slot,
    fetchViews: async () =>
      new Map(
        members.map(({ name, storeId }): [string, View] => [
          name,
          { stage: "member", storeId, epoch, joint: false, members, registers: 0 },
        ]),
      ),
    startNode: async (slot: Slot) => {
      slot.enlisted = true;
    },
    retireNode: async (slot: Slot) => {
      if (slot === newcomer && slot.enlisted) dismissed++;
      slot.enlisted = false;
    },
  };
  const stop = new AbortController();
  const tally = new FaultLog(() => undefined);
  const work = new Administrator({
    fleet,
    random: createSeededRandom(seed),
    tally,
    stop: stop.signal,
    pauseMaxMs: 0,
  }).run();
  try {
    await eventually("a change that adds a node", () => newcomer?.enlisted && requestEpochs.length > 0);
    const before = requestEpochs.length;
    // The administrator cleans up between changes.
    await eventually("two more changes", () => requestEpochs.length > before + 1);
    expect(dismissed).toBe(0);
    expect(new Set(requestEpochs)).toEqual(new Set(["5"]));
    await eventually("the node to be stopped", () => {
      epoch += 2;
      return dismissed > 0;
    });
  } finally {
    stop.abort();
    await work;
    nodes.close();
  }
});

interface ChangeRequest {
  readonly options: ChangeOptionsReceived | null;
}

/** Fake nodes that accept every change and never report its outcome. */
async function startSilentNodes(
  onRequest: (expectedEpoch: string) => void,
): Promise<{ readonly port: number; readonly close: () => void }> {
  const endWithoutResult = (call: ServerWritableStream<ChangeRequest, unknown>): void => {
    onRequest(call.request.options?.expectedEpoch ?? "none");
    call.end();
  };
  const server = new Server();
  server.addService(services.Cluster, {
    MemberAdd: endWithoutResult,
    MemberRemove: endWithoutResult,
    MemberReplace: endWithoutResult,
    Reconfigure: endWithoutResult,
  });
  const port = await new Promise<number>((resolve, reject) => {
    server.bindAsync("127.0.0.1:0", ServerCredentials.createInsecure(), (error, bound) =>
      error === null ? resolve(bound) : reject(error),
    );
  });
  return { port, close: () => server.forceShutdown() };
}

function createSlot(name: string, port: number): Slot {
  const noop = async (): Promise<void> => undefined;
  const disk = {
    directory: "",
    kind: "limit of file sizes" as const,
    fill: noop,
    free: noop,
    wipe: noop,
    close: () => undefined,
  };
  return new Slot({
    name,
    port,
    url: `http://127.0.0.1:${port}`,
    disk,
    flags: [],
    env: {},
    by: [],
    onEnd: () => undefined,
  });
}
