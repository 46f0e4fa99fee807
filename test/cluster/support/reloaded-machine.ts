import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Cluster } from "@quorate/harness";

/** The state of the machine `tally`. `wrong` counts the transitions whose state or input belonged to another version. */
export type Tally = Record<"version" | "started" | "message" | "alarm" | "effect" | "wrong", number>;

const source = `import { defineMachine, message } from "@quorate/machine";
import { version } from "./version.mjs"; export * from "./version.mjs";
const input = { "~standard": { version: 1, vendor: "test", validate: (value) => ({ value: { ...value, checkedBy: version } }) } };
const upgrade = (value, from) => ({ ...value, version: value.version === from ? version : -1 });
const count = (state, field, ...versions) => ({
  ...state,
  [field]: state[field] + 1,
  wrong: state.wrong + Number([state.version, ...versions].some((each) => each !== version)),
});
export default defineMachine({
  name: "tally",
  version,
  initial: { version, started: 0, message: 0, alarm: 0, effect: 0, wrong: 0 },
  migrate: upgrade,
  transitions: {
    start: { input, apply: (state, { to, checkedBy }) => ({
      state: count(state, "started", checkedBy),
      output: version,
      send: [message("tally", to, "finish", { kind: "message", version })],
      alarms: { ["a" + state.started]: { afterMs: 100, transition: "finish", input: { kind: "alarm", version } } },
      effects: { ["e" + state.started]: { type: "echo", input: { kind: "effect", version }, timeoutMs: 10_000, onDone: "finish" } },
    }) },
    finish: { input, migrateInput: upgrade, apply: (state, work) => ({ state: count(state, work.kind, work.version, work.checkedBy) }) },
  },
});`;

/** Writes a node's own copy of `tally`, and returns its path. Only an imported module differs between versions. */
export function writeMachine(cluster: Cluster, node: string, version: number, extraCode = ""): string {
  const folder = join(cluster.directory, `code-${node}`);
  mkdirSync(folder, { recursive: true });
  writeFileSync(join(folder, "version.mjs"), `export const version = ${version};\n${extraCode}`);
  writeFileSync(join(folder, "tally.mjs"), source);
  return join(folder, "tally.mjs");
}

/** The process IDs of a node's sandbox. */
export function sandboxPids(cluster: Cluster, node: string): readonly number[] {
  const { pid } = cluster.node(node);
  return readFileSync(`/proc/${pid}/task/${pid}/children`, "utf8").split(" ").filter(Boolean).map(Number);
}
