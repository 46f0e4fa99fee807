import { existsSync, mkdirSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { parse, stringify } from "yaml";
import { eventually } from "@quorate/harness/wait";
import { type RunResult, run } from "../../../tools/run.ts";
import { root } from "../../../tools/workspace.ts";
import type { WriterReport } from "../../cluster/support/load.ts";
import { Sandbox } from "./sandbox.ts";
import { prepareBuildContext } from "./image.ts";
import { ensureCondaPrograms, ensureDebianPrograms } from "./programs.ts";
import { findReadmeBlock } from "./readme.ts";

const tag = "localhost/quorate:rehearsal";
/** Holds a pod's network namespace, in place of Kubernetes' pause image. */
const pauseDockerfile = `FROM ${tag}\nENTRYPOINT ["node", "-e", "process.on('SIGTERM', () => process.exit()); setInterval(() => {}, 1e9)"]\n`;

/** The results of a write load that ran during an operation. */
export interface LoadResult {
  readonly reports: readonly WriterReport[];
  /** The keys whose value differs from the acknowledged one. */
  readonly wrong: readonly string[];
}

/** The client options for a cluster with TLS and authentication. */
export interface Credentials {
  readonly tls: { readonly ca: string };
  readonly token: string;
}

/** A single-node Kubernetes with the image and volumes for five pods. */
export class Kubernetes {
  readonly #machine: Sandbox;
  readonly #folder: string;
  readonly #env: Readonly<Record<string, string>>;

  private constructor(machine: Sandbox, folder: string, programs: string) {
    this.#machine = machine;
    this.#folder = folder;
    this.#env = { KUBECONFIG: join(folder, "config"), PATH: `${programs}:${process.env["PATH"]}` };
  }

  static async start(folder: string): Promise<Kubernetes> {
    const debian = ["buildah", "containerd", "runc", "iproute2", "containernetworking-plugins"];
    await ensureDebianPrograms(["buildah", "containerd", "runc", "ip"], debian);
    const control = [
      "kube-apiserver",
      "kube-controller-manager",
      "kube-scheduler",
      "kubelet",
      "kubectl",
      "etcd",
      "coredns",
    ];
    const packages = ["kubernetes-server", "kubernetes-node", "kubernetes-client", "etcd", "coredns"];
    const programs = await ensureCondaPrograms(control, packages);
    const context = await prepareBuildContext(join(folder, "packed"));
    mkdirSync(join(folder, "keeper"));
    writeFileSync(join(folder, "keeper/Dockerfile"), pauseDockerfile);
    const built = await run(
      "bash",
      [
        "-euc",
        `buildah build --format docker --isolation chroot --tag ${tag} ${context}
         buildah build --format docker --isolation chroot --tag localhost/keeper:rehearsal ${folder}/keeper
         buildah push ${tag} docker-archive:${folder}/image.tar:${tag}
         buildah push localhost/keeper:rehearsal docker-archive:${folder}/keeper.tar:localhost/keeper:rehearsal
         buildah rmi localhost/keeper:rehearsal ${tag}`,
      ],
      { deadlineMs: 400_000 },
    );
    if (built.code !== 0) throw new Error(built.output);
    const machine = await Sandbox.start(join(import.meta.dirname, "kubernetes.sh"), [folder, programs]);
    const cluster = new Kubernetes(machine, folder, programs);
    try {
      const isMachineReady = async () => {
        const { stdout } = await cluster.#runKubectl("get", "nodes");
        return stdout.includes(" Ready ");
      };
      await eventually("Kubernetes' only machine", isMachineReady, 7 * 60_000);
    } catch (error) {
      await machine.stop();
      throw new Error(machine.log, { cause: error });
    }
    return cluster;
  }

  /** Runs `kubectl` with these arguments. Rejects if it fails. */
  async kubectl(...args: readonly string[]): Promise<string> {
    const { code, stdout, output } = await this.#runKubectl(...args);
    if (code !== 0) throw new Error(`kubectl ${args.join(" ")} ended with ${code}:\n${output}`);
    return stdout;
  }

  /** Runs a Bash script on the Kubernetes host. Rejects if it fails. */
  async shell(script: string): Promise<void> {
    const { code, output } = await this.#machine.run(["bash", "-euc", script], 60_000, this.#env);
    if (code !== 0) throw new Error(`${script}\nended with ${code}:\n${output}`);
  }

  #runKubectl(...args: readonly string[]): Promise<RunResult> {
    return this.#machine.run(["kubectl", ...args], 280_000, this.#env);
  }

  /** Deploys a new cluster from the manifests in `deploy`, with a kustomization like the one in its README. */
  async deploy(components: readonly string[] = []): Promise<void> {
    const own = join(this.#folder, "own");
    if (existsSync(own)) {
      await this.kubectl("delete", "--kustomize", own, "--wait");
      await this.kubectl("delete", "persistentvolumeclaims,persistentvolumes", "--all", "--wait");
      rmSync(join(this.#folder, "volumes"), { recursive: true });
    }
    const volumes = Array.from({ length: 5 }, (_, ordinal) => this.#createVolume(ordinal));
    writeFileSync(join(this.#folder, "volumes.yaml"), volumes.map((volume) => stringify(volume)).join("---\n"));
    mkdirSync(own, { recursive: true });
    await run("cp", ["-r", join(root, "deploy/kubernetes"), this.#folder], { deadlineMs: 10_000 });
    const shown = parse(findReadmeBlock("yaml", "newName")) as { readonly images: readonly object[] };
    const images = shown.images.map((image) => ({ ...image, newName: "localhost/quorate", newTag: "rehearsal" }));
    writeFileSync(join(own, "kustomization.yaml"), stringify({ resources: ["../kubernetes"], components, images }));
    await this.kubectl("apply", "--filename", join(this.#folder, "volumes.yaml"));
    await this.kubectl("apply", "--kustomize", own);
  }

  /** Returns the host directory that backs a pod's volume. */
  volumeOf(ordinal: number): string {
    return join(this.#folder, "volumes", String(ordinal));
  }

  #createVolume(ordinal: number): object {
    const path = this.volumeOf(ordinal);
    mkdirSync(path, { recursive: true });
    const here = [{ key: "kubernetes.io/hostname", operator: "In", values: ["machine"] }];
    return {
      apiVersion: "v1",
      kind: "PersistentVolume",
      metadata: { name: `volume-${ordinal}` },
      spec: {
        capacity: { storage: "8Gi" },
        accessModes: ["ReadWriteOnce"],
        claimRef: { namespace: "default", name: `data-quorate-${ordinal}` },
        local: { path },
        nodeAffinity: { required: { nodeSelectorTerms: [{ matchExpressions: here }] } },
      },
    };
  }

  /** Writes through the first three nodes while `meanwhile` runs, and returns the results. */
  async runUnderLoad(meanwhile: () => Promise<void>, credentials?: Credentials): Promise<LoadResult> {
    const file = join(this.#folder, `end-${performance.now()}`);
    const scheme = credentials === undefined ? "http" : "https";
    const urls = [0, 1, 2].map((ordinal) => `${scheme}://quorate-${ordinal}.quorate-peers.default.svc:4270`).join(",");
    const load = [process.execPath, "--conditions=@quorate/source", join(import.meta.dirname, "load.ts"), file, urls];
    const ended = this.#machine.run([...load, JSON.stringify(credentials ?? {})], 900_000);
    try {
      await meanwhile();
    } finally {
      writeFileSync(file, "");
    }
    const { code, stdout, output } = await ended;
    if (code !== 0) throw new Error(output);
    return JSON.parse(stdout) as LoadResult;
  }

  async stop(): Promise<void> {
    await this.#machine.stop();
  }
}
