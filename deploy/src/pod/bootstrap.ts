/** A pod of the StatefulSet, as described by its environment variables. */
export interface Pod {
  /** The pod's name, such as quorate-2, which is also the node's name. */
  readonly name: string;
  /** The URL at which peers reach the pod. */
  readonly url: string;
}

/** The fields of the StatefulSet that a pod needs. */
export interface StatefulSet {
  readonly replicas: number;
  /** The lowest pod ordinal. */
  readonly first: number;
  /** How many pods exist. More than `replicas` during a scale-down. */
  readonly pods?: number;
}

/** Another node's membership stage, or undefined if it does not respond. */
export type Stage = "blank" | "forming" | "joining" | "member" | "retired" | undefined;

/** The bootstrap action of a pod that is not a member. */
export type BootstrapAction =
  | { readonly kind: "form" }
  | { readonly kind: "join" }
  /** A cluster exists. Ask `member` whether it lists this pod, which means that the pod's volume was lost. */
  | { readonly kind: "ask"; readonly member: string }
  | { readonly kind: "wait"; readonly because: string };

function ordinalOf({ name }: Pick<Pod, "name">): number {
  return Number(/-(\d+)$/.exec(name)?.[1] ?? Number.NaN);
}

/** Returns the StatefulSet's name: the pod's name without its ordinal. */
export function statefulSetName({ name }: Pick<Pod, "name">): string {
  return name.replace(/-\d+$/, "");
}

/** Returns the URLs of the other pods that the StatefulSet should have. */
export function otherPodUrls(pod: Pod, { first, replicas }: StatefulSet): readonly string[] {
  const ordinals = Array.from({ length: replicas }, (_, index) => first + index);
  return ordinals
    .filter((ordinal) => ordinal !== ordinalOf(pod))
    .map((ordinal) => pod.url.replace(pod.name, `${statefulSetName(pod)}-${ordinal}`));
}

/**
 * The first pod bootstraps the cluster, but only after every other pod has reported that it belongs to none. Otherwise
 * a lost volume could create a second cluster behind the same Service. All other pods join.
 */
export function chooseBootstrapAction(pod: Pod, set: StatefulSet, stages: ReadonlyMap<string, Stage>): BootstrapAction {
  const [member] = [...stages].find(([, stage]) => stage === "member") ?? [];
  if (member !== undefined) return { kind: "ask", member };
  if (ordinalOf(pod) !== set.first) return { kind: "join" };
  const unconfirmed = [...stages].filter(([, stage]) => stage !== "blank").map(([url]) => url);
  if (unconfirmed.length === 0) return { kind: "form" };
  return { kind: "wait", because: `waiting for ${unconfirmed.join(", ")} to confirm that no cluster exists yet` };
}

/**
 * Returns whether a terminating pod leaves the cluster: it does on a scale-down, but not on a restart. No pod leaves
 * when the set is deleted or scaled to zero, which is how a cluster is stopped temporarily.
 */
export function isLeaving(pod: Pick<Pod, "name">, set: StatefulSet | undefined): boolean {
  return set !== undefined && set.replicas > 0 && ordinalOf(pod) >= set.first + set.replicas;
}
