import { type Ballot, zeroBallot } from "@quorate/synod";
import { beforeEach, describe, expect, it } from "vitest";
import { ballotOf, memberOf } from "../test-support/acceptor.test-support.ts";
import { type Envelope, emptyEnvelope } from "../content/envelope.ts";
import { CopyRounds } from "./copy-rounds.ts";
import type { AnswerBody } from "../api/frame.ts";
import { type ManualClock, createManualClock } from "../test-support/manual-clock.test-support.ts";

const newcomer = memberOf("n");
const askMs = 500;

describe("an identity round of a catch-up", () => {
  let clock: ManualClock;
  let copied: string[];
  let rounds: number;
  /** What the round found, and what the newcomer says that it accepted last; undefined while it is silent. */
  let found: Envelope;
  let accepted: Ballot | undefined;
  let copies: CopyRounds;

  beforeEach(() => {
    clock = createManualClock();
    [copied, rounds, found, accepted] = [[], 0, { ...emptyEnvelope, payload: new Uint8Array(1) }, undefined];
    copies = new CopyRounds({
      proposer: {
        intervene: (_, intervention) => {
          rounds++;
          const { output } = intervention(found, emptyEnvelope);
          return Promise.resolve({ output, revision: undefined, version: 1 });
        },
      },
      exchange: {
        ask: (_, __, ___, onAnswer) => {
          if (accepted === undefined) return () => {};
          const value = accepted === zeroBallot ? undefined : new Uint8Array(1);
          const body: AnswerBody = { kind: "observed", accepted, value };
          clock.after(1, () => onAnswer(newcomer.store, body));
          return () => {};
        },
      },
      inForce: { context: () => ({ cluster: "c", epoch: 2, configuration: "j" }) },
      clock,
      askMs,
      onCopied: (key) => copied.push(key),
    });
  });

  async function copy(): Promise<readonly string[]> {
    copies.copy(["k"], [newcomer]);
    await clock.advance(askMs);
    return copied;
  }

  it("is over once the newcomer has accepted the key in the joint epoch", async () => {
    accepted = { ...ballotOf(5), epoch: 2 };
    expect(await copy()).toEqual(["k"]);
  });

  it.each([
    ["has nothing", zeroBallot],
    ["has what it got before", { ...ballotOf(5), epoch: 1 }],
    ["is silent", undefined],
  ])("is asked for again where the newcomer %s", async (_, has) => {
    accepted = has;
    expect(await copy()).toEqual([]);
    accepted = { ...ballotOf(5), epoch: 2 };
    expect(await copy()).toEqual(["k"]);
    expect(rounds).toBe(2);
  });

  it("of a key that is gone asks for nothing to be there", async () => {
    [found, accepted] = [emptyEnvelope, zeroBallot];
    expect(await copy()).toEqual(["k"]);
  });

  it("of a key that is gone, and has the note of a transaction, asks for the note", async () => {
    const marks = { hold: undefined, note: { transaction: "t", rest: [] } };
    [found, accepted] = [{ ...emptyEnvelope, marks }, zeroBallot];
    expect(await copy()).toEqual([]);
  });
});
