// The codecs that a client needs. This entry point loads no gRPC library.

import type { Definitions } from "./gen/services.ts";
import { services as all } from "./services.ts";

export { decodeErrorDetails, errorDetailsKey } from "./error-details.ts";
export { safeInteger } from "./longs.ts";
export type * from "./gen/messages.ts";
export {
  type ExpectedContent,
  type ListPart,
  type SessionOperation,
  type TxnStep,
  elementsMax,
  elementsOf,
  hasWriteOptions,
  writeRequest,
} from "./session/request.ts";
export { TxnError, type TxnOutcome, readTxnDocument, txnOutcomes } from "./txn-document.ts";
export type { Txn, TxnAnswer, TxnComparison, TxnRelation, TxnTarget } from "./txn/txn.ts";
export {
  type ListedKey,
  type ListedMachine,
  type ReceivedResponse,
  type ReceivedResponses,
  type SessionAnswer,
  type SessionFailure,
  type SessionHeader,
  type TxnStepAnswer,
  readResponses,
} from "./session/response.ts";
export { brandError } from "@quorate/primitives";
export { cutText } from "./status-text.ts";
export { txnAnswerOf, txnRequestOf } from "./txn/txn.ts";
export { WireWriter } from "./wire/wire-writer.ts";

/** The client side of a method definition. */
export type Call<Method> = Pick<Method, Extract<keyof Method, "path" | "requestSerialize" | "responseDeserialize">>;

type Calls<Service> = { readonly [Name in keyof Service]: Call<Service[Name]> };

/** The client side of each public service. */
export const services: { readonly [Name in Exclude<keyof Definitions, "Peer" | "Session">]: Calls<Definitions[Name]> } =
  all;

/** The gRPC path of `Session.Operate`, for use with `writeRequest` and `readResponses`. */
export const operatePath: string = all.Session.Operate.path;

/** The metadata key, and HTTP header, with which a call names the only cluster that may serve it. */
export const clusterIdKey = "quorate-cluster-id";

/** The metadata key, and HTTP header, with which a call asks for the keys of quorate-etcd. Its value is `true` or `false`. */
export const etcdKeysKey = "quorate-allow-etcd-keys";
