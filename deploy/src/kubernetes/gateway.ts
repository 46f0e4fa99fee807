import { Deployment } from "kubernetes-models/apps/v1";
import { PodDisruptionBudget } from "kubernetes-models/policy/v1";
import { Service } from "kubernetes-models/v1";
import type { IContainer } from "kubernetes-models/v1/Container";
import { name as cluster, peerPort, user } from "./names.ts";

const name = "quorate-etcd";
const labels = { "app.kubernetes.io/name": name };
const metadata = { name, labels };
const selector = { matchLabels: labels };
const clientPort = 2379;
/** Probes have their own port, so that they still work if the client port requires certificates. */
const metricsPort = 2381;

const container: IContainer = {
  name,
  image: cluster,
  command: [name],
  args: [
    `--endpoints=http://${cluster}:${peerPort}`,
    `--listen-client-urls=http://0.0.0.0:${clientPort}`,
    // Gateways forward writes to each other, so this must not be the Service.
    `--advertise-client-urls=http://$(POD_IP):${clientPort}`,
    // A new pod has another address.
    "--leave-on-stop",
    `--listen-metrics-urls=http://0.0.0.0:${metricsPort}`,
    // The whole namespace must fit within the memory limit.
    `--quota-backend-bytes=${256 * 2 ** 20}`,
    "--insecure",
  ],
  env: [{ name: "POD_IP", valueFrom: { fieldRef: { fieldPath: "status.podIP" } } }],
  ports: [
    { name: "client", containerPort: clientPort },
    { name: "metrics", containerPort: metricsPort },
  ],
  readinessProbe: { httpGet: { path: "/readyz", port: "metrics" }, periodSeconds: 5, timeoutSeconds: 3 },
  livenessProbe: { httpGet: { path: "/livez", port: "metrics" }, timeoutSeconds: 5, failureThreshold: 6 },
  resources: { requests: { cpu: "250m", memory: "1536Mi" }, limits: { memory: "1536Mi" } },
  securityContext: { allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: { drop: ["ALL"] } },
};

const deployment = new Deployment({
  metadata,
  spec: {
    replicas: 2,
    selector,
    template: {
      metadata: { labels, annotations: { "prometheus.io/scrape": "true", "prometheus.io/port": String(metricsPort) } },
      spec: {
        automountServiceAccountToken: false,
        enableServiceLinks: false,
        securityContext: {
          runAsNonRoot: true,
          runAsUser: user,
          runAsGroup: user,
          seccompProfile: { type: "RuntimeDefault" },
        },
        topologySpreadConstraints: [
          {
            topologyKey: "kubernetes.io/hostname",
            maxSkew: 1,
            whenUnsatisfiable: "ScheduleAnyway",
            labelSelector: selector,
          },
        ],
        containers: [container],
      },
    },
  },
});

/** The objects that run etcd gateways in the cluster's namespace, in manifest order. */
export const gatewayObjects = [
  new Service({ metadata, spec: { selector: labels, ports: [{ name: "client", port: clientPort }] } }),
  new PodDisruptionBudget({ metadata, spec: { maxUnavailable: 1, selector } }),
  deployment,
];
