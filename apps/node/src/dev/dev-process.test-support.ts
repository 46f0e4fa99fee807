import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { type Client, connect } from "@quorate/client";
import { createTempDirectory, type ManagedProcess, resolveCliScript, spawnProcess } from "@quorate/harness";
import { eventually } from "@quorate/harness/wait";
import { expect, onTestFinished } from "vitest";

const freePorts = ["--listen-url", "http://127.0.0.1:0", "--listen-http-url", "http://127.0.0.1:0"];

/** A temporary directory with a user's files. It is deleted after the test. */
export class Project {
  readonly directory: string;

  constructor(files: Readonly<Record<string, string>>) {
    const { path, remove } = createTempDirectory("project");
    this.directory = path;
    onTestFinished(remove);
    for (const [name, content] of Object.entries(files)) this.write(name, content);
  }

  path(name: string): string {
    return join(this.directory, name);
  }

  write(name: string, content: string): void {
    mkdirSync(dirname(this.path(name)), { recursive: true });
    writeFileSync(this.path(name), content);
  }

  /** Starts `quorate dev` on free ports, and waits until it is ready. */
  async startDev(...args: readonly string[]): Promise<DevProcess> {
    const dev = new DevProcess(this.directory, ["dev", ...args, ...freePorts]);
    await dev.waitForOutput("Press Ctrl-C");
    return dev;
  }
}

/** A `quorate` process. It is stopped after the test. */
export class DevProcess {
  readonly exitCode: Promise<unknown>;
  readonly #process: ManagedProcess;
  #consumed = 0;
  #client: Client | undefined;

  constructor(cwd: string, args: readonly string[]) {
    // Run it in its own process group, as a terminal does.
    this.#process = spawnProcess(process.execPath, [resolveCliScript(), ...args], { cwd, detached: true });
    this.exitCode = this.#process.exited.then(({ code }) => code);
    onTestFinished(async () => {
      this.#client?.close();
      await this.#process.stop();
    });
  }

  /** Both stdout and stderr. */
  get output(): string {
    return this.#process.output();
  }

  get client(): Client {
    return (this.#client ??= connect({ endpoints: [this.bannerValue("gRPC")] }));
  }

  /** Returns a value from the startup banner. */
  bannerValue(label: "gRPC" | "REST" | "Live" | "Data"): string {
    return new RegExp(`^${label}: +(\\S+)`, "m").exec(this.output)?.[1] ?? "";
  }

  /** Waits for this text in the output after the previous match. */
  async waitForOutput(text: string): Promise<void> {
    await eventually(() => expect(this.output.slice(this.#consumed)).toContain(text));
    this.#consumed = this.output.indexOf(text, this.#consumed) + text.length;
  }

  /** Sends one REST request, without retries, and returns the body of the response. */
  async restRequest(path: string, body?: object): Promise<Record<string, unknown>> {
    const request = body === undefined ? {} : { method: "POST", body: JSON.stringify(body) };
    const text = await (await fetch(`${this.bannerValue("REST")}/v1/${path}`, request)).text();
    return JSON.parse(text || "{}") as Record<string, unknown>;
  }

  /** Runs a transition of the instance "MACHINE/ID", and returns its output or the reason for the error. */
  async execute(instance: string, transition: string): Promise<unknown> {
    const { output, reason } = await this.restRequest(`machines/${instance}/execute`, { transition });
    return reason ?? output;
  }

  /** The process IDs of the machine processes. */
  childPids(): readonly number[] {
    const { pid } = this.#process;
    return readFileSync(`/proc/${pid}/task/${pid}/children`, "utf8").split(" ").filter(Boolean).map(Number);
  }

  /** Signals the process group, as Ctrl-C does, and resolves with the exit code. */
  interrupt(): Promise<unknown> {
    return this.#process.kill("SIGINT").then(({ code }) => code);
  }
}
