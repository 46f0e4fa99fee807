import { cpSync, mkdirSync, readFileSync, symlinkSync } from "node:fs";
import { delimiter, dirname, join } from "node:path";
import { type Cluster, createTempDirectory, type ManagedProcess, runCommand, spawnProcess } from "@quorate/harness";
import { hangMs } from "@quorate/harness/wait";
import { expect, onTestFinished, type TestContext } from "vitest";
import { parseBlocks } from "../../docs/blocks.ts";
import { requireProgram } from "../../support/programs.ts";

type Environment = Readonly<Record<string, string>>;

/** Starts one of the example programs of a language. It is killed when the test ends, and its output is shown if that fails. */
export type StartExample = (name: "client" | "controller", args: readonly string[], env: Environment) => ManagedProcess;

/** Builds the examples of a language on first use, or skips the test if its tools are missing. */
export type Language = (context: TestContext) => Promise<StartExample>;

const protos = join(import.meta.dirname, "../../../protos");

export const go: Language = buildOnce(async (context) => {
  const tools = ["go-with-grpc", "protoc", "protoc-gen-go", "protoc-gen-go-grpc"];
  const paths = tools.map((name) => dirname(requireProgram(context, name)));
  // Without a network there are no modules, so the libraries and this program are found through GOPATH.
  const { path: GOPATH } = createTempDirectory("go");
  const folder = join(GOPATH, "src/example.com/quorate");
  const prelude = `go() { [[ $* == "mod tidy" ]] || go-with-grpc "$@"; }`;
  const env = { GOPATH, GOFLAGS: "-trimpath", PATH: [...paths, process.env["PATH"]].join(delimiter) };
  await buildCopy(join(import.meta.dirname, "../../../examples/go/README.md"), folder, prelude, env);
  return (name) => [join(folder, "bin", name)];
});

export const python: Language = buildOnce(async (context) => {
  const tools = dirname(requireProgram(context, "python-grpc-tools-protoc"));
  const folder = join(createTempDirectory("python").path, "examples/python");
  const env = { PATH: [tools, process.env["PATH"]].join(delimiter) };
  await buildCopy(join(import.meta.dirname, "../../../examples/python/README.md"), folder, "", env);
  return (name) => [join(tools, "python"), join(folder, `${name}.py`)];
});

/** The variables with which an example reaches the running nodes of a cluster, that of `preferred` first. */
export function environmentOf(cluster: Cluster, preferred?: string): Environment {
  const { tls } = cluster;
  return {
    QUORATE_ENDPOINTS: cluster.endpoints(preferred).join(),
    ...(tls && { QUORATE_CACERT: tls.ca, QUORATE_CERT: tls.cert, QUORATE_KEY: tls.key }),
  };
}

/** The number in the last complete line that starts with `prefix`, or 0. */
export function lastNumber(program: ManagedProcess, prefix: "counted" | "locked with fence"): number {
  return Number([...program.stdout().matchAll(new RegExp(`^${prefix} (\\d+)\n`, "gm"))].at(-1)?.[1] ?? 0);
}

/** Every state that `client watch` has printed. */
export function watchedStates(watcher: ManagedProcess): Record<string, string>[] {
  const lines = watcher.stdout().split("\n").slice(0, -1);
  return lines.map((line) => JSON.parse(line) as Record<string, string>);
}

/** Copies an example, and runs the last block of its README there. */
async function buildCopy(readme: string, cwd: string, prelude: string, env: Environment): Promise<void> {
  mkdirSync(cwd, { recursive: true });
  cpSync(dirname(readme), cwd, { recursive: true, filter: (path) => !/\/(bin|gen|quorate|\.venv)$/.test(path) });
  symlinkSync(protos, join(cwd, "../../protos"));
  const commands = parseBlocks(readme, readFileSync(readme, "utf8")).at(-1)?.code;
  // With a socket as its input, bash would read ~/.bashrc, which may change PATH.
  const { code, stderr } = await runCommand("bash", ["--norc", "-ec", `${prelude}\n${commands}`], {
    cwd,
    env,
    timeoutMs: 5 * hangMs,
  });
  expect(code, stderr).toBe(0);
}

function buildOnce(build: (context: TestContext) => Promise<(name: string) => readonly string[]>): Language {
  let built: ((name: string) => readonly string[]) | undefined;
  return async (context) => {
    const commandOf = (built ??= await build(context));
    return (name, args, env) => {
      const [program = "", ...first] = commandOf(name);
      const started = spawnProcess(program, [...first, ...args], { name: [name, ...args].join(" "), env });
      onTestFinished(async ({ task }) => {
        await started.kill();
        if (task.result?.state === "fail") console.error([started.name, ...started.logs().slice(-12)].join("\n"));
      });
      return started;
    };
  };
}
