import { services } from "@quorate/protos/codecs";
import { majority } from "@quorate/synod";
import type { ServiceError } from "../../store/base/error.ts";
import type { ClusterView } from "../directory/local-role.ts";
import type { Registration } from "./registration.ts";
import { fromWireView } from "./view.ts";

/** A member's own report of its configuration. */
export interface Report {
  readonly store: string;
  readonly view: ClusterView;
}

/**
 * Whether a removed store may be erased (G8): a majority of the members of a stable configuration without it have
 * adopted its removal. Until then the store may be needed to inform them of that configuration (R11). Pure.
 */
export function mayErase(store: string, removal: ClusterView, reports: readonly Report[]): boolean {
  const adopted = reports.filter(({ view }) => view.cluster === removal.cluster && view.epoch >= removal.epoch);
  return [removal, ...adopted.map(({ view }) => view)].some(({ members, joining }) => {
    if (joining.length > 0 || members.some((member) => member.store === store)) return false;
    const confirming = members.filter((member) => adopted.some((report) => report.store === member.store));
    return confirming.length >= majority(members.length);
  });
}

/** What the members report about a removed store. */
export interface Retirement {
  /** Whether the cluster wants the node back as a standby. */
  readonly isInvited: boolean;
  /** Whether a member rejected the node's credentials. */
  readonly isRejected: boolean;
  readonly mayErase: boolean;
  /** The newest configuration that a member reported. */
  readonly view: ClusterView;
}

/**
 * Queries the members that remained after a removal, and their successors. `removal` is the last view of the removed
 * store.
 */
export async function queryRetirement(
  registration: Pick<Registration, "ask">,
  self: { readonly store: string; readonly token: string | undefined },
  removal: ClusterView,
  seeds: readonly string[] = [],
): Promise<Retirement> {
  const request = { storeId: self.store, token: self.token ?? "" };
  const reports: (Report & { readonly invited: boolean })[] = [];
  const queried = new Set<string>();
  let isRejected = false;
  let view = removal;
  const queryMember = async (url: string): Promise<void> => {
    queried.add(url);
    try {
      const response = await registration.ask(url, services.Standby.Heartbeat, request);
      if (response.view?.clusterId !== removal.cluster) return;
      const report = { ...response, store: response.storeId, view: fromWireView(response.view) };
      reports.push(report);
      if (report.view.epoch > view.epoch) view = report.view;
    } catch (error) {
      isRejected ||= (error as ServiceError).reason === "UNAUTHENTICATED";
    }
  };
  for (;;) {
    const urls = new Set([...view.members.map(({ address }) => address), ...seeds].filter((url) => !queried.has(url)));
    if (urls.size === 0) break;
    await Promise.all([...urls].map(queryMember));
  }
  const isInvited = reports.some(({ invited }) => invited);
  return { isInvited, isRejected, mayErase: mayErase(self.store, removal, reports), view };
}
