import { eventually } from "@quorate/harness/wait";
import type { Host, Site } from "./site.ts";

interface Finding {
  readonly urgency: string;
  readonly about: string;
  readonly check: string;
  readonly found: string;
  readonly todo?: string;
}

/** A piece of advice, and the action that follows it. */
interface Step {
  readonly advice: string;
  readonly follow: () => Promise<void> | void;
}

/**
 * Repairs a cluster by doing only what `doctor` and the nodes' messages say. Like a person, it knows which hosts have
 * lost their data. Every advised command must succeed.
 */
export class Operator {
  /** The advice that was followed, for the message of a failed test. */
  readonly followed: string[] = [];
  readonly #site: Site;
  readonly #backup: string;
  /** The `member replace` commands from the exit messages of nodes, by name. */
  readonly #replacements = new Map<string, string>();

  constructor(site: Site, backup: string) {
    this.#site = site;
    this.#backup = backup;
  }

  /** Resolves when `doctor` finds nothing wrong. Rejects if advice fails, or if there is none that helps. */
  async repair(): Promise<void> {
    for (let steps = 0; steps < 10; steps++) {
      let previous: string | undefined;
      const step = await eventually("advice or recovery", async () => {
        const findings = await this.#runDoctor();
        const next = this.#stepFromExitMessage() ?? this.#findAdvisedStep(findings);
        if (next === undefined && findings.length === 0 && this.#areAllNodesUp()) return "healthy";
        // Nodes that are starting or failing over cause transient findings, so wait until the advice is stable.
        const isSettled = next?.advice === previous;
        previous = next?.advice;
        if (next !== undefined && isSettled) return next;
        throw new Error(`doctor found ${JSON.stringify(findings, undefined, 2)}`);
      });
      if (step === "healthy") return;
      this.followed.push(step.advice);
      await step.follow();
    }
    throw new Error("the advice goes in circles");
  }

  async #runDoctor(): Promise<readonly Finding[]> {
    // Running doctor in a loop would take CPU time from the nodes that are starting.
    await this.#site.waitUntilListening();
    const { stdout } = await this.#site.cli(["doctor", "-w", "json", "--timeout", "2s"]);
    const { findings } = JSON.parse(stdout) as { readonly findings: readonly Finding[] };
    return findings.filter(({ urgency, check, found }) => {
      // Ignore clock and sync latency findings, which depend on the load of the test machine.
      if (check === "clocks" || found.startsWith("sync latency")) return false;
      return urgency === "must" || (urgency === "note" && ["members", "standbys", "change"].includes(check));
    });
  }

  #areAllNodesUp(): boolean {
    return [...this.#site.hosts.values()].every(({ process, fault }) => process?.running() && fault !== "full");
  }

