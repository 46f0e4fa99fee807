import { StatefulSet } from "kubernetes-models/apps/v1";
import { PodDisruptionBudget } from "kubernetes-models/policy/v1";
import { Role, RoleBinding } from "kubernetes-models/rbac.authorization.k8s.io/v1";
import { Service, ServiceAccount } from "kubernetes-models/v1";
import { container } from "./container.ts";
import { gracePeriodSeconds, httpPort, labels, name, peers, peerPort, user } from "./names.ts";

const metadata = { name, labels };

/** Lets a pod read the desired replica count, so that it leaves the cluster on a scale-down but not on a restart. */
const access = [
  new ServiceAccount({ metadata }),
  new Role({
    metadata,
    rules: [{ apiGroups: ["apps"], resources: ["statefulsets"], resourceNames: [name], verbs: ["get"] }],
  }),
  new RoleBinding({
    metadata,
    roleRef: { apiGroup: "rbac.authorization.k8s.io", kind: "Role", name },
    subjects: [{ kind: "ServiceAccount", name }],
  }),
];

const ports = [
  { name: "grpc", port: peerPort, targetPort: "grpc" },
  { name: "http", port: httpPort, targetPort: "http" },
];

/** Clients reach only ready nodes. Peers must resolve each other earlier, because readiness requires a quorum. */
const services = [
  new Service({ metadata, spec: { selector: labels, ports } }),
  new Service({
    metadata: { name: peers, labels },
    spec: { selector: labels, ports, clusterIP: "None", publishNotReadyAddresses: true },
  }),
];

const budget = new PodDisruptionBudget({ metadata, spec: { maxUnavailable: 1, selector: { matchLabels: labels } } });

/** Prefer separate hosts and zones: losing a host that runs two of three nodes loses the quorum. */
const antiAffinityTerms = ["kubernetes.io/hostname", "topology.kubernetes.io/zone"].map((topologyKey) => ({
  weight: 100,
  podAffinityTerm: { topologyKey, labelSelector: { matchLabels: labels } },
}));

const statefulSet = new StatefulSet({
  metadata,
  spec: {
    replicas: 3,
    serviceName: peers,
    // Ordered startup would deadlock after a full outage, because the first pod is not ready without a quorum.
    podManagementPolicy: "Parallel",
    selector: { matchLabels: labels },
    template: {
      metadata: {
        labels,
        annotations: { "prometheus.io/scrape": "true", "prometheus.io/port": String(httpPort) },
      },
      spec: {
        serviceAccountName: name,
        // Service links would inject variables such as QUORATE_PORT, which look like the node's own settings.
        enableServiceLinks: false,
        terminationGracePeriodSeconds: gracePeriodSeconds,
        securityContext: {
          runAsNonRoot: true,
          runAsUser: user,
          runAsGroup: user,
          fsGroup: user,
          fsGroupChangePolicy: "OnRootMismatch",
          seccompProfile: { type: "RuntimeDefault" },
        },
        affinity: { podAntiAffinity: { preferredDuringSchedulingIgnoredDuringExecution: antiAffinityTerms } },
        containers: [container],
        // With authentication but without TLS, a pod with an empty volume has no other credentials.
        volumes: [{ name: "admin", secret: { secretName: "quorate-admin", optional: true, defaultMode: 0o440 } }],
      },
    },
    volumeClaimTemplates: [
      {
        apiVersion: "v1",
        kind: "PersistentVolumeClaim",
        metadata: { name: "data" },
        spec: { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "8Gi" } } },
      },
    ],
  },
});

/** The objects that run a cluster in one namespace, in manifest order. */
export const objects = [...access, ...services, budget, statefulSet];
