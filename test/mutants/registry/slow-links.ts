import { type Mutant, byTest } from "../mutant.ts";

const folder = "packages/client/src/connection";
const tests = `${folder}/slow-link.test.ts`;
const phase = "packages/replica/src/peers/phase.ts";
const transferTests = "packages/replica/src/transfers.test.ts";

/** Mutants that take a slow link for a dead one, or the reverse. */
export const slowLinks: readonly Mutant[] = [
  {
    name: "arriving-response-counts-as-silence",
    rule: "R87",
    breaks: "a large read is repeated until its deadline",
    rewrites: [{ file: `${folder}/session.ts`, from: "call.deadline <= time && isReceiving", to: "false" }],
    killer: byTest(tests, "waits for a transfer"),
  },
  {
    name: "transferring-connection-is-replaced",
    rule: "R87",
    breaks: "pending reads are sent again on a second connection over the same link",
    rewrites: [{ file: `${folder}/endpoint.ts`, from: "if (connection.isTransferring === true) return;", to: "" }],
    killer: byTest(tests, "waits for a transfer"),
  },
  {
    name: "transfer-outlasts-timeout",
    rule: "R87",
    breaks: "a call waits beyond its timeout while other data arrives",
    rewrites: [{ file: `${folder}/call.ts`, from: "Math.min(time + silenceMs, deadlineMax)", to: "time + silenceMs" }],
    killer: byTest(tests, "not beyond its timeout"),
  },
  {
    name: "node-ends-slow-upload",
    rule: "R87",
    breaks: "a node ends a large request at the timeout of one attempt, although its upload advances",
    rewrites: [{ file: `${folder}/endpoint.ts`, from: "isLarge ? limitMsMax : limitMs", to: "limitMs" }],
    killer: byTest(tests, "allows for the upload"),
  },
  {
    name: "read-copy-shares-the-link",
    rule: "R87",
    breaks: "a read that was copied to a new connection receives its large response twice",
    rewrites: [{ file: `${folder}/session.ts`, from: "arriving: () => this.withdrawHedge?.(),", to: "" }],
    killer: byTest(tests, "copy on a new connection"),
  },
  {
    name: "read-copy-ends-with-a-write",
    rule: "R87",
    breaks: "the session with the copy of a read is cancelled although it has a write",
    rewrites: [{ file: `${folder}/session.ts`, from: "(id) => id > lastId", to: "() => false" }],
    killer: byTest(tests, "copy on a new connection"),
  },
  {
    name: "keepalive-ignores-queued-data",
    rule: "R87",
    breaks: "a node closes a connection whose ping waits behind a large response",
    rewrites: [{ file: "apps/node/src/grpc/keepalive.ts", from: "bytesWritten - deliveredBytes", to: "0" }],
    killer: byTest("apps/node/src/grpc/keepalive.test.ts", "data ahead of the ping"),
  },
  {
    name: "arriving-value-is-sent-again",
    rule: "R87",
    breaks: "a phase times out while its large value is on a slow link",
    rewrites: [{ file: phase, from: ".length <= unasked", to: ".length < 0" }],
    killer: byTest(transferTests, "once over a slow link"),
  },
  {
    name: "lost-value-is-awaited",
    rule: "R87",
    breaks: "a phase waits for a large value although a store has answered a later request",
    rewrites: [{ file: phase, from: ".length <= unasked", to: ".length >= 0" }],
    killer: byTest(transferTests, "if it was lost"),
  },
  {
    name: "arriving-value-is-repaired",
    rule: "R87",
    breaks: "repair copies a large value whose accept is still on its way",
    rewrites: [
      { file: "packages/replica/src/repair/repair.ts", from: "slowLinkMs(bytes) > rate.hurryMs", to: "false" },
    ],
    killer: byTest(transferTests, "is not copied by repair"),
  },
  {
    name: "arrived-value-is-repaired",
    rule: "R54",
    breaks: "repair fetches a value that has arrived since the comparison",
    rewrites: [
      { file: "packages/replica/src/ranges/copier.ts", from: "await host.selectLacking(missing)", to: "missing" },
    ],
    killer: byTest("packages/replica/src/ranges/copier.test.ts", "has arrived since the comparison"),
  },
  {
    name: "transferring-peer-stream-is-replaced",
    rule: "R87",
    breaks: "a stream to a peer is replaced while a large frame is on its way",
    rewrites: [
      {
        file: "packages/transport-grpc/src/outgoing.ts",
        from: "this.#countReceived() === this.#receivedBytes",
        to: "true",
      },
    ],
    killer: byTest("packages/transport-grpc/src/outgoing.test.ts", "while bytes arrive"),
  },
];
