import { services } from "@quorate/protos/calls";
import { Endpoint } from "./connection/endpoint.ts";
import type { Method } from "./connection/method.ts";
import { QuorateError } from "./error.ts";
import { judge } from "./failure.ts";
import { type Health, healthCheck } from "./connection/health.ts";
import { integer } from "./input/integer.ts";
import { requireEndpoint } from "./input/url.ts";
import { invalid, requireOptions } from "./input/validate.ts";
import type { CallOptions, Runner } from "./operations/runner.ts";
import { status as codes } from "./status.ts";
import { now } from "./wait.ts";

/** The background collection of deleted keys, as far as the node takes part in it. */
export interface CollectionStatus {
  /** Deleted keys in the node's store that it knows of and that wait to be collected. */
  readonly waiting: number;
  /** Members that did not answer when the last one was tried: nothing is collected before they do. */
  readonly blockedBy: readonly string[];
  /** Deleted keys that left the node's store since it started. */
  readonly collected: number;
}

/** Whether a member holds what the others do, as far as the node that was asked knows. */
export interface MemberStanding {
  readonly name: string;
  readonly storeId: string;
  /** whole, catching up, or unheard: it did not answer when it was last asked. */
  readonly state: string;
  /** Registers that it is known to lack. */
  readonly missing: number;
  /** Milliseconds since it was last compared with a majority; undefined if it has not been since it started. */
  readonly comparedMs: number | undefined;
}

/** What a node knows of itself. */
export interface NodeStatus {
  readonly clusterId: string;
  /** The node's name. */
  readonly member: string;
  readonly epoch: number;
  readonly version: string;
  readonly storeId: string;
  /** blank, forming, joining, member or retired. */
  readonly stage: string;
  readonly joint: boolean;
  /** The level of formats that the cluster uses, as far as the node knows; 0 before it belongs to one, and at release 0.1.0. */
  readonly level: number;
  /** The level that the node's store has noted: releases that do not know it refuse the store. 0 at release 0.1.0. */
  readonly storeLevel: number;
  readonly members: number;
  readonly registers: number;
  /** The number of the last durable batch. */
  readonly durableSequence: number;
  readonly pendingOperations: number;
  readonly collection: CollectionStatus;
  /** How far each member is behind; none while two sets of members decide, and at nodes of release 0.1.0. */
  readonly standings: readonly MemberStanding[];
  /** Whether it listens beyond loopback without encryption. */
  readonly insecure: boolean;
  readonly machines: readonly string[];
}

/** Questions to one node in particular. They need no quorum, and no other node answers instead. */
export class Nodes {
  private readonly runner: Runner;

  constructor(runner: Runner) {
    this.runner = runner;
  }

  async status(endpoint: string, options: CallOptions = {}): Promise<NodeStatus> {
    const { header, ...rest } = await this.ask("status", endpoint, services.Maintenance.Status, {}, options);
    return {
      clusterId: header?.clusterId ?? "",
      member: header?.member ?? "",
      epoch: integer(header?.epoch ?? "0"),
      version: rest.version,
      storeId: rest.storeId,
      stage: rest.stage,
      joint: rest.joint,
      level: integer(rest.level),
      storeLevel: integer(rest.storeLevel),
      members: integer(rest.members),
      registers: integer(rest.registers),
      durableSequence: integer(rest.durableSequence),
      pendingOperations: integer(rest.pendingOperations),
      collection: {
        waiting: integer(rest.collection?.waiting ?? "0"),
        blockedBy: rest.collection?.blockedBy ?? [],
        collected: integer(rest.collection?.collected ?? "0"),
      },
      standings: rest.standings.map(({ name, storeId, state, missing, comparedMs }) => ({
        name,
        storeId,
        state,
        missing: integer(missing),
        comparedMs: comparedMs === undefined ? undefined : integer(comparedMs),
      })),
      insecure: rest.insecure,
      machines: rest.machines,
    };
  }

  async health(endpoint: string, options: CallOptions = {}): Promise<Health> {
    return this.ask("health", endpoint, healthCheck, null, options);
  }

  async ask<Request, Response>(
    name: string,
    endpoint: string,
    method: Method<Request, Response>,
    request: Request,
    options: CallOptions,
  ): Promise<Response> {
    requireOptions(options);
    const url = urlOf(endpoint);
    return this.runner.stoppable(name, options, async (timeoutMs, stop, interruption) => {
      if (stop.aborted) throw interruption("not-applied");
      const known = this.runner.find(url);
      const node = known ?? new Endpoint(url, this.runner.transport);
      try {
        const deadline = now() + timeoutMs;
        const connection = await node.connected(timeoutMs, stop);
        if (connection === "stopped") throw interruption("not-applied");
        if (connection !== "ready") throw await this.silent(url, connection === "failed");
        const answer = await node.unary(method, request, deadline - now(), stop);
        if (answer.kind === "answered") return answer.response;
        if (answer.kind === "refused") throw judge(answer.error, "read", url).error;
        throw answer.kind === "stopped"
          ? interruption("not-applied")
          : await this.silent(url, answer.kind === "unsent");
      } finally {
        if (known === undefined) node.retire();
      }
    });
  }

  private async silent(url: string, unreachable: boolean): Promise<QuorateError> {
    const why = unreachable ? "accepts no connection" : "did not answer in time";
    const mistake = unreachable ? await this.runner.transport.diagnose([url]) : "";
    return new QuorateError(`${url} ${why}${mistake}`, {
      reason: unreachable ? "UNREACHABLE" : "DEADLINE",
      outcome: "not-applied",
      retryable: true,
      code: unreachable ? codes.UNAVAILABLE : codes.DEADLINE_EXCEEDED,
      metadata: { endpoint: url },
    });
  }
}

function urlOf(endpoint: string): string {
  try {
    return requireEndpoint(endpoint);
  } catch (error) {
    throw invalid(error instanceof Error ? error.message : String(error));
  }
}
