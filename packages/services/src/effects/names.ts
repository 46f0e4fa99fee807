import { leasePrefix } from "../leases/content.ts";
import { ttlLeasePrefix } from "../leases/lease.ts";

const instancePrefix = "machine/";

/** The leases of workers are in the range that users can neither name nor list. */
export const workerPrefix: string = `${leasePrefix}${ttlLeasePrefix}worker.`;

/** The prefix of the registers of a machine's instances. */
export function prefixOf(machine: string): string {
  return `${instancePrefix}${machine}/`;
}

/** The machine and id of an instance's register. */
export function instanceOf(register: string): { readonly machine: string; readonly id: string } {
  const end = register.indexOf("/", instancePrefix.length);
  return { machine: register.slice(instancePrefix.length, end), id: register.slice(end + 1) };
}
