import type { BackupEntry } from "@quorate/client";
import type { GatewayOptions } from "../../../apps/etcd/src/gateway/api.ts";
import { allKeys } from "../../etcd/support/checked-load.ts";
import type { RevisionHistory } from "../../etcd/support/revision-history.ts";
import type { ClientProcess, Context } from "../context.ts";
import { SimulatedGateway } from "../etcd-gateway.ts";
import type { Workload } from "./workload.ts";

/** A backup that was taken while the gateways were running. */
export interface EtcdBackup {
  readonly entries: readonly BackupEntry[];
  readonly options: Pick<GatewayOptions, "namespace" | "sizes">;
  /** The highest revision that any caller had seen when the backup started. */
  readonly floor: number;
  /** All revisions of the original cluster, including those after the backup. */
  readonly history: RevisionHistory;
}

/** Two gateways that race to adopt a restored namespace. */
export class EtcdRestoreWorkload implements Workload {
  readonly invariant = "the gateways open a restored namespace";
  readonly processes: readonly ClientProcess[];
  readonly #context: Context;
  readonly #backup: EtcdBackup;
  readonly #gateways: SimulatedGateway[] = [];

  constructor(context: Context, createProcess: (name: string) => ClientProcess, backup: EtcdBackup) {
    this.#context = context;
    this.#backup = backup;
    this.processes = ["gateway1", "gateway2"].map(createProcess);
  }

  async run(): Promise<void> {
    for (const process of this.processes) {
      const options: GatewayOptions = {
        ...this.#backup.options,
        client: process.client,
        name: process.name,
        clientUrls: [],
        peerUrl: process.name,
        transport: () => Promise.reject(new Error("no connection")),
        onError: () => {},
        onFatal: ({ message }) => this.#context.report("the log stays readable", "E4", message),
      };
      this.#gateways.push(new SimulatedGateway(this.#context, process, options));
    }
  }

  findUnfinishedWork(): Promise<string | undefined> {
    return Promise.all(this.#gateways.map((gateway) => this.#check(gateway))).then(() => undefined, String);
  }

  async stop(): Promise<void> {
    await Promise.all(this.#gateways.map((each) => each.enter((gateway) => gateway.close())));
  }

  async #check(gateway: SimulatedGateway): Promise<void> {
    const [{ report }, { floor, history }] = [this.#context, this.#backup];
    // Restored leases may have expired since the first revision.
    const revision = await gateway.enter(({ metrics }) => metrics.compactRevision);
    if (revision <= history.highest)
      report("a restore reuses no revision", "E6", `it starts at ${revision}, and ${history.highest} was issued`);
    if (revision >= 1e14) report("a restored revision has at most 14 digits", "E6", `it starts at ${revision}`);
    const found = history.findRevisionWith((await gateway.call("range", { ...allKeys, revision })).kvs);
    if (found < floor)
      report("a backup holds one recent revision", "E4", `expected at least revision ${floor}, got ${found}`);
  }
}
