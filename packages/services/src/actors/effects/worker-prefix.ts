import { leasePrefix } from "../../store/leases/content.ts";
import { ttlLeasePrefix } from "../../store/leases/lease.ts";

/** The register prefix of worker leases. It is in the range that users can neither name nor list. */
export const workerPrefix: string = `${leasePrefix}${ttlLeasePrefix}worker.`;
