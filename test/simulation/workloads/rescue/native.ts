import { type BackupEntry, QuorateError } from "@quorate/client";
import { machinePrefix, parseTag, registerOfKey } from "@quorate/services/internal";
import { streamOf } from "@quorate/simulator/services";
import { createHandlers } from "../../../actors/handlers.ts";
import { order } from "../../../actors/machines.ts";
import { type ClientProcess, type Context, classifyFailure, takeBackup } from "../../context.ts";
import { sleep } from "../../globals.ts";
import type { CreateProcess, RescuePhase, RescueScenario, Restored } from "../../rescue.ts";
import { EffectLimitWorkload } from "../effect-limits.ts";
import { StoreWorkload } from "../store.ts";
import type { Activity, Turn } from "./activity.ts";
import { leasedKeys, lockUsers, orders } from "./coordination.ts";
import { foldedLog, plainLog, ringWriter } from "./logs.ts";

const invariant = "after a rescue, new writes are linearizable and background work completes";

/** Runs two of the features that span registers before and after a rescue, and checks a history on rescued keys (R45). */
export class NativeRescue implements RescueScenario {
  readonly phaseMs = 700;
  readonly mixesAges = true;
  readonly #seed: number;
  readonly #activities: readonly Activity[];
  readonly #hasOrders: boolean;
  readonly #hasLimits: boolean;
  #repairs: readonly string[] = [];
  /** Above the ids of the history's requests, because both are written as values. */
  #lastToken = 100_000;

  constructor(seed: number) {
    this.#seed = seed;
    const features = [plainLog, foldedLog, ringWriter, leasedKeys, lockUsers, orders, "limits" as const];
    const chosen = streamOf(seed).fork("rescued features").shuffled(features).slice(0, 2);
    this.#activities = chosen.flatMap((create) => (create === "limits" ? [] : [create()]));
    [this.#hasOrders, this.#hasLimits] = [chosen.includes(orders), chosen.includes("limits")];
  }

  before(context: Context, createProcess: CreateProcess): RescuePhase {
    const step: Activity["step"] = async ({ client }) => {
      for (const key of context.plan.keys) await client.put(key, String(++this.#lastToken));
      await sleep(200);
    };
    return this.#createPhase(context, createProcess, [...this.#activities, { callers: 1, step }], false);
  }

  after(context: Context, createProcess: CreateProcess, { entries, repairs }: Restored): RescuePhase {
    this.#repairs = repairs;
    const { plan, history, count } = context;
    for (const subject of plan.keys) {
      const entry = entries.find(({ key }) => key === registerOfKey(subject));
      if (entry === undefined) continue;
      const value = Buffer.from(entry.payload).toString();
      const put = { ...history.createRequest([{ kind: "put", subject }]), id: Number(value) };
      history.record("restore", put, history.nextTimestamp(), "unknown");
      history.recordRead("restore", subject, history.nextTimestamp(), value);
    }
    const [phase, store] = [
      this.#createPhase(context, createProcess, this.#activities, true),
      new StoreWorkload(context),
    ];
    return {
      ...phase,
      async run(processes) {
        await Promise.all([phase.run(processes), ...processes.map((each) => each.spawn(() => store.runClient(each)))]);
        store.allowExpiry();
      },
      async findUnfinishedWork(auditor) {
        const left = await phase.findUnfinishedWork(auditor);
        if (left !== undefined) return left;
        await store.readAll(auditor);
        count(history.check() ? "history decided" : "history undecided");
        return undefined;
      },
    };
  }

  #createPhase(
    context: Context,
    createProcess: CreateProcess,
    activities: readonly Activity[],
    isRescued: boolean,
  ): RescuePhase {
    const stream = context.simulation.stream.fork("rescue workload");
    const processes = [createProcess("c1"), createProcess("c2")] as const;
    // Both phases draw the same limits.
    const limits = this.#hasLimits ? new EffectLimitWorkload(context, createProcess, streamOf(this.#seed)) : undefined;
    const fail = (detail: string): void => context.report(invariant, "R45", detail);
    const turnOf = ({ client }: ClientProcess): Turn => ({
      client,
      stream,
      token: ++this.#lastToken,
      isRescued,
      repairs: this.#repairs,
      fail,
    });
    const onError = (error: unknown): string => {
      if (error instanceof QuorateError && ["CORRUPT", "TRANSITION_FAILED"].includes(error.reason)) fail(error.message);
      else classifyFailure(context, error);
      return String(error);
    };
    const repeat = async (activity: Activity, process: ClientProcess): Promise<void> => {
      while (!context.isOver()) {
        await activity
          .step(turnOf(process))
          .then(() => context.count(`step ${isRescued ? "after" : "before"} a rescue`), onError);
        await sleep(stream.between(1, isRescued ? 150 : 50));
      }
    };
    const startWorker = () =>
      processes[0].client.work(
        order,
        createHandlers(() => {}),
        { ttlMs: 1_000, onError: () => {} },
      );
    const worker = this.#hasOrders ? processes[0].spawn(startWorker) : undefined;
    const audit = async (auditor: ClientProcess): Promise<string | undefined> => {
      const left =
        (await limits?.findUnfinishedWork(auditor)) ?? findBackgroundWork(await takeBackup(context, auditor));
      if (left === undefined) for (const activity of activities) await activity.check?.(turnOf(auditor));
      // A backup costs more than the idle time between two of them.
      else await sleep(800);
      return left;
    };
    return {
      invariant,
      processes,
      async run() {
        const loops = activities.flatMap((activity) =>
          processes.slice(0, activity.callers).map((each) => each.spawn(() => repeat(activity, each))),
        );
        await Promise.all([...loops, limits?.run(processes)]);
      },
      findUnfinishedWork: (auditor) => audit(auditor).catch(onError),
      stop: async () => void (await Promise.all([limits?.stop(), processes[0].spawn(() => worker?.close())])),
    };
  }
}

/** Describes a key that has yet to expire, or an instance with pending work. */
function findBackgroundWork(entries: readonly BackupEntry[] | undefined): string | undefined {
  if (entries === undefined) return "no backup succeeds";
  const found = entries.find(({ key, tag }) => {
    if (!key.startsWith(machinePrefix)) return key.startsWith("kv/") && tag !== undefined;
    const { alarms, outbox, effects } = parseTag(tag);
    return (alarms ?? outbox ?? effects) !== undefined;
  });
  return found && `${found.key} still has ${found.tag}`;
}
