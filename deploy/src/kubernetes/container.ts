import type { IContainer } from "kubernetes-models/v1/Container";
import { httpPort, name, peerPort, peers } from "./names.ts";

/** A failure threshold that is never reached, so that a node that waits for its peers is not killed. */
const never = 2_147_483_647;
const namespace = "$(NAMESPACE)";
/** The host names by which clients reach the REST API (R27). */
const hosts = [name, `${name}.${namespace}`, `${name}.${namespace}.svc`, `${name}.${namespace}.svc.cluster.local`];

const fromPodField = (fieldPath: string) => ({ valueFrom: { fieldRef: { fieldPath } } });
/**
 * The environment variables that identify the pod. A variable can refer only to earlier ones, and kustomize prepends
 * the variables it adds, so the TLS patch repeats these.
 */
export const podIdentityEnv: NonNullable<IContainer["env"]> = [
  { name: "NAMESPACE", ...fromPodField("metadata.namespace") },
  { name: "QUORATE_NAME", ...fromPodField("metadata.name") },
];
const httpProbe = (path: string) => ({ httpGet: { path, port: "http" } });

/**
 * The URL includes the namespace, so that it resolves from other namespaces and one wildcard certificate covers all
 * nodes.
 */
export function advertisedUrlFor(scheme: "http" | "https"): string {
  return `${scheme}://$(QUORATE_NAME).${peers}.${namespace}.svc:${peerPort}`;
}

export const container: IContainer = {
  name,
  image: name,
  command: ["quorate-pod", "start"],
  env: [
    ...podIdentityEnv,
    { name: "QUORATE_ADVERTISE_URL", value: advertisedUrlFor("http") },
    // Use a subdirectory, because the volume's root may contain `lost+found`.
    { name: "QUORATE_DATA_DIR", value: "/data/store" },
    { name: "QUORATE_ALLOWED_HOSTS", value: hosts.join(",") },
    { name: "QUORATE_INSECURE", value: "true" },
  ],
  ports: [
    { name: "grpc", containerPort: peerPort },
    { name: "http", containerPort: httpPort },
  ],
  // A rollout continues once the node has caught up. Until then, the node may wait for its peers indefinitely.
  startupProbe: { ...httpProbe("/healthz"), periodSeconds: 2, timeoutSeconds: 3, failureThreshold: never },
  readinessProbe: { ...httpProbe("/readyz"), periodSeconds: 5, timeoutSeconds: 3, failureThreshold: 2 },
  // Liveness ignores the quorum: restarting a node that has lost quorum would only delay recovery.
  livenessProbe: {
    ...httpProbe("/livez"),
    periodSeconds: 10,
    timeoutSeconds: 5,
    failureThreshold: 6,
    terminationGracePeriodSeconds: 30,
  },
  lifecycle: { preStop: { exec: { command: ["quorate-pod", "leave"] } } },
  // The node sizes its caches and buffers from the memory limit.
  resources: { requests: { cpu: "250m", memory: "512Mi" }, limits: { memory: "512Mi" } },
  securityContext: {
    allowPrivilegeEscalation: false,
    readOnlyRootFilesystem: true,
    capabilities: { drop: ["ALL"] },
  },
  volumeMounts: [
    { name: "data", mountPath: "/data" },
    { name: "admin", mountPath: "/admin", readOnly: true },
  ],
};
