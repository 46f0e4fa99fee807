import { defineMachine, message } from "@quorate/machine";
import { z } from "zod";

/** The machine of the message workloads. Its state is the number of messages that it has received. */
export default defineMachine({
  name: "mailbox",
  initial: 0,
  transitions: {
    send: {
      input: z.object({ to: z.string(), wantsReply: z.boolean() }),
      apply: (count, { to, wantsReply }, { id }) => ({
        state: count,
        send: [message("mailbox", to, "receive", { replyTo: wantsReply ? id : null })],
      }),
    },
    receive: {
      internal: true,
      input: z.object({ replyTo: z.string().nullable() }),
      apply: (count, { replyTo }) => ({
        state: count + 1,
        send: replyTo === null ? [] : [message("mailbox", replyTo, "receive", { replyTo: null })],
      }),
    },
  },
});
