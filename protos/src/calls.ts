// What a client needs of the wire contract, without any other library: the package's other entry adds grpc-js.

import { type Definitions, services as all } from "./services.ts";

export { decodeErrorDetails, errorDetailsKey } from "./error-details.ts";
export { safeInteger } from "./longs.ts";
export type * from "./gen/messages.ts";
export {
  type ExpectedContent,
  type ListPart,
  type SessionOperation,
  type TxnStep,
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
export { brandError } from "./error-brand.ts";
export { cutText } from "./status-text.ts";
export { txnAnswerOf, txnRequestOf } from "./txn/txn.ts";
export { WireWriter } from "./wire/wire-writer.ts";

/** The caller's side of a method. */
export type Call<Method> = Pick<Method, Extract<keyof Method, "path" | "requestSerialize" | "responseDeserialize">>;

type Calls<Service> = { readonly [Name in keyof Service]: Call<Service[Name]> };

/** The services for clients, as their side of each method. */
export const services: { readonly [Name in Exclude<keyof Definitions, "Peer" | "Session">]: Calls<Definitions[Name]> } =
  all;

/** The path of `Session.Operate`, whose messages `writeRequest` and `readResponses` write and read. */
export const operatePath: string = all.Session.Operate.path;
