import {
  type Position,
  type Problem,
  type Program,
  type Value,
  compile,
  getConstant,
  copyValue,
  hasFunction,
} from "../language/index.ts";
import { tryCopyData } from "./data.ts";
import type { Acceptor, General, Scenario, CompiledScenario, World } from "./types.ts";

/** A compiled scenario, or the errors in its source. */
export type CompileResult =
  | { readonly kind: "stage"; readonly compiled: CompiledScenario }
  | { readonly kind: "problems"; readonly problems: readonly Problem[] };

const generalNames = ["Lee", "Ross", "Grant"];

/** The source names used in positions. */
export const engineSource = "engine";
export const machineSource = "machine";

/** The allowed numbers of client processes (generals) and acceptors. */
export const bounds = { generals: { least: 1, most: 3 }, acceptors: { least: 3, most: 5 } } as const;

const required: readonly { readonly name: string; readonly source: string; readonly use: string }[] = [
  { name: "execute", source: engineSource, use: "each call of it is recorded as an operation" },
  { name: "general", source: machineSource, use: "it is the program that each general runs" },
];

/** Compiles the source of a scenario. Throws a RangeError if the number of clients or acceptors is out of range. */
export function compileScenario(scenario: Scenario): CompileResult {
  for (const kind of ["generals", "acceptors"] as const) {
    const { least, most } = bounds[kind];
    const count = scenario[kind];
    if (Number.isInteger(count) && count >= least && count <= most) continue;
    throw new RangeError(`the number of ${kind} must be from ${least} to ${most}, got ${String(count)}`);
  }
  const { engine, machine } = scenario.texts;
  const sources = [
    { name: engineSource, text: engine },
    { name: machineSource, text: machine },
  ];
  const compilation = compile(sources, { awaitable: ["ask"], globals: ["self", "acceptors"] });
  if (compilation.kind === "problems") return compilation;
  const { program } = compilation;
  const missing = required
    .filter(({ name }) => !hasFunction(program, name))
    .map(({ name, source, use }) => problemInSource(source, `the function \`${name}\` must be defined: ${use}`));
  const memory = tryCopyData(getConstant(program, "proposer"));
  if (memory.kind === "problem") missing.push(problemInSource(engineSource, `invalid \`proposer\`: ${memory.message}`));
  if (missing.length > 0) return { kind: "problems", problems: missing };
  return { kind: "stage", compiled: { scenario, program, acceptors: acceptorNamesOf(scenario) } };
}

function problemInSource(source: string, message: string): Problem {
  const position: Position = { source, line: 1, column: 1 };
  return { position, message };
}

function acceptorNamesOf({ acceptors }: Scenario): readonly string[] {
  // The list is frozen because all states of a scenario share it.
  return Object.freeze(Array.from({ length: acceptors }, (_, index) => `A${index}`));
}

/** The initial simulation state. */
export function initialWorld({ scenario, program, acceptors }: CompiledScenario): World {
  return {
    generals: generalNames.slice(0, scenario.generals).map((name, index) => newGeneral(program, name, index)),
    acceptors: acceptors.map(newAcceptor),
    network: [],
    operations: [],
    moment: 0,
    nextMessage: 1,
    nextProposer: scenario.generals,
  };
}

/** The initial memory of a process: the engine's initial values and a unique proposer id. */
export function initialMemory(program: Program, proposer: number): Value {
  const template = getConstant(program, "proposer");
  const fields = typeof template === "object" && template !== null && !Array.isArray(template) ? template : {};
  return { ...(copyValue(fields) as Record<string, Value>), id: proposer };
}

/** The state of a client process (general) that has just started. */
export function newGeneral(program: Program, name: string, proposer: number): General {
  return {
    name,
    phase: "idle",
    proposer,
    memory: initialMemory(program, proposer),
    thread: undefined,
    pendingRequest: undefined,
    result: undefined,
    failure: undefined,
    attempts: 0,
    open: undefined,
  };
}

/** An acceptor with an empty disk. */
export function newAcceptor(name: string): Acceptor {
  return { name, isUp: true, disk: {}, ran: [], failure: undefined };
}
