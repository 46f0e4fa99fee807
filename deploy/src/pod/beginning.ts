/** A pod of the StatefulSet, as its environment tells. */
export interface Pod {
  /** quorate-2, also the name of its node. */
  readonly name: string;
  /** Where the others reach it. */
  readonly url: string;
}

/** What counts of the StatefulSet. */
export interface StatefulSet {
  readonly replicas: number;
  /** The least number of a pod. */
  readonly first: number;
  /** How many pods exist. More than `replicas` during a scale-down. */
  readonly pods?: number;
}

/** How far another node has come, or undefined where none answers. */
export type Stage = "blank" | "forming" | "joining" | "member" | "retired" | undefined;

/** What a pod without a membership does. */
export type Beginning =
  | { readonly kind: "form" }
  | { readonly kind: "join" }
  /** The cluster knows the name: the volume was lost. */
  | { readonly kind: "ask"; readonly member: string }
  | { readonly kind: "wait"; readonly because: string };

function ordinalOf({ name }: Pick<Pod, "name">): number {
  return Number(/-(\d+)$/.exec(name)?.[1] ?? Number.NaN);
}

/** The name without the number: that of the StatefulSet. */
export function setOf({ name }: Pick<Pod, "name">): string {
  return name.replace(/-\d+$/, "");
}

/** Where the other pods are that the StatefulSet is to have. */
export function othersOf(pod: Pod, { first, replicas }: StatefulSet): readonly string[] {
  const ordinals = Array.from({ length: replicas }, (_, index) => first + index);
  return ordinals
    .filter((ordinal) => ordinal !== ordinalOf(pod))
    .map((ordinal) => pod.url.replace(pod.name, `${setOf(pod)}-${ordinal}`));
}

/**
 * The first pod makes the cluster, but only when every other one has said that it belongs to none: its volume may have
 * been lost, and a second cluster of the same name would answer half of the clients. All others ask for admission.
 */
export function beginningOf(pod: Pod, set: StatefulSet, stages: ReadonlyMap<string, Stage>): Beginning {
  const [member] = [...stages].find(([, stage]) => stage === "member") ?? [];
  if (member !== undefined) return { kind: "ask", member };
  if (ordinalOf(pod) !== set.first) return { kind: "join" };
  const silent = [...stages].filter(([, stage]) => stage !== "blank").map(([url]) => url);
  if (silent.length === 0) return { kind: "form" };
  return { kind: "wait", because: `${silent.join(", ")} may belong to a cluster, and did not say` };
}

/**
 * Whether a pod that ends leaves the cluster: when it is scaled down, not when it is restarted. Nobody leaves a set that
 * is deleted, or scaled to nothing, which is how a cluster is stopped for a while.
 */
export function isLeaving(pod: Pick<Pod, "name">, set: StatefulSet | undefined): boolean {
  return set !== undefined && set.replicas > 0 && ordinalOf(pod) >= set.first + set.replicas;
}
