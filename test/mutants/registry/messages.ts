import { type Mutant, scripted } from "../mutant.ts";

const file = (name: string): string => `packages/services/src/messages/${name}.ts`;
const [applyTest, deliveryTest, loadTest] = [file("apply.test"), file("delivery.test"), file("load.long.test")];

/** Mutants of message delivery between state machine instances. */
export const messages: readonly Mutant[] = [
  {
    name: "message-stays-in-outbox",
    rule: "R33",
    breaks: "a delivery does not write the sender, so the message is applied again",
    rewrites: [
      { file: file("instance-draft"), from: "outbox.length === this.#outbox.length", to: "outbox.length < 1e9" },
    ],
    killer: scripted(applyTest, "removes a message from its sender"),
  },
  {
    name: "message-overtakes-unprepared",
    rule: "R33",
    breaks: "a message is applied before an earlier one that the node did not know of",
    rewrites: [{ file: file("apply"), from: "open.delete(delivery.receiver)", to: "open.has(delivery.receiver)" }],
    killer: scripted(applyTest, "overtake one that was not prepared"),
  },
  {
    name: "message-overtakes-rejected",
    rule: "R33",
    breaks: "a message is applied while an earlier, rejected one is still in the outbox",
    rewrites: [{ file: file("apply"), from: "} else if (earlier === undefined) {", to: "} else {" }],
    killer: scripted(applyTest, "stops at a rejected message"),
  },
  {
    name: "message-overtakes-alarm",
    rule: "R24",
    breaks: "a message is applied although an alarm of its receiver is due",
    rewrites: [{ file: file("apply"), from: "if (alarm !== undefined) {", to: "if (alarm === null) {" }],
    killer: scripted(deliveryTest, "after the due alarms"),
  },
  {
    name: "newer-message-forgotten",
    rule: "R33",
    breaks: "the result of a delivery hides a message that was sent after it",
    rewrites: [{ file: file("routes"), from: "route.storedAt > startedAt &&", to: "route.storedAt < 0 &&" }],
    killer: scripted(file("routes.test"), "with a newer message"),
  },
  {
    name: "message-not-taken-over",
    rule: "R33",
    breaks: "only the node that wrote a message delivers it",
    rewrites: [{ file: file("dispatcher"), from: "if (isDelivered) return", to: "if (ageMs > 0) return" }],
    killer: scripted(deliveryTest, "by another member"),
  },
  {
    name: "full-outboxes-deadlock",
    rule: "R33",
    breaks: "full instances that send to each other wait forever",
    rewrites: [{ file: file("deadlock"), from: "if (instance === sender) return true;", to: "" }],
    killer: scripted(loadTest, "deliver every message"),
  },
  {
    name: "messages-in-arrival-order",
    rule: "R33",
    breaks: "a message waits for the whole backlog of a message loop",
    rewrites: [{ file: file("dispatcher"), from: "?.flow ?? ++this.#flows", to: "?.flow ?? 1" }],
    killer: scripted(loadTest, "doubles its instances"),
  },
];
