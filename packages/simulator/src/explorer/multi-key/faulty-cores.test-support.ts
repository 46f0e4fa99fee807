import { emptyEnvelope, encodeEnvelope } from "@quorate/replica/internal";
import {
  type Found,
  type ProposerId,
  type Register,
  type Report,
  compareBallots,
  planRecovery,
  prepareVerdict,
  zeroBallot,
} from "@quorate/synod";
import { type MultiKeyCore, productionCore } from "./core.ts";
import { type Store, backUpFrom, isResident, repairKey, restartStore, stepStore, withoutConditions } from "./store.ts";

// Each of these implementations breaks one rule, so model checking must find a violation.

function withFault(fault: Partial<MultiKeyCore>): MultiKeyCore {
  return { ...productionCore, ...fault };
}

function mapRegisters(
  store: Store,
  change: (register: Register | undefined, key: string) => Register | undefined,
): Store {
  const entries = Object.entries(store.registers).map(([key, register]) => [key, change(register, key)] as const);
  return { ...store, registers: Object.fromEntries(entries) };
}

function withoutRecords(store: Store): Store {
  return { ...store, records: [], forgotten: [] };
}

/** Returns a core in which a single-key prepare builds on an unfinished value if `isTrusted` says so. */
function trusting(isTrusted: (record: NonNullable<Found["unfinished"]>) => boolean): MultiKeyCore {
  return withFault({
    prepareVerdict: (quorum, answers) => {
      const verdict = prepareVerdict(quorum, answers);
      if (verdict.kind !== "won") return verdict;
      const { unfinished, ...found } = verdict.found;
      return unfinished !== undefined && isTrusted(unfinished) ? { ...verdict, found } : verdict;
    },
  });
}

/** Without M2: a store that rejects some keys of a proposal still accepts the others. */
export const acceptsSomeKeys: MultiKeyCore = withFault({
  stepStore: (store, request) => {
    const step = stepStore(store, request);
    if (request.kind !== "acceptAll" || step.reply !== undefined) return step;
    const admitted = request.keys.filter((key, at) => {
      const { promised = zeroBallot } = store.registers[key] ?? {};
      return compareBallots(promised, request.ballots[at] ?? zeroBallot) <= 0;
    });
    if (admitted.length === 0) return step;
    const forced = stepStore(withoutRecords(mapRegisters(store, () => undefined)), request).store;
    const after = mapRegisters(store, (register, key) => (admitted.includes(key) ? forced.registers[key] : register));
    const others = store.records.filter(({ id }) => id !== request.id);
    return { store: { ...after, records: [...others, ...forced.records] }, reply: undefined };
  },
});

/** Without M3: a store acknowledges a commit although it has promised a higher ballot. */
export const commitsPastPromises: MultiKeyCore = withFault({
  stepStore: (store, request) => {
    if (request.kind !== "commit") return stepStore(store, request);
    const unpromised = mapRegisters(store, (register) => register && { ...register, promised: register.accepted });
    const step = stepStore(unpromised, request);
    return { ...step, store: { ...step.store, registers: store.registers } };
  },
});

/** Without M4: the proposer reuses its keys after one acknowledgement of the commit. No record is forgotten. */
export const reusesKeysEarly: MultiKeyCore = withFault({
  commitVerdict: () => ({ kind: "won" }),
  stepStore: (store, request) => (request.kind === "forget" ? { store, reply: undefined } : stepStore(store, request)),
});

/** Without M4: the forget notice is sent with the commit. */
export const forgetsEarly: MultiKeyCore = withFault({
  stepStore: (store, request) => {
    const step = stepStore(store, request);
    if (request.kind !== "commit") return step;
    return { ...step, store: stepStore(step.store, { kind: "forget", ids: [request.id] }).store };
  },
});

/** Without M5: a round builds on a value regardless of its record. */
export const ignoresRecords: MultiKeyCore = trusting(() => true);

/** Without M5: one committed mark counts as a finished transaction. */
export const trustsOneMark: MultiKeyCore = trusting(({ isCommitted }) => isCommitted);

/** Without M6: an unmarked transaction is rolled back even if it is the highest on all its keys. */
export const alwaysRollsBack: MultiKeyCore = withFault({
  planRecovery: (id, selected) => {
    const plan = planRecovery(id, selected);
    return plan.kind === "complete" && plan.previous !== undefined ? { kind: "release", values: plan.previous } : plan;
  },
});

/** Without M6: a transaction that was overwritten on one key keeps its new values on the others. */
export const neverRollsBack: MultiKeyCore = withFault({
  planRecovery: (id, selected) => {
    const keepValue = (report: Report): Report => ({ ...report, previous: report.value });
    const plan = planRecovery(id, selected);
    return plan.kind === "complete" ? plan : planRecovery(id, selected.map(keepValue));
  },
});

/** Without M6: a committed transaction is proposed again unmarked. Its keys must have been absent before. */
export const dropsMark: MultiKeyCore = withFault({
  planRecovery: (id, selected) => {
    const plan = planRecovery(id, selected);
    return plan.kind === "complete" ? { ...plan, previous: selected.map(() => encodeEnvelope(emptyEnvelope)) } : plan;
  },
});

/** Without M7: a proposal that timed out counts as not applied, whatever its key shows. */
export const retriesUnchecked: MultiKeyCore = withFault({
  checkProposal: () => () => ({ kind: "mark", transactionState: undefined, output: "not-in" }),
});

/** Without M7: the check reads the key, but does not rewrite an absent one. */
export const checksWithoutRewrite: MultiKeyCore = withFault({
  checkProposal: (name, ballot) => (envelope, position) => {
    const { output } = productionCore.checkProposal(name, ballot)(envelope, position);
    return { kind: "keep", output };
  },
});

/** Without M7: single-key writes and proposals of a process share one deduplication entry. */
export const sharesOrigin: MultiKeyCore = withFault({
  applyOperations: (operations, input) =>
    productionCore.applyOperations(operations, { ...input, origin: `${input.origin}+` as ProposerId }),
});

/** Without M9: repair copies a register that has a record. */
export const repairsRecordedKeys: MultiKeyCore = withFault({
  repairKey: (source, target, key) => repairKey(withoutRecords(source), target, key),
});

/** Without M11: a backup takes the highest value of each key. */
export const backsUpWithoutRecords: MultiKeyCore = withFault({
  backUpFrom: ([a, b]) => backUpFrom([withoutRecords(a), withoutRecords(b)]),
});

/** Without M13: a restart discards the promises in memory without raising the floor. */
export const restartsWithoutFloor: MultiKeyCore = withFault({
  restartStore: (store) => {
    const { volatile, ...after } = restartStore(store);
    return { ...after, volatile: volatile && { ...volatile, floor: zeroBallot } };
  },
});

/** Without R50: the proposer's own store gets the accept together with the others. */
export const acceptsLocallyFirst: MultiKeyCore = withFault({
  stepStore: (store, request) => {
    const isLocal = request.conditional !== undefined && isResident(store, request.conditional.proposer);
    // Without a reply, the request stays conditional for the other stores.
    return isLocal
      ? { store: stepStore(store, withoutConditions(request)).store, reply: undefined }
      : stepStore(store, request);
  },
});
