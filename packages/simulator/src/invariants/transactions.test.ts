import type { RequestBody, ResponseBody } from "@quorate/replica";
import { type Ballot, type MultiProposal, type StoreId, zeroBallot } from "@quorate/synod";
import { describe, expect, it } from "vitest";
import { findUnfinishedRecord } from "../liveness.ts";
import { SimNode } from "../world/node.ts";
import { durableBeforeResponse } from "./durable-before-response.ts";
import {
  InvariantHarness,
  ballot,
  binaryRegister,
  buildHistory,
  valueAfter,
} from "./invariant-harness.test-support.ts";
import type { Invariant } from "./invariant.ts";
import { oneValuePerBallot, promisesNeverDecrease, reportedPromisesAreKept } from "./ballots.ts";
import {
  chosenTransactionsAreNotRolledBack,
  commitsFollowTheChoice,
  keysAreReusedOnlyWhenFinished,
  onlyFinishedTransactionsAreCopied,
  proposalsAreAcceptedAtomically,
  recordsAreKeptUntilFinished,
  rolledBackTransactionsAreNotChosen,
  valuesBuildOnFinishedTransactions,
} from "./transaction-phases.ts";

const [first, next, later] = [ballot(3, 10), ballot(3, 11), ballot(3, 20, "q")];
const [previous, value] = [valueAfter(), valueAfter(first)];
const keys = ["x", "y"];
const proposal: MultiProposal = {
  id: "T",
  keys,
  ballots: [first, first],
  values: [value, value],
  previous: [previous, previous],
  next,
};
const recovery: MultiProposal = { ...proposal, ballots: [ballot(3, 30), ballot(3, 30)], next: ballot(3, 31) };
const commit = { kind: "commit", id: "T", keys, ballots: proposal.ballots, next } as const;
const accepted = binaryRegister(next, first, value);

/** Three voters at epoch 3. `a` proposes the transaction T on the keys x and y. */
class Scenario extends InvariantHarness {
  constructor(invariant: Invariant, level: number = 5) {
    super(invariant);
    const history = buildHistory("a", "b", "c");
    const leveled = history.map((link) => ({ ...link, configuration: { ...link.configuration, level } }));
    for (const node of ["a", "b", "c"]) this.adopt(node, leveled);
  }

  request(question: RequestBody, node: string = "a"): this {
    this.send(node, { question }, { epoch: 3, to: "store-b" as StoreId });
    return this;
  }

  /** Sends a request, and the response of `b`. */
  exchange(question: RequestBody, answer: ResponseBody): this {
    this.diskOf("asker");
    this.request(question, "asker").send("b", { answer }, { epoch: 3 });
    return this;
  }

  acceptOn(nodes: readonly string[], what: MultiProposal = proposal): this {
    this.request({ kind: "acceptAll", ...what });
    const register = binaryRegister(what.next, what.ballots[0], value);
    for (const node of nodes) this.writeRecord(node, what, { x: register, y: register });
    return this;
  }

  markOn(nodes: readonly string[]): this {
    for (const node of nodes) this.writeRecord(node, { ...proposal, previous: undefined });
    return this;
  }

  finish(): this {
    return this.acceptOn(["a", "b"]).request(commit).markOn(["a", "b"]);
  }

  proposeForX(at: Ballot, bytes: Uint8Array): this {
    return this.request({ kind: "accept", key: "x", ballot: at, value: bytes, next: undefined });
  }
}

describe("invariant: a store accepts all keys of a transaction with its record, or none", () => {
  const start = () => new Scenario(proposalsAreAcceptedAtomically());

  it("allows a whole proposal, and a copy without a record once it is finished", () => {
    const scenario = start().finish();
    scenario.write("c", { x: accepted });
    expect(scenario.problems).toEqual([]);
  });

  it("reports a record without one of its keys, and keys without their record", () => {
    const scenario = start().acceptOn([]);
    scenario.writeRecord("b", proposal, { x: accepted });
    scenario.write("c", { x: accepted, y: accepted });
    expect(scenario.problems).toEqual([
      "b stores the record of T without y",
      "c stores x of the unfinished transaction T without its record",
    ]);
  });
});

describe("invariant: a transaction is committed only after it is chosen", () => {
  const start = () => new Scenario(commitsFollowTheChoice());

  it("allows a commit after a quorum, even if the proposer's own vote was overwritten within its batch", () => {
    const scenario = start().acceptOn(["b"]);
    const overwritten = binaryRegister(later, later, value);
    scenario.write("a", { x: overwritten, y: overwritten });
    expect(scenario.request(commit).markOn(["b"]).problems).toEqual([]);
  });

  it("reports a commit and a mark after one vote", () => {
    expect(start().acceptOn(["b"]).request(commit).markOn(["b"]).problems).toEqual([
      "a commits T, which no quorum has accepted",
      "b marks T, which no quorum has accepted",
    ]);
  });

  it("reports a mark after a higher promise", () => {
    const scenario = start().acceptOn(["a", "b"]);
    scenario.write("b", { y: { ...accepted, promised: later } });
    expect(scenario.markOn(["b"]).problems).toEqual(["b marks T after it promised 3.20.q for y"]);
  });
});

