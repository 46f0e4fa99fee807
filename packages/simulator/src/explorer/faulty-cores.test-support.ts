import { dataQuorum } from "@quorate/membership";
import { type Register, compareBallots, maxBallot, type readVerdict, zeroBallot } from "@quorate/synod";
import { type Core, shippedCore } from "./model/core.ts";
import { dataKey } from "./model/request.ts";
import { type Store, pageOf, passesEpochCheck, processRequest } from "./model/store.ts";

// Each of these protocol implementations omits one safety rule, so model checking must find a violation.

/** Without R1: a ballot of the data register does not carry its epoch. */
export const flatBallots: Core = {
  ...shippedCore,
  ballotEpoch: () => 1,
  stepStore: (store, request) => {
    const { body, configuration } = request;
    const isData = (body.kind === "prepare" || body.kind === "accept") && body.key === dataKey;
    if (!isData) return shippedCore.stepStore(store, request);
    if (!passesEpochCheck(store, request)) return { store, answer: undefined };
    return processRequest(store, { body, configuration: { ...configuration, epoch: 1 } });
  },
};

/** Without R5: a store serves a listing even if it has not adopted the joint configuration. */
export const unfencedListing: Core = {
  ...shippedCore,
  stepStore: (store, request) =>
    request.body.kind === "list" ? { store, answer: pageOf(store) } : shippedCore.stepStore(store, request),
};

/** Without R8's epoch rule: a read returns a value that a quorum agrees on, even if it was only copied there. */
export const readsCopies: Core = {
  ...shippedCore,
  readVerdict: (quorum, _epoch, answers) => {
    const epochs = answers.flatMap(({ reply }) => (reply.kind === "observed" ? [reply.accepted.epoch] : []));
    const verdict: ReturnType<typeof readVerdict> = shippedCore.readVerdict(quorum, Math.max(0, ...epochs), answers);
    return verdict;
  },
};

/** Without the check of R14(b): a register is removed though a later promise is outstanding. */
export const collectsPromises: Core = {
  ...shippedCore,
  stepStore: (store, request) => {
    const { body } = request;
    const { data } = store;
    const isBare = body.kind === "collect" && data !== undefined && compareBallots(data.accepted, body.ballot) === 0;
    return shippedCore.stepStore(isBare ? { ...store, data: { ...data, promised: data.accepted } } : store, request);
  },
};

/** Without R10: in a joint configuration, the configuration register uses the joint data quorum. */
export const jointDecidesItself: Core = { ...shippedCore, registerQuorum: dataQuorum };

/** Without R7: a copy in the joint epoch is stored regardless of higher promises. */
export const copiesPastPromises: Core = {
  ...shippedCore,
  stepStore: (store, request) => {
    const { body } = request;
    const [ballot, value] = body.kind === "fill" ? [body.copies.ballots[0], body.copies.values[0]] : [];
    if (ballot === undefined || value === undefined) return shippedCore.stepStore(store, request);
    return passesEpochCheck(store, request)
      ? { store: withCopiedValue(store, ballot, value), answer: { kind: "filled", refused: [] } }
      : { store, answer: undefined };
  },
};

/** Without R14(a): a majority's acceptance of the tombstone is enough. */
export const collectsByMajority: Core = { ...shippedCore, collectQuorum: (stores) => ({ groups: [stores] }) };

/** Violates R17: a key that is re-created after garbage collection keeps no record of its earlier operations. */
export const forgetsCollected: Core = {
  ...shippedCore,
  applyChain: (operations, input) => {
    const result = shippedCore.applyChain(operations, input);
    if (input.envelope !== undefined || !result.changed) return result;
    return { ...result, envelope: { ...result.envelope, forgotten: zeroBallot } };
  },
};

function withCopiedValue(store: Store, ballot: Register["accepted"], value: Uint8Array): Store {
  const { data } = store;
  if (data !== undefined && compareBallots(ballot, data.accepted) <= 0) return store;
  const promised = data === undefined ? ballot : maxBallot(data.promised, ballot);
  return { ...store, data: { promised, accepted: ballot, value } };
}
