import type { IContainer } from "kubernetes-models/v1/Container";
import { httpPort, name, peerPort, peers } from "./names.ts";

/** Never: only a probe that has failed so often would end a node that waits for the others. */
const never = 2_147_483_647;
const namespace = "$(NAMESPACE)";
/** By which clients reach the REST interface (R27). */
const hosts = [name, `${name}.${namespace}`, `${name}.${namespace}.svc`, `${name}.${namespace}.svc.cluster.local`];

const field = (fieldPath: string) => ({ valueFrom: { fieldRef: { fieldPath } } });
/** Variables see those before them only, and kustomize puts what it adds to the front, so these are said again there. */
export const self: NonNullable<IContainer["env"]> = [
  { name: "NAMESPACE", ...field("metadata.namespace") },
  { name: "QUORATE_NAME", ...field("metadata.name") },
];
const probe = (path: string) => ({ httpGet: { path, port: "http" } });

/** With the namespace, so that clients elsewhere get there, and a certificate may name all nodes at once. */
export function advertised(scheme: "http" | "https"): string {
  return `${scheme}://$(QUORATE_NAME).${peers}.${namespace}.svc:${peerPort}`;
}

export const container: IContainer = {
  name,
  image: name,
  command: ["quorate-pod", "start"],
  env: [
    ...self,
    { name: "QUORATE_ADVERTISE_URL", value: advertised("http") },
    // The volume may hold a folder of its file system's own.
    { name: "QUORATE_DATA_DIR", value: "/data/store" },
    { name: "QUORATE_ALLOWED_HOSTS", value: hosts.join(",") },
    { name: "QUORATE_INSECURE", value: "true" },
  ],
  ports: [
    { name: "grpc", containerPort: peerPort },
    { name: "http", containerPort: httpPort },
  ],
  // A rollout goes on when the node has copied what it missed. Until then it may wait for the others as long as it takes.
  startupProbe: { ...probe("/healthz"), periodSeconds: 2, timeoutSeconds: 3, failureThreshold: never },
  readinessProbe: { ...probe("/readyz"), periodSeconds: 5, timeoutSeconds: 3, failureThreshold: 2 },
  // Knows nothing of the quorum: to restart whoever lost it would only take longer.
  livenessProbe: {
    ...probe("/livez"),
    periodSeconds: 10,
    timeoutSeconds: 5,
    failureThreshold: 6,
    terminationGracePeriodSeconds: 30,
  },
  lifecycle: { preStop: { exec: { command: ["quorate-pod", "leave"] } } },
  // The node sizes itself by its limit.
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
