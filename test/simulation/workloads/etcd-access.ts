import type { Stream } from "@quorate/simulator/services";
import type { Calls } from "../../../apps/etcd/src/gateway/api.ts";
import { EtcdError, isEtcdError } from "../../../apps/etcd/src/wire/errors.ts";
import { PermissionType } from "../../../apps/etcd/src/wire/messages.ts";
import type { ClientProcess, Context } from "../context.ts";
import { slowdownFactor } from "../dimensions.ts";
import { EtcdFleet } from "../etcd-fleet.ts";
import type { Workload } from "./workload.ts";

const unavailable = 14;
const cancelled = new EtcdError(unavailable, "cancelled");

/** Changes permissions and competes for a lock through faulty gateways. Clients present certificate names. */
export class EtcdAccessWorkload implements Workload {
  readonly invariant = "the gateways agree on users and keys after the faults";
  readonly processes: readonly ClientProcess[];
  readonly #context: Context;
  readonly #stream: Stream;
  readonly #fleet: EtcdFleet<ClientProcess>;
  #leases = 0n;
  #holder: bigint | undefined;

  constructor(context: Context, createProcess: (name: string) => ClientProcess) {
    this.#context = context;
    this.#stream = context.simulation.stream.fork("etcd access workload");
    this.#fleet = new EtcdFleet(context, this.#stream, createProcess);
    this.processes = this.#fleet.processes;
  }

  async run(): Promise<void> {
    for (const index of [0, 1, 2]) this.#fleet.start(index);
    await Promise.all([this.#fleet.injectFaults(), this.#administer(), this.#compete(), this.#compete()]);
    this.#fleet.start(3);
  }

  async findUnfinishedWork(): Promise<string | undefined> {
    const responses = await Promise.all([0, 1, 2, 3].map((index) => this.#attempt("root", "hash", {}, { index })));
    const hashes = responses.map((response) => (response instanceof EtcdError ? response.message : response.hash));
    return typeof hashes[0] === "number" && new Set(hashes).size === 1 ? undefined : `the hashes are ${hashes.join()}`;
  }

  stop(): Promise<void> {
    return this.#fleet.close();
  }

  async #administer(): Promise<void> {
    const addUser = async (name: string): Promise<void> => {
      await Promise.all([
        this.#repeat("userAdd", { name, options: { noPassword: true } }),
        this.#repeat("roleAdd", { name }),
      ]);
      await this.#repeat("userGrantRole", { user: name, role: name });
    };
    await Promise.all(["root", "app"].map(addUser));
    await this.#repeat("authEnable", {});
    for (let round = 0; round === 0 || !this.#context.isOver(); round++) {
      // A grant with an unknown outcome can be applied at any later time, so each round has its own key.
      const key = Buffer.from(`key${round}`);
      const perm = { key, permType: PermissionType.readwrite };
      if ((await this.#attempt("root", "roleGrantPermission", { name: "app", perm })) instanceof EtcdError) continue;
      await this.#expectAccess(key, true);
      await this.#repeat("roleRevokePermission", { role: "app", key });
      await this.#expectAccess(key, false);
    }
  }

  async #expectAccess(key: Buffer, isPermitted: boolean): Promise<void> {
    const { count, report } = this.#context;
    for (const result of await Promise.all([
      this.#attempt("app", "put", { key }),
      this.#attempt("app", "range", { key }),
    ])) {
      if (isUnavailable(result)) continue;
      count(isPermitted ? "etcd request permitted" : "etcd request denied");
      if (isPermitted ? result instanceof EtcdError : !isEtcdError(result, "permissionDenied")) {
        const outcome = result instanceof EtcdError ? result.message : "success";
        report("a change of permissions applies at every gateway", "E8", `${key.toString()}: ${outcome}`);
      }
    }
  }

  async #compete(): Promise<void> {
    const { isOver, simulation, plan } = this.#context;
    while (!isOver()) {
      const id = ++this.#leases;
      // A repeated grant could bring the lease back after its revocation.
      if ((await this.#attempt("root", "leaseGrant", { id, ttl: 100_000 })) instanceof EtcdError) continue;
      while (!isOver()) {
        const call = new AbortController();
        const locking = this.#attempt(
          "root",
          "lock",
          { name: Buffer.from("lock"), lease: id },
          { signal: call.signal },
        );
        const result = await Promise.race([
          locking,
          simulation.time.sleep(this.#stream.between(20, 500) * slowdownFactor(plan)),
        ]);
        // The gateway learns of a cancellation only after the client has moved on.
        void this.#pause().then(() => call.abort(cancelled));
        if (result === undefined || result instanceof EtcdError) continue;
        await this.#hold(id, result.key);
        break;
      }
      await this.#repeat("leaseRevoke", { id });
    }
  }

  async #hold(id: bigint, key: Uint8Array): Promise<void> {
    const { count, report } = this.#context;
    if (this.#holder !== undefined) report("a lock has one holder", "E9", `${this.#holder} and ${id} hold it`);
    this.#holder = id;
    count("etcd lock held");
    await this.#pause();
    const read = await this.#attempt("root", "range", { key });
    if (!(read instanceof EtcdError) && read.count === 0) report("a lock stays held", "E9", `${id} has lost its key`);
    this.#holder = undefined;
  }

  /** Ends at any definite response, because an error such as "already exists" means that an earlier attempt succeeded. */
  async #repeat(name: keyof Calls, request: object): Promise<void> {
    while (isUnavailable(await this.#attempt("root", name, request))) this.#context.count("etcd request repeated");
  }

  async #attempt<Name extends keyof Calls>(
    commonName: string,
    name: Name,
    request: object,
    { index = this.#stream.below(3), signal = new AbortController().signal } = {},
  ): Promise<Awaited<ReturnType<Calls[Name]>> | EtcdError> {
    try {
      return await this.#fleet.gateways
        .at(index)!
        .call(name, request, { signal, credentials: { commonName, receivedAt: 0 } });
    } catch (error) {
      if (!(error instanceof EtcdError)) throw error;
      if (isUnavailable(error)) await this.#pause();
      return error;
    }
  }

  #pause(): Promise<void> {
    const { simulation, plan } = this.#context;
    return simulation.time.sleep(this.#stream.between(1, 300) * slowdownFactor(plan));
  }
}

function isUnavailable(result: unknown): boolean {
  return result instanceof EtcdError && result.code === unavailable;
}
