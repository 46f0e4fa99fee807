import type { Json } from "@quorate/machine";
import { type EffectFailRequestReceived, cutText } from "@quorate/protos/codecs";
import type { RequestContext } from "../../assembly/services.ts";
import { invalidArgument } from "../../store/base/error.ts";
import { instanceOf } from "../../store/base/instance-register.ts";
import { parseOutput } from "../../actors/effects/output.ts";
import type { ClaimedEffect } from "../../actors/effects/attempts.ts";
import { type Poll, busyWindowMs, poll as pollEffects, workerPermission } from "../../actors/effects/poll.ts";
import { completeEffect, failEffect } from "../../actors/effects/results.ts";
import { workerKey } from "../../actors/effects/worker-lease.ts";
import { checkSize, checkText } from "../../store/kv/kv.ts";
import { checkTtl } from "../../store/leases/lease.ts";
import { requireMachine, registerOfInstance } from "../../actors/instances/execute.ts";
import { parseJson } from "../../store/base/parse-json.ts";
import { attemptTimeoutMs } from "../../actors/transitions/tag.ts";
import { decodeStamp } from "../../actors/transitions/code-stamp.ts";
import type { AccessRule, Call, Operation, Service } from "../operation.ts";
import { instanceRule, instanceWriteCost } from "./rules.ts";
import { type InputOf, type OutputOf, type Uint64, parseUint64 } from "./fields.ts";

export { unstorableOutput } from "../../actors/effects/output.ts";

/** The longest that one poll waits. */
export const waitMsMax = 30_000;
/** The maximum number of types, of effects to claim, and of running claims in one poll. */
export const countMax = 1_000;
const ttlMsDefault = 10_000;
const nameBytesMax = 512;
/**
 * The output is limited so that, if it is rejected and later retried from a failure record, it fits in the instance's
 * outbox.
 */
const outputBytesMax = 128 * 1024;
const dataBytesMax = 16 * 1024;
const messageLengthMax = 1_000;
const codeBytesMax = 256;
const retryAfterMsMax = 24 * 60 * 60_000;

/** The version of the machine that a worker is written for; 0 if it states none. */
interface Versioned {
  readonly version: string | number;
}

interface PollRequest extends Omit<InputOf<"pollEffects">, "version" | "sequence" | "running">, Versioned {
  readonly running: readonly (Pick<EffectClaim, "id" | "claim"> & Partial<EffectClaim>)[];
  readonly sequence: Uint64;
}

type EffectClaim = InputOf<"pollEffects">["running"][number];
type WireEffect = OutputOf<"pollEffects">["effects"][number];

/** The access rule for a request that names only the machine. */
export const workerRule: AccessRule<{ readonly machine: string }> = {
  permission: ({ machine }) => workerPermission(machine),
};

export const poll: Operation<PollRequest, { effects: readonly WireEffect[]; cancelled: readonly string[] }> = {
  ...workerRule,
  lane: "control",
  needsCaller: true,
  blocks: true,
  timeoutMs: ({ requestTimeoutMs }) => waitMsMax + 3 * requestTimeoutMs,
  async run(context, request, call) {
    const { claimed, cancelled } = await pollEffects(context, parsePollRequest(context, request, call));
    return { effects: claimed.map((each) => toWireEffect(context, each)), cancelled };
  },
};

/** A poll in a session, which costs a busy worker less than a unary call. */
export const shortPoll: Operation<PollRequest, OutputOf<"pollEffects">> = {
  ...workerRule,
  lane: "control",
  needsCaller: true,
  async run(context, request, call) {
    // The wait is short because an operation in a session cannot be cancelled.
    const waitMs = Math.min(request.waitMs, busyWindowMs(context));
    return { kind: "pollEffects", ...(await poll.run(context, { ...request, waitMs }, call)) };
  },
};

export const complete: Operation<Omit<InputOf<"completeEffect">, "version"> & Versioned, OutputOf<"completeEffect">> = {
  ...instanceRule("write", (request) => instanceWriteCost(request, request.outputJson.length)),
  async run(context, { machine, id, effectId, claim, outputJson, version }, { deadline }) {
    const register = registerOfInstance(requireMachine(context, machine), id);
    checkText("effect_id", effectId, nameBytesMax);
    if (claim !== "") checkText("claim", claim, nameBytesMax);
    const output = parseOutput(() => parseJsonField(context, "output", outputJson, outputBytesMax));
    const report = { effectId, claim: claim || undefined, ...output, version: parseWorkerVersion(version) };
    return { kind: "completeEffect", accepted: await completeEffect(context, register, report, deadline) };
  },
};

