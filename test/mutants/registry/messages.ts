import { type Mutant, byTest } from "../mutant.ts";

const pathOf = (name: string): string => `packages/services/src/actors/messages/${name}.ts`;
const [applyTest, deliveryTest, loadTest] = [pathOf("apply.test"), pathOf("delivery.test"), pathOf("load.test")];

/** Mutants of message delivery between state machine instances. */
export const messages: readonly Mutant[] = [
  {
    name: "message-stays-in-outbox",
    rule: "R33",
    breaks: "a delivery does not write the sender, so the message is applied again",
    rewrites: [
      { file: pathOf("instance-draft"), from: "outbox.length === this.#outbox.length", to: "outbox.length < 1e9" },
    ],
    killer: byTest(applyTest, "removes a message from its sender"),
  },
  {
    name: "message-overtakes-unprepared",
    rule: "R33",
    breaks: "a message is applied before an earlier one that the node did not know of",
    rewrites: [{ file: pathOf("apply"), from: "open.delete(delivery.receiver)", to: "open.has(delivery.receiver)" }],
    killer: byTest(applyTest, "overtake an earlier one that was not validated"),
  },
  {
    name: "message-overtakes-rejected",
    rule: "R33",
    breaks: "a message is applied while an earlier, rejected one is still in the outbox",
    rewrites: [{ file: pathOf("apply"), from: "} else if (earlier === undefined) {", to: "} else {" }],
    killer: byTest(applyTest, "stops at a rejected message"),
  },
  {
    name: "message-overtakes-alarm",
    rule: "R76",
    breaks: "a message is applied although an alarm of its receiver is due",
    rewrites: [{ file: pathOf("apply"), from: "if (alarm !== undefined) {", to: "if (alarm === null) {" }],
    killer: byTest(deliveryTest, "after the due alarms"),
  },
  {
    name: "newer-message-forgotten",
    rule: "R33",
    breaks: "the result of a delivery hides a message that was sent after it",
    rewrites: [{ file: pathOf("routes"), from: "route.storedAt > startedAt &&", to: "route.storedAt < 0 &&" }],
    killer: byTest(pathOf("routes.test"), "reported a newer message"),
  },
  {
    name: "message-not-taken-over",
    rule: "R33",
    breaks: "only the node that wrote a message delivers it",
    rewrites: [{ file: pathOf("dispatcher"), from: "if (isDelivered === true) return", to: "if (ageMs > 0) return" }],
    killer: byTest(deliveryTest, "by another member"),
  },
  {
    name: "full-outboxes-deadlock",
    rule: "R33",
    breaks: "full instances that send to each other wait forever",
    rewrites: [{ file: pathOf("routes"), from: "if (instance === sender) return true;", to: "" }],
    killer: byTest(loadTest, "deliver every message"),
  },
  {
    name: "messages-in-arrival-order",
    rule: "R33",
    breaks: "a message waits for the whole backlog of a message loop",
    rewrites: [{ file: pathOf("dispatcher"), from: "?.flow ?? ++this.#flows", to: "?.flow ?? 1" }],
    killer: byTest(loadTest, "does not delay other messages behind its backlog"),
  },
  {
    name: "evicted-route-forgotten",
    rule: "R48",
    breaks: "a message that has left memory is never delivered",
    rewrites: [{ file: pathOf("dispatcher"), from: "this.#loader?.requestPass(route.queue)", to: "void 0" }],
    killer: byTest(pathOf("backlog.test"), "senders are not written again"),
  },
  {
    name: "deadlock-evicted",
    rule: "R48",
    breaks: "a cycle of full instances is never in memory as a whole",
    rewrites: [{ file: pathOf("route-eviction"), from: "this.#pinned.size < pinnedMax", to: "false" }],
    killer: byTest(pathOf("backlog.test"), "does not hide a cycle"),
  },
];