describe("invariant: the keys of a transaction are reused only after it is finished", () => {
  const start = () => new Scenario(keysAreReusedOnlyWhenFinished());

  it("allows a recovery, and writes after the transaction is finished", () => {
    expect(start().acceptOn(["a", "b"]).acceptOn(["c"], recovery).problems).toEqual([]);
    expect(start().finish().proposeForX(next, value).proposeForX(later, value).problems).toEqual([]);
  });

  it("reports the next ballot and another write while only the remote store has the mark", () => {
    const scenario = start().acceptOn(["a", "b"]).request(commit).markOn(["b"]);
    expect(scenario.proposeForX(next, value).proposeForX(later, value).problems).toEqual([
      "ballot 3.11.p of x is used before T, which obtained it, is finished",
      "ballot 3.20.q overwrites x of T, which is chosen but not finished",
    ]);
  });
});

describe("invariant: a transaction record is kept until its transaction is finished", () => {
  const forget = (scenario: Scenario) => {
    scenario.request({ kind: "forget", ids: ["T"] }).writeRecord("b", "T");
    return scenario.problems;
  };

  it("allows a finished transaction to be forgotten", () => {
    expect(forget(new Scenario(recordsAreKeptUntilFinished()).finish())).toEqual([]);
  });

  it("reports the notice and the deletion for a transaction that is only chosen", () => {
    expect(forget(new Scenario(recordsAreKeptUntilFinished()).acceptOn(["a", "b"]))).toEqual([
      "a asks to forget T, which is not finished",
      "b keeps x of the unfinished T without its record",
    ]);
  });
});

describe("invariants of recovery", () => {
  it("reports a value that is built on a transaction only while that is unfinished", () => {
    const start = () => new Scenario(valuesBuildOnFinishedTransactions());
    expect(start().finish().proposeForX(later, value).problems).toEqual([]);
    expect(start().acceptOn(["b"]).proposeForX(later, previous).problems).toEqual([]);
    expect(start().acceptOn(["b"]).proposeForX(later, value).problems).toEqual([
      "ballot 3.20.q of x is built on T, which is not finished",
    ]);
  });

  describe("for a conditional accept that is built on a transaction", () => {
    const accept = { kind: "accept", key: "x", ballot: later, value, next: undefined } as const;
    const acceptIf = { kind: "acceptIf", accept, conditions: [{ base: first, needsMark: true }] } as const;
    const acceptAll = { kind: "acceptAll", ...proposal } as const;
    const start = () => new Scenario(valuesBuildOnFinishedTransactions()).acceptOn(["a", "c"]).markOn(["a"]);
    const problem = "ballot 3.20.q of x is built on T, which is not finished";

    it("reports only its acceptance", () => {
      expect(start().exchange(acceptIf, { kind: "conflict", highest: next }).problems).toEqual([]);
      expect(start().exchange(acceptIf, { kind: "accepted", nextPromised: false }).problems).toEqual([problem]);
    });

    it.each([
      ["the accept and the commit", [acceptAll, commit, acceptIf], []],
      ["only the accept", [acceptAll, acceptIf, commit], [problem]],
      ["only the commit", [commit, acceptAll, acceptIf], [problem]],
    ])("checks a batch that overwrites the transaction after %s arrived in order", (_, requests, problems) => {
      const scenario = start();
      for (const request of requests) scenario.observer.transactions.onArrived(request, "store-b" as StoreId);
      const registers = { x: binaryRegister(later, later, value), y: accepted };
      scenario.write("b", registers);
      expect(scenario.problems).toEqual(problems);
    });
  });

  it("reports a rollback only if the transaction is chosen", () => {
    const start = () => new Scenario(chosenTransactionsAreNotRolledBack());
    expect(start().acceptOn(["b"]).proposeForX(later, previous).problems).toEqual([]);
    expect(start().finish().proposeForX(later, value).problems).toEqual([]);
    expect(start().acceptOn(["b", "c"]).proposeForX(later, previous).problems).toEqual([
      "ballot 3.20.q of x lacks the chosen transaction T",
    ]);
  });

  it.each([
    [["c"], []],
    [["a", "c"], ["T is chosen after another value replaced it on x"]],
  ])("checks a transaction that is completed after %j accepted its rollback", (nodes, problems) => {
    const scenario = new Scenario(rolledBackTransactionsAreNotChosen()).acceptOn(["b"]);
    for (const node of nodes) scenario.write(node, { x: binaryRegister(later, later, previous) });
    expect(scenario.acceptOn(["a", "b"], recovery).problems).toEqual(problems);
  });
});

