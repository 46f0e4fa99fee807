import { decodeState } from "@quorate/machine";
import type { ListedEntry } from "@quorate/replica";
import { instancePrefix } from "../../store/base/instance-register.ts";
import { type Page, type PageQuery, listPage } from "../../store/kv/list.ts";
import { requireMachine, migratedPayload } from "./execute.ts";
import type { MachineContext } from "../transitions/context.ts";
import { isStateless } from "../transitions/tag.ts";

export interface StateEntry {
  readonly id: string;
  readonly state: unknown;
  readonly revision: string;
  readonly version: number;
  readonly tag: string | undefined;
}

/** Lists the instances of a machine that hold a state. */
export function listStates(
  node: MachineContext,
  { machine: name, ...query }: PageQuery & { readonly machine: string },
  deadline: number,
): Promise<Page<StateEntry>> {
  const machine = requireMachine(node, name);
  const namespace = instancePrefix(name);
  const toStateEntry = async ({ key, current }: ListedEntry): Promise<StateEntry> => {
    const id = key.slice(namespace.length);
    const { revision, version, tag } = current;
    const state = decodeState(machine, await migratedPayload(node, machine, id, current));
    return { id, state, revision, version, tag };
  };
  return listPage(node, { ...query, keysOnly: false, namespace }, deadline, (entries) =>
    Promise.all(entries.filter(({ current }) => !isStateless(current)).map(toStateEntry)),
  );
}
