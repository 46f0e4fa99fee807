import { expect, it } from "vitest";
import { type AnyStateMachine, assign, createActor, createMachine, enqueueActions, setup } from "xstate";
import { HostedInstance } from "./hosted.test-support.ts";
import { type Message, fromXState, instanceIdOf, message, sendMessage } from "./index.ts";

const inbox = fromXState(createMachine({ id: "inbox", types: { events: {} as { type: "NOTE"; text: string } } }), {
  version: 3,
  migrate: (state) => state,
});
const note = (text: string) => message(inbox, "a", "send", { type: "NOTE", text });
const go = (chart: AnyStateMachine) => new HostedInstance(fromXState(chart)).tryRun("send", { type: "GO" });

it("the root and its children send messages without a worker, in the order that createActor reports", () => {
  const child = createMachine({ entry: sendMessage(({ self }) => note(`child of ${instanceIdOf(self)}`)) });
  const chart = setup({
    types: { context: {} as { name: string } },
    actors: { child },
    actions: { tell: sendMessage(({ context }, params: { word: string }) => note(`${params.word} ${context.name}`)) },
  }).createMachine({
    context: { name: "ann" },
    entry: [{ type: "tell", params: { word: "hello" } }, sendMessage(() => [])],
    on: {
      GO: {
        actions: enqueueActions(({ enqueue }) => {
          enqueue(sendMessage(({ event }) => [note(event.type), note("next")]));
          enqueue.spawnChild("child");
        }),
      },
    },
  });
  const expected = ["hello ann", "GO", "next", "child of instance"].map(note);
  const result = go(chart);
  expect(result).toMatchObject({ send: expected.map((each) => ({ ...each, input: JSON.stringify(each.input) })) });
  expect(result).toHaveProperty("send.0.version", 3);
  expect(result).not.toHaveProperty("effects");

  const seen: unknown[] = [];
  createActor(chart, {
    id: "instance",
    inspect: (event) =>
      event.type === "@xstate.action" && event.action.type === "quorate.message" && seen.push(event.action.params),
  })
    .start()
    .send({ type: "GO" });
  expect(seen).toEqual(expected);
});

it("an initial action can send to a machine that is defined later, and sends only once", () => {
  const wake = (): Message => message(machine, "next", "start");
  const machine = fromXState(createMachine({ id: "ring", entry: sendMessage(wake) }));
  const instance = new HostedInstance(machine);
  expect(instance.tryRun("start")).toMatchObject({ send: [{ machine: "ring", id: "next" }] });
  expect(instance.tryRun("start")).not.toHaveProperty("send");
});

it("a later action cannot change the input of a message", () => {
  const chart = createMachine({
    context: { items: [1], count: 1 },
    entry: [
      sendMessage(({ context }) => message("list", "a", "set", context.items)),
      assign({ count: ({ context }) => context.items.push(2) }),
    ],
  });
  expect(go(chart)).toMatchObject({ send: [{ input: "[1]" }] });
});

it.each([
  [undefined, "must synchronously return message"],
  [Promise.resolve(note("")), "must synchronously return message"],
  [message("list", "", "set"), "send[0].id must be"],
  [message("list", "a", "set", new Map()), "send[0].input"],
])("an invalid message of a child fails the transition instead of reaching onError (%#)", (given, cause) => {
  const src = createMachine({ entry: sendMessage(() => given as Message) });
  const result = go(createMachine({ invoke: { src, onError: {} } }));
  expect(result).toMatchObject({ isMistake: true, message: expect.stringContaining(cause) });
});

it("the compiler checks the sender's context and the receiver's event", () => {
  setup({ types: { context: {} as { count: number } } }).createMachine({
    context: { count: 0 },
    // @ts-expect-error -- the text is a number
    entry: sendMessage(({ context }) => message(inbox, "a", "send", { type: "NOTE", text: context.count })),
  });
  // @ts-expect-error -- not a function
  expect(() => sendMessage(note(""))).toThrow("sendMessage requires a function");
});
