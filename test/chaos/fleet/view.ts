import { withTimeout } from "@quorate/harness/wait";
import { services } from "@quorate/protos";
import { connectRawNode } from "../../cluster/support/raw.ts";

/** A member as a node knows it. */
export interface ViewedMember {
  readonly name: string;
  readonly storeId: string;
  readonly role?: string;
}

/** How one node sees itself and the cluster. */
export interface View {
  readonly stage: string;
  readonly storeId: string;
  readonly epoch: number;
  readonly joint: boolean;
  /** The members of the current configuration. In a joint configuration, these are the old members. */
  readonly members: readonly ViewedMember[];
  readonly registers: number;
}

const REQUEST_TIMEOUT_MS = 1_500;

/** Fetches one node's view; undefined if the request times out. */
export async function fetchView(url: string): Promise<View | undefined> {
  const node = connectRawNode(url);
  try {
    const responses = Promise.all([
      node.call(services.Maintenance.Status, {}),
      node.call(services.Cluster.MemberList, {}),
    ]);
    const [status, list] = await withTimeout(`the view of ${url}`, REQUEST_TIMEOUT_MS, responses);
    if (status.kind !== "answered") return undefined;
    const { stage, storeId, registers } = status.response;
    const known = list.kind === "answered" ? list.response : undefined;
    const members = (known?.members ?? []).map(({ name, storeId: store, role }) => ({ name, storeId: store, role }));
    const own = { stage, storeId, registers: Number(registers) };
    return { ...own, epoch: Number(known?.header?.epoch ?? 0), joint: known?.joint ?? false, members };
  } catch {
    return undefined;
  } finally {
    node.close();
  }
}
