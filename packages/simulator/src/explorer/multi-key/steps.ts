import type { ResponseBody } from "@quorate/replica/internal";
import { type Answer, type StoreId, isQuorum } from "@quorate/synod";
import type { MultiKeyCore } from "./core.ts";
import { type History, type Logs, type Outcome, commitLogs, logOf, observeLogs, reportOutcome } from "./history.ts";
import { type Proposer, type ProposerStep, handleReplies, normalize, startTask, timeOut } from "./proposer.ts";
import { type Part, Shapes, memoize } from "./shapes.ts";
import { type Message, ballotAt } from "./state.ts";
import { type Request, type Store, quorum, readFrom, storeIds, syncStore, withoutConditions } from "./store.ts";

export interface InternedStep {
  readonly proposer: Part<Proposer>;
  readonly sent: readonly Part<Request>[];
  readonly outcome: Part<Outcome> | undefined;
}

/** The new history, or a violation. */
export type Checked = Part<History> | string;

type Step<First, Second, Result> = (first: Part<First>, second: Part<Second>) => Result;

/** The steps of stores, proposers and the history, memoized: each recurs in thousands of states. */
export interface Steps {
  readonly shapes: Shapes;
  readonly deliver: Step<
    Store,
    Request,
    { readonly store: Part<Store>; readonly reply: Part<ResponseBody> | undefined }
  >;
  /** The states of the second store after a repair of each key from the first. */
  readonly repair: Step<Store, Store, readonly (readonly [key: string, store: Part<Store>])[]>;
  readonly restart: (store: Part<Store>) => Part<Store>;
  readonly sync: (store: Part<Store>) => Part<Store>;
  readonly read: Step<Store, Store, Part<Logs>>;
  readonly backUp: Step<Store, Store, Part<Logs>>;
  readonly start: (proposer: Part<Proposer>, counter: number, isLocal: boolean) => InternedStep;
  /** Returns the accept that a conditional accept carries, and any other request unchanged. */
  readonly withoutConditions: (request: Part<Request>) => Part<Request>;
  /** Undefined until the replies form a quorum. */
  readonly conclude: (proposer: Part<Proposer>, message: Message) => InternedStep | undefined;
  readonly timeOut: Step<Proposer, Request, readonly Part<Proposer>[]>;
  /** Commits the values of an accept. */
  readonly choose: Step<History, Request, Checked>;
  readonly observe: Step<History, Logs, Checked>;
  readonly report: Step<History, Outcome, Checked>;
}

export function createSteps(core: MultiKeyCore): Steps {
  const shapes = new Shapes();
  const internProposer = (proposer: Proposer) => shapes.intern(normalize(proposer));
  const internStep = ({ proposer, sent = [], outcome }: ProposerStep): InternedStep => ({
    proposer: internProposer(proposer),
    sent: sent.map((request) => shapes.intern(request)),
    outcome: outcome && shapes.intern(outcome),
  });
  const internChecked = (result: History | string) => (typeof result === "string" ? result : shapes.intern(result));
  const memoizeStore = (change: (store: Store) => Store) => {
    const results = new Map<number, Part<Store>>();
    return ({ id, value }: Part<Store>) => results.getOrInsertComputed(id, () => shapes.intern(change(value)));
  };
  const started = new Map<string, InternedStep>();
  const ordinary = new Map<number, Part<Request>>();
  const concluded = new Map<string, InternedStep | undefined>();
  return {
    shapes,
    deliver: memoize((before: Store, request: Request) => {
      const { store, reply } = core.stepStore(before, request);
      return { store: shapes.intern(store), reply: reply && shapes.intern(reply) };
    }),
    repair: memoize((source: Store, target: Store) =>
      Object.keys(source.registers).map((key) => [key, shapes.intern(core.repairKey(source, target, key))] as const),
    ),
    restart: memoizeStore(core.restartStore),
    sync: memoizeStore(syncStore),
    read: memoize((a: Store, b: Store) => shapes.intern(readFrom([a, b]))),
    backUp: memoize((a: Store, b: Store) => shapes.intern(core.backUpFrom([a, b]))),
    start: ({ id, value }, counter, isLocal) =>
      started.getOrInsertComputed(`${id} ${counter} ${isLocal}`, () =>
        internStep(startTask(core, value, ballotAt(counter), isLocal)),
      ),
    withoutConditions: (request) => {
      const { id, value } = request;
      return value.conditional
        ? ordinary.getOrInsertComputed(id, () => shapes.intern(withoutConditions(value)))
        : request;
    },
    conclude: ({ id, value }, message) => {
      const name = `${id} ${message.request.id} ${message.replies?.map((reply) => reply?.id).join()}`;
      return concluded.getOrInsertComputed(name, () => {
        const step = handleReplies(core, value, message.request.value, answersOf(message));
        return step && internStep(step);
      });
    },
    timeOut: memoize((proposer: Proposer, request: Request) => timeOut(proposer, request).map(internProposer)),
    choose: memoize((history: History, request: Request) => internChecked(commitLogs(history, logsOf(request)))),
    observe: memoize((history: History, logs: Logs) => internChecked(observeLogs(history, logs))),
    report: memoize((history: History, outcome: Outcome) => internChecked(reportOutcome(history, outcome))),
  };
}

export function isAccept({ kind }: Request): boolean {
  return kind === "accept" || kind === "acceptAll";
}

/** Whether a quorum has acknowledged an accept or a commit. Refusals are not recorded. */
export function hasQuorum(message: Message): boolean {
  return isQuorum(
    quorum,
    answersOf(message).map(({ from }) => from),
  );
}

function answersOf({ replies = [] }: Message): readonly Answer<ResponseBody>[] {
  return replies.flatMap((reply, at) => (reply ? [{ from: storeIds[at] as StoreId, reply: reply.value }] : []));
}

function logsOf(request: Request): Logs {
  if (request.kind === "accept") return { [request.key]: logOf(request.value) };
  if (request.kind !== "acceptAll") return {};
  return Object.fromEntries(request.keys.map((key, at) => [key, logOf(request.values[at])]));
}
