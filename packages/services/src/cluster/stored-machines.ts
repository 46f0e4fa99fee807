import type { Replica } from "@quorate/replica";
import { instanceOf, machinePrefix } from "../store/base/instance-register.ts";

const pageEntries = 64;
/** Bounds the time that a long run of deleted instances can take. */
const pagesMax = 1_024;

/** Lists the state machines that have instances in the local store. It skips to the next machine at the first instance. */
export async function listStoredMachines(replica: Pick<Replica, "inspect">): Promise<readonly string[]> {
  const names: string[] = [];
  let after: string | undefined;
  for (let pages = 0; pages < pagesMax; pages++) {
    const { registers, last } = await replica.inspect({ prefix: machinePrefix, after, entriesMax: pageEntries });
    const instance = registers.find(({ content }) => content.kind === "value");
    if (instance === undefined && last) break;
    const name = instance && instanceOf(instance.key).machine;
    if (name !== undefined) names.push(name);
    // "0" is the character after the slash that ends the name.
    after = name === undefined ? registers.at(-1)?.key : `${machinePrefix}${name}0`;
  }
  return names;
}
