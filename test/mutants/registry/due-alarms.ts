import { type Mutant, bySimulator, byTest } from "../mutant.ts";

const actors = "packages/services/src/actors";
const [catchUp, blockedTests] = [`${actors}/alarms/catch-up.ts`, `${actors}/alarms/blocked.test.ts`];

/** Mutants of the handling of a due alarm that cannot fire yet. */
export const dueAlarms: readonly Mutant[] = [
  {
    name: "blocked-alarm-overtaken",
    rule: "R76",
    breaks: "a transition runs before a due alarm that waits for space",
    rewrites: [{ file: catchUp, from: "=== true && onlyRemoves(register)", to: "=== true" }],
    killer: bySimulator("deadlines"),
  },
  {
    name: "alarm-overtakes-blocked-alarm",
    rule: "R76",
    breaks: "an alarm fires before an earlier one that waits for space",
    rewrites: [
      { file: `${actors}/alarms/fire.ts`, from: "retryMs !== undefined && schedule === undefined", to: "false" },
    ],
    killer: byTest(blockedTests, "later alarms wait"),
  },
  {
    name: "stored-result-blocks-alarm",
    rule: "R83",
    breaks: "a result that waits for a due alarm keeps the space that the alarm needs",
    rewrites: [
      { file: `${actors}/transitions/work-limits.ts`, from: "unfinished.length < effects.length &&", to: "false &&" },
    ],
    killer: byTest(blockedTests, "one result is enough"),
  },
  {
    name: "waiting-messages-block-alarm",
    rule: "R83",
    breaks: "messages that wait for a due alarm keep the space that the alarm needs",
    rewrites: [{ file: `${actors}/messages/deliver.ts`, from: "mayOverfill: true }", to: "mayOverfill: false }" }],
    killer: byTest(blockedTests, "a full outbox"),
  },
  {
    name: "stored-result-hides-message-cycle",
    rule: "R83",
    breaks:
      "two instances wait for each other's messages for ever, because each expects its stored result to free space",
    rewrites: [{ file: `${actors}/messages/apply.ts`, from: "runnableEffects(effects).length", to: "effects.length" }],
    killer: byTest(blockedTests, "whose results wait too"),
  },
];