describe("invariant: no value of an unfinished transaction is copied or collected", () => {
  const start = () => new Scenario(onlyFinishedTransactionsAreCopied());
  const copies = { keys: ["x"], ballots: [first], values: [value] };
  const page = { ...copies, end: undefined, total: 1 };
  const scan = { kind: "scan", after: undefined, values: true } as const;
  const copyInEveryWay = (scenario: Scenario) => {
    scenario.request({ kind: "fill", copies });
    scenario.exchange({ kind: "fetch", keys }, { kind: "fetched", copies }).exchange(scan, { kind: "scanned", page });
    scenario.write("b", { x: undefined });
    return scenario.problems;
  };

  it("allows a finished value, a flagged one, and the page of a listing", () => {
    expect(copyInEveryWay(start().finish())).toEqual([]);
    const scenario = start().acceptOn(["b"]);
    scenario.exchange(scan, { kind: "scanned", page: { ...page, recorded: ["x"] } });
    expect(scenario.exchange({ ...scan, entriesMax: 5 }, { kind: "scanned", page }).problems).toEqual([]);
  });

  it("reports a catch-up, a repair, an unflagged page and a collection", () => {
    expect(copyInEveryWay(start().acceptOn(["a", "b"]))).toEqual([
      "a sent fill with x of T, which is not finished",
      "b sent fetched with x of T, which is not finished",
      "b sent scanned with x of T, which is not finished",
      "b collects x of T, which is not finished",
    ]);
  });
});

describe("promises for absent keys", () => {
  const prepare = { kind: "prepare", key: "x", ballot: later } as const;
  const promised = { kind: "promised", accepted: zeroBallot, value: undefined, floor: zeroBallot } as const;
  const afterPromise = () => new Scenario(reportedPromisesAreKept()).exchange(prepare, promised);

  it("must be covered by the durable ceiling", () => {
    const scenario = new Scenario(durableBeforeResponse());
    scenario.writeMetadata("b", "ceiling", first);
    scenario.exchange(prepare, promised).writeMetadata("b", "ceiling", later);
    expect(scenario.exchange(prepare, promised).problems).toEqual([
      "b responded promised before the promise of 3.20.q for x was durable",
    ]);
  });

  it("need a ceiling that never falls", () => {
    const scenario = new Scenario(promisesNeverDecrease());
    for (const ceiling of [first, later, next]) scenario.writeMetadata("b", "ceiling", ceiling);
    expect(scenario.problems).toEqual(["the ceiling of b fell from 3.20.q to 3.11.p"]);
  });

  it.each([
    [binaryRegister(later, later, value), []],
    [accepted, ["b reported a promise of 3.20.q for x, but its new register has 3.11.p"]],
    [{ ...accepted, promised: later }, ["b reported a promise of 3.20.q for x, but accepted 3.10.p"]],
  ])("bind the first register of the key, case %#", (register, problems) => {
    const scenario = afterPromise();
    scenario.write("b", { x: register });
    expect(scenario.problems).toEqual(problems);
  });

  it("bind a prepare that arrives after the report, but not one that arrived before it", () => {
    const lower = { ...prepare, ballot: first };
    const scenario = afterPromise().exchange(lower, promised);
    scenario.deliverRequest("b", { epoch: 3 }, lower);
    expect(scenario.exchange(lower, promised).problems).toEqual(["b promised 3.10.p for x after it reported 3.20.q"]);
  });
});

describe("the responses to transactions", () => {
  const acceptAll = { kind: "acceptAll", ...proposal } as const;
  const isAccepted = { kind: "accepted", nextPromised: true } as const;

  it("wait until every key is durable", () => {
    const scenario = new Scenario(durableBeforeResponse());
    scenario.write("b", { x: accepted });
    const prepareAll = { kind: "prepareAll", keys, ballot: first, transaction: undefined } as const;
    scenario
      .exchange(prepareAll, { kind: "promisedAll", reports: [], floor: zeroBallot })
      .exchange(acceptAll, isAccepted);
    expect(scenario.acceptOn(["b"]).exchange(acceptAll, isAccepted).problems).toEqual([
      "b responded promisedAll before the promise of 3.10.p for y was durable",
      "b responded accepted before the promise of 3.11.p for y was durable",
    ]);
  });

  it("wait until the committed mark is durable", () => {
    const scenario = new Scenario(durableBeforeResponse()).acceptOn(["b"]).exchange(commit, { kind: "committed" });
    expect(scenario.markOn(["b"]).exchange(commit, { kind: "committed" }).problems).toEqual([
      "b responded committed before the committed mark of T was durable",
    ]);
  });
});

it("reports a ballot that has one value in a transaction and another in a single-key write", () => {
  const scenario = new Scenario(oneValuePerBallot()).acceptOn([]).proposeForX(first, previous);
  expect(scenario.problems).toEqual(["ballot 3.10.p of x carries two values"]);
});

it("finds a record that remains after the faults have stopped, unless its transaction is finished", () => {
  const scenario = new Scenario(recordsAreKeptUntilFinished()).acceptOn(["a", "b"]);
  const node = new SimNode("b", scenario.diskOf("b"));
  expect(findUnfinishedRecord(node, scenario.observer)).toBe("b still has the record of the unfinished transaction T");
  expect(findUnfinishedRecord(node, scenario.markOn(["a", "b"]).observer)).toBeUndefined();
});