  /** Follows the recovery commands that a node printed when it exited. */
  #stepFromExitMessage(): Step | undefined {
    for (const host of this.#site.hosts.values()) {
      if (host.process?.running() !== false) continue;
      const commands = host.process.logs().flatMap((line) => /^ {2}quorate (.*)/.exec(line)?.[1] ?? []);
      const [start, replaceCommand] = commands;
      if (start === undefined || replaceCommand === undefined) continue;
      const followAdvice = async (): Promise<void> => {
        // The harness passes the name and the directory itself.
        await this.#site.start(
          host,
          start.replace(`--name ${host.name} --data-dir ${host.directory} `, "").split(" ").slice(1),
        );
        this.#replacements.set(host.name, replaceCommand);
      };
      return { advice: start, follow: followAdvice };
    }
    return undefined;
  }

  #findAdvisedStep(findings: readonly Finding[]): Step | undefined {
    const steps = [this.#freeSpaceStep, this.#rebuildStep, this.#replaceStep, this.#unregisterStep].flatMap((read) =>
      findings.flatMap((finding) => read(finding.todo ?? "", finding.about) ?? []),
    );
    return steps[0];
  }

  readonly #freeSpaceStep = (advice: string, about: string): Step | undefined => {
    const name = /^(?:delete keys or )?free up disk space$/.test(advice) ? about : undefined;
    const isWaiting = ({ process }: Host): boolean =>
      process?.logs().at(-1)?.includes("the node will start when space is freed") === true;
    const host = [...this.#site.hosts.values()].find(
      (each) => each.fault === "full" && (each.name === name || isWaiting(each)),
    );
    return host && { advice: `${host.name}: free up disk space`, follow: () => this.#site.freeSpace(host) };
  };

  readonly #replaceStep = (advice: string): Step | undefined => {
    const [, flags = "", command, name = ""] =
      /start a node with `(.*?)`.* run `quorate (member replace (\S+) .*)`/.exec(advice) ?? [];
    if (command === undefined || advice.includes("free up disk space")) return undefined;
    const site = this.#site;
    const host = site.host(name);
    if (!hasLostData(host)) return undefined;
    const isAtSameUrl = !command.includes(" NEW ");
    const isWaiting = this.#replacements.has(name);
    // A running node either repairs itself, or waits for the `member replace` command.
    if (host.process?.running() === true && !(isWaiting && isAtSameUrl)) return undefined;
    const followAdvice = async (): Promise<void> => {
      if (isWaiting) await this.#runAdvisedCommand(this.#replacements.get(name) ?? command);
      else {
        const successor = await site.provision(name);
        await site.start(successor, flags.split(" "));
        await this.#runAdvisedCommand(command.replace("NEW", name).replace("URL", successor.url));
      }
      host.fault = undefined;
    };
    return { advice, follow: followAdvice };
  };

  readonly #unregisterStep = (advice: string): Step | undefined => {
    const [, command, name = ""] = /unregister it with `quorate (member remove (\S+))`/.exec(advice) ?? [];
    if (command === undefined || this.#site.host(name).fault !== "dead") return undefined;
    const followAdvice = async (): Promise<void> => {
      await this.#runAdvisedCommand(command);
      this.#site.hosts.delete(name);
    };
    return { advice, follow: followAdvice };
  };

  /** Restores a rescued or an earlier backup into a new cluster. */
  readonly #rebuildStep = (advice: string): Step | undefined => {
    const site = this.#site;
    const [, down] = /restart ([\w, ]+); if the data there is permanently lost/.exec(advice) ?? [];
    // Doctor offers no restart if the nodes themselves report that they have lost data.
    const isLost =
      down?.split(", ").every((name) => hasLostData(site.host(name))) ?? advice.startsWith("stop all nodes");
    if (!isLost) return undefined;
    const followAdvice = async (): Promise<void> => {
      const [, save] = /`quorate (export FILE)`/.exec(advice) ?? [];
      if (save !== undefined) await this.#runAdvisedCommand(save.replace("FILE", site.file("keys.jsonl")));
      await Promise.all([...site.hosts.values()].map((host) => site.kill(host)));
      const [, rescue, survivors = ""] =
        /`quorate (rescue .*?)` on the data directories of (\w\d(?:, \w\d)*)/.exec(advice) ?? [];
      const file = rescue === undefined ? this.#backup : site.file("rescued.backup");
      const survivorDirectories = (): string =>
        survivors.replaceAll(/(\w+),?/g, (_, name: string) => site.host(name).directory);
      if (rescue !== undefined)
        await this.#runAdvisedCommand(rescue.replace("DIR...", survivorDirectories()).replace("FILE", file));
      const [, restore = ""] = /`quorate start (.*?)`/.exec(advice) ?? [];
      for (const name of site.hosts.keys()) await site.provision(name);
      await site.formCluster(restore.replace("FILE", file).split(" "));
    };
    return { advice, follow: followAdvice };
  };

  async #runAdvisedCommand(command: string): Promise<void> {
    const { code, stderr } = await this.#site.cli(command.split(" "));
    // A suspended voter may be returning at this moment.
    if (stderr.includes("wait for the current membership change (`quorate reconfig status`)")) {
      await eventually("the membership change to end", async () => {
        const { stdout } = await this.#site.cli(["reconfig", "status"]);
        return stdout.startsWith("no change is running\n") || undefined;
      });
      return await this.#runAdvisedCommand(command);
    }
    if (code !== 0) throw new Error(`the advised command "quorate ${command}" exited with ${code}: ${stderr}`);
  }
}

function hasLostData({ fault }: Host): boolean {
  return fault !== undefined && fault !== "full";
}