export const fail: Operation<Omit<EffectFailRequestReceived, "version"> & Versioned, { accepted: boolean }> = {
  ...instanceRule("write", (request) => instanceWriteCost(request, request.dataJson.length)),
  async run(
    context,
    { machine, id, claim, message, code, dataJson, stack, permanent, retryAfterMs, version },
    { deadline },
  ) {
    const register = registerOfInstance(requireMachine(context, machine), id);
    checkText("claim", claim, nameBytesMax);
    if (code !== "") checkText("code", code, codeBytesMax);
    const data = parseJsonField(context, "data", dataJson, dataBytesMax);
    const error = {
      message: cutText(message, messageLengthMax).toWellFormed(),
      ...(code !== "" && { code }),
      ...(data !== undefined && { data }),
      ...(stack !== "" && { stack }),
      isPermanent: permanent,
      // The delay often comes from another system, and rejecting it would lose the report.
      retryAfterMs: Math.min(retryAfterMs, retryAfterMsMax) || undefined,
    };
    const report = { claim, error, version: parseWorkerVersion(version) };
    return { accepted: await failEffect(context, register, report, deadline) };
  },
};

export const Effect: Service<"Effect"> = { Poll: poll, Complete: complete, Fail: fail };

function parsePollRequest(context: RequestContext, request: PollRequest, call: Call): Poll {
  const { deadline, signal } = call;
  const { machine, types, limit, worker: name, running } = request;
  const hosted = requireMachine(context, machine);
  if (types.length === 0) throw invalidArgument("types", "types must list at least one effect type");
  for (const [field, count] of Object.entries({ types: types.length, limit, running: running.length })) {
    if (count > countMax) throw invalidArgument(field, `${field} must be at most ${countMax}, got ${count}`);
  }
  for (const type of types) checkText("type", type, nameBytesMax);
  for (const { claim } of running) checkText("claim", claim, nameBytesMax);
  if (name !== "") checkText("worker", name, nameBytesMax);
  else if (request.ttlMs !== 0) throw invalidArgument("ttl", "a TTL requires a worker id");
  const ttlMs = request.ttlMs || ttlMsDefault;
  checkTtl(ttlMs);
  const now = context.clock.now();
  // The worker's lease is renewed only when the poll returns, so the wait must stay well below its TTL.
  const leaseWaitMs = name !== "" && running.length > 0 ? ttlMs / 5 : waitMsMax;
  const waitMs = Math.min(request.waitMs, waitMsMax, leaseWaitMs, 0.9 * (deadline - now));
  return {
    machine,
    types: [...new Set(types)],
    limit,
    version: parseWorkerVersion(request.version),
    until: now + waitMs,
    lease: name === "" ? undefined : { key: workerKey(context, machine, name), ttlMs },
    running: new Map(running.map(({ id, claim }) => [claim, registerOfInstance(hosted, id)])),
    finished: new Set(running.filter((each) => each.finished).map(({ claim }) => claim)),
    preparing: new Set(running.filter((each) => each.preparing).map(({ claim }) => claim)),
    sequence: Number(request.sequence),
    signal,
    isClosed: () => call.isClosed(),
  };
}

function parseWorkerVersion(given: Versioned["version"]): number | undefined {
  return parseUint64("version", given) || undefined;
}

function parseJsonField(context: RequestContext, field: string, text: string, bytesMax: number): Json | undefined {
  checkSize(field, Buffer.byteLength(text), Math.min(bytesMax, Math.floor(context.valueBytesMax / 4)));
  return text === "" ? undefined : (parseJson(field, text) as Json);
}

function toWireEffect({ machines }: RequestContext, { register, effect }: ClaimedEffect): WireEffect {
  const { machine, id } = instanceOf(register);
  const { id: effectId, claim = "", name, type, input: inputJson = "", attempt, onDone, code } = effect;
  const hosted = machines.get(machine);
  const { fingerprint, version } = decodeStamp(code, hosted);
  // Another version of the code may define the transition with an input.
  const isIgnored =
    onDone === undefined || (hosted?.transitions[onDone] === false && hosted.fingerprint === fingerprint);
  return {
    id,
    effectId,
    claim,
    name,
    type,
    inputJson,
    attempt,
    timeoutMs: attemptTimeoutMs(effect),
    usesOutput: !isIgnored,
    version,
    traceparent: effect.trace ?? "",
  };
}
