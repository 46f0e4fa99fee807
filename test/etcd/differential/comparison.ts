import { isDeepStrictEqual } from "node:util";
import { expect } from "vitest";
import { type Random, createSeededRandom } from "../../chaos/random.ts";
import { type Call, Endpoint, type Method, type Reply, errorOf } from "./endpoint.ts";
import { type Exception, correct, isDenial, isOpen, isUncheckedInOldEtcd, normalize } from "./exceptions.ts";
import { Requests } from "./requests.ts";

export type Choices = readonly (readonly [weight: number, step: () => Promise<unknown>])[];

/** The users who have a password, besides root. */
export const users: readonly string[] = ["alice", "bob", "zoë"];

/** Sends each request to etcd and to the gateway, and fails at the first difference. */
export class Comparison {
  /** The number of calls whose replies were compared. */
  compared = 0;
  isAuthEnabled = false;
  readonly tally: Record<string, number> = {};
  /** The revisions of the successful compactions. */
  readonly compactions: number[] = [];
  readonly random: Random;
  readonly draw: Requests;
  readonly etcd: Endpoint;
  readonly gateway: Endpoint;
  readonly #seed: number;
  readonly #isOldEtcd: boolean;

  constructor(seed: number, etcdUrl: string, etcdVersion: string, gatewayUrl: string) {
    this.#seed = seed;
    this.#isOldEtcd = Number(etcdVersion.split(".")[2]) < 30;
    this.random = createSeededRandom(seed);
    this.draw = new Requests(this.random);
    this.etcd = new Endpoint(etcdUrl);
    this.gateway = new Endpoint(gatewayUrl);
  }

  get endpoints(): readonly Endpoint[] {
    return [this.etcd, this.gateway];
  }

  anyUser(): string {
    if (this.random.chance(0.08)) return this.random.pick(["anonymous", "forged", "revoked"]);
    return this.random.chance(0.3) ? "root" : this.random.pick(users);
  }

  async run(count: number, choices: Choices): Promise<void> {
    const steps = choices.flatMap(([weight, step]) => Array.from({ length: weight }, () => step));
    for (let done = 0; done < count; done++) await this.random.pick(steps)();
  }

  /** Chooses the API of a call. */
  prepare(method: Method, request: object, user = "root"): Call {
    return { api: method === "Watch" || this.random.chance(0.2) ? "json" : "grpc", method, request, user };
  }

  /** Resolves with the gateway's reply. */
  async call(method: Method, request: object, user = "root"): Promise<Reply> {
    const call = this.prepare(method, request, user);
    const pending = this.gateway.call(call);
    if (this.isAuthEnabled && user !== "root") {
      if (this.#isOldEtcd && isUncheckedInOldEtcd(call) && isDenial(await pending)) {
        this.except("stricter than 3.5.16");
        return await pending;
      }
      if (isOpen(call)) {
        this.except("open as in 3.5.16");
        return await this.settle(call, [this.etcd.call({ ...call, user: "root" }), pending]);
      }
    }
    return await this.settle(call, [this.etcd.call(call), pending]);
  }

  /** Compares the replies of etcd and the gateway to a call, and resolves with the latter. */
  async settle(call: Call, pending: readonly Promise<Reply>[]): Promise<Reply> {
    const [expected, reply] = (await Promise.all(pending)) as [Reply, Reply];
    this.compare(call, [correct(call, expected), reply]);
    this.compared++;
    this.draw.revision = Math.max(this.draw.revision, Number(reply.header?.revision ?? 0));
    for (const name of [call.api, errorOf(reply) ?? call.method]) this.count(name);
    return reply;
  }

  compare(subject: unknown, replies: readonly unknown[]): void {
    const [etcd, gateway] = replies.map(normalize);
    if (isDeepStrictEqual(gateway, etcd)) return;
    expect(gateway, `SEED=${this.#seed}, request ${this.compared}: ${JSON.stringify(subject)}`).toEqual(etcd);
  }

  except(name: Exception): void {
    this.count(`exception: ${name}`);
  }

  count(name: string): void {
    this.tally[name] = (this.tally[name] ?? 0) + 1;
  }
}
